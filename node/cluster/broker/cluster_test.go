package broker

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// threeBrokers starts a cluster of three brokers, n1 to n3. Each has an executor of its own name, and reserves the
// names of the others.
func threeBrokers(t *testing.T, secret credential.Secret) []*Broker {
	t.Helper()
	addrs := port.Free(t, 3)
	names := []string{"n1", "n2", "n3"}
	var brokers []*Broker
	for n, addr := range addrs {
		brokers = append(brokers, start(t, func(c *Config) {
			c.Name, c.Executors, c.ExecutorSecret = names[n], names[n:n+1], secret
			c.Reserved = func(name string) bool { return name != names[n] && slices.Contains(names, name) }
			c.Cluster = &Cluster{Addr: addr, Members: addrs, Password: t.Name()}
		}))
	}
	waitCluster(t, brokers...)
	// The first leader may begin with one other member, and add the third a moment later. Until then the loss of a server
	// ends the majority. Nodes are ready only later, since their event stream needs three members.
	for _, b := range brokers {
		wait.Until(t, b.cfg.Name+" counts three members", func() bool { return must(serverOf(b.server).Jsz(nil))(t).Meta.Size == len(names) })
	}
	return brokers
}

// waitCluster waits until each broker sees a JetStream leader.
func waitCluster(t *testing.T, brokers ...*Broker) {
	t.Helper()
	for _, b := range brokers {
		ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
		defer cancel()
		if err := b.Streams.WaitCluster(ctx); err != nil {
			t.Fatalf("%s: %v", b.cfg.Name, err)
		}
	}
}

// createReplicatedStream creates the event stream on three servers, with one message in it. It tries again, since
// the leader can place a copy only on servers whose storage it knows.
func createReplicatedStream(t *testing.T, node *nats.Conn) (stream jetstream.Stream) {
	t.Helper()
	js := must(jetstream.New(node))(t)
	wait.Until(t, "the event stream is created", func() bool {
		created, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "BELFRY_EVENTS", Subjects: []string{"belfry.events.*"}, Replicas: 3})
		stream = created
		return err == nil
	})
	wait.Until(t, "the event stream stores a message", func() bool { // the servers learn of a new stream a moment later
		_, err := js.Publish(t.Context(), "belfry.events.n1", []byte(`["first"]`), jetstream.WithMsgID("first"))
		return err == nil
	})
	return stream
}

// requestUntilAnswered repeats a request until it is answered, since the other servers learn of subscriptions a
// moment later.
func requestUntilAnswered(t *testing.T, conn *nats.Conn, subject string) (reply *nats.Msg) {
	t.Helper()
	wait.Until(t, subject+" is answered", func() (ok bool) {
		m, err := conn.Request(subject, []byte("{}"), time.Second)
		reply = m
		return err == nil
	})
	return reply
}

// publishUntilReceived repeats a message until all subscriptions have received it.
func publishUntilReceived(t *testing.T, conn *nats.Conn, subject string, subs ...*nats.Subscription) {
	t.Helper()
	wait.Until(t, subject+" is received by all subscriptions", func() bool {
		if err := conn.Publish(subject, []byte("said")); err != nil {
			t.Fatal(err)
		}
		return !slices.ContainsFunc(subs, func(s *nats.Subscription) bool {
			n, _, err := s.Pending()
			return err != nil || n == 0
		})
	})
}

// Three servers work as one: each identity has the same rights at every server.
func TestThreeServersAreOne(t *testing.T) {
	s := newSecret(t)
	brokers := threeBrokers(t, s)
	a, b, c := brokers[0], brokers[1], brokers[2]
	nodes := make([]*nats.Conn, 3)
	for n := range nodes {
		nodes[n] = must(brokers[n].NodeConn("node"))(t)
	}
	stream := createReplicatedStream(t, nodes[2])
	executor := must(connectWithKey(t, a, "far", must(s.Key("far"))(t)))(t)

	t.Run("a caller gets answers from another server", func(t *testing.T) {
		echo(t, must(b.ServiceConn("service"))(t), "belfry.api.*.*.*")
		caller := anonymousConn(t, a)
		requestUntilAnswered(t, caller, "belfry.api.admin.item.get")
		requestUntilAnswered(t, caller, "$JS.API.STREAM.INFO.BELFRY_EVENTS")
		requestUntilAnswered(t, caller, "$JS.API.STREAM.MSG.GET.BELFRY_EVENTS")
	})
	t.Run("an executor receives messages of every node", func(t *testing.T) {
		for n, node := range nodes {
			runs := must(executor.SubscribeSync("belfry.run.*.far"))(t)
			flush(t, executor)
			publishUntilReceived(t, node, fmt.Sprintf("belfry.run.p%d.far", n), runs)
			if err := runs.Unsubscribe(); err != nil {
				t.Fatal(err)
			}
		}
		must(executor.Subscribe("belfry.exec.far.>", func(m *nats.Msg) { _ = m.Respond(nil) }))(t)
		flush(t, executor)
		for _, node := range nodes {
			requestUntilAnswered(t, node, "belfry.exec.far.ask")
		}
	})
	t.Run("a caller receives the live events of every node", func(t *testing.T) {
		caller := anonymousConn(t, a)
		for n, node := range nodes {
			subject := fmt.Sprintf("belfry.feed.item.sci_%d.completed", n)
			if brokers[n].HasListener(subject) {
				t.Errorf("HasListener(%s) is true without a subscription", subject)
			}
			events := must(caller.SubscribeSync("belfry.feed.item.*.completed"))(t)
			wait.Until(t, "the node knows that the caller listens", func() bool { return brokers[n].HasListener(subject) })
			publishUntilReceived(t, node, subject, events)
			if err := events.Unsubscribe(); err != nil {
				t.Fatal(err)
			}
			wait.Until(t, "all nodes know that the caller no longer listens", func() bool {
				return !slices.ContainsFunc(brokers, func(b *Broker) bool { return b.HasListener(subject) })
			})
		}
	})
	t.Run("every node receives messages of an executor", func(t *testing.T) {
		for _, subject := range []string{"belfry.announce.far", "belfry.result.far.63", "belfry.schedule.far.63", "belfry.logs.far.run_1.1"} {
			var subs []*nats.Subscription
			for _, node := range nodes {
				subs = append(subs, must(node.SubscribeSync(subject))(t))
			}
			flush(t, nodes...)
			publishUntilReceived(t, executor, subject, subs...)
		}
	})
	t.Run("an executor receives no runs of another", func(t *testing.T) {
		near := must(c.ExecutorConn("n3"))(t)
		own := must(near.SubscribeSync("belfry.run.*.n3"))(t)
		far := must(executor.SubscribeSync("belfry.run.*.far"))(t)
		flush(t, near, executor)
		publishUntilReceived(t, nodes[1], "belfry.run.default.far", far)
		if n, _, _ := own.Pending(); n != 0 {
			t.Errorf("n3 received %d runs of the executor far, want 0", n)
		}
	})
	t.Run("every server refuses the same subjects", func(t *testing.T) {
		for _, broker := range brokers {
			wantCallerRefusals(t, anonymousConn(t, broker))
			wantExecutorRefusals(t, must(connectWithKey(t, broker, "far", must(s.Key("far"))(t)))(t), "far")
			wantExecutorRefusals(t, must(broker.ExecutorConn(broker.cfg.Name))(t), broker.cfg.Name)
		}
	})
	t.Run("no reply reaches the event stream", func(t *testing.T) {
		caller := anonymousConn(t, c)
		requestUntilAnswered(t, caller, "belfry.api.admin.item.get")
		requestWithForgedReply(t, caller, "belfry.events.evil", "belfry.api.admin.item.get", "$JS.API.STREAM.INFO.BELFRY_EVENTS")
		wantStreamUnchanged(t, stream)
	})
	t.Run("an executor cannot use the name of a node", func(t *testing.T) {
		for _, broker := range brokers {
			for _, name := range []string{"n1", "n2", "n3"} {
				conn, err := connectWithKey(t, broker, name, must(s.Key(name))(t))
				if !errors.Is(err, nats.ErrAuthorization) {
					t.Errorf("executor %s at %s: got connection %v and error %v, want ErrAuthorization", name, broker.cfg.Name, conn, err)
				}
			}
		}
	})
}

// Servers, routes and clients without the password of the cluster cannot connect to its cluster port.
func TestServersWithoutThePasswordAreRefused(t *testing.T) {
	setting.Long(t)
	brokers := threeBrokers(t, credential.Secret{})
	addr := brokers[0].cfg.Cluster.Addr

	other := start(t, func(c *Config) {
		c.Name = "n4"
		c.Cluster = &Cluster{Addr: port.Free(t, 1)[0], Members: brokers[0].cfg.Cluster.Members, Password: "another cluster's"}
	})
	withoutPassword := must(server.NewServer(&server.Options{
		ServerName: "n5", Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, NoLog: true,
		Cluster: server.ClusterOpts{Name: clusterName, Host: "127.0.0.1", Port: server.RANDOM_PORT},
		Routes:  []*url.URL{{Scheme: "nats", Host: addr}},
	}))(t)
	withoutPassword.Start()
	defer withoutPassword.Shutdown()

	for _, user := range []*url.Userinfo{nil, url.User(clusterUser), url.UserPassword(clusterUser, "guess"), url.UserPassword(clusterUser, "")} {
		to := &url.URL{Scheme: "nats", Host: addr, User: user}
		// The greeting names the port for clients, which nats.go would try next.
		if conn, err := nats.Connect(to.String(), nats.IgnoreDiscoveredServers()); err == nil {
			t.Errorf("a client connected as %v, want a refusal", user)
			conn.Close()
		}
		if end := connectAsServer(t, addr, user); !strings.Contains(end, "Authorization Violation") {
			t.Errorf("a server connected as %v: got %q, want an authorization violation", user, end)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if err := other.Streams.WaitCluster(ctx); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "see that the others run, and their --cluster-addr") {
		t.Errorf("WaitCluster of another cluster's server: got %v, want DeadlineExceeded and what to check", err)
	}
	// A refused server may count the cluster's servers as its own for a moment. So the test asks the cluster's
	// servers, and checks that no request passes.
	echo(t, must(brokers[0].ServiceConn("service"))(t), "belfry.api.*.*.*")
	requestUntilAnswered(t, anonymousConn(t, brokers[1]), "belfry.api.admin.item.get")
	if _, err := anonymousConn(t, other).Request("belfry.api.admin.item.get", nil, wait.Timeout); !errors.Is(err, nats.ErrNoResponders) {
		t.Errorf("request at another cluster's server: got %v, want ErrNoResponders", err)
	}
	for _, b := range brokers {
		wait.Until(t, b.cfg.Name+" knows only the other two servers of the cluster", func() bool { return serverOf(b.server).NumRemotes() == 2 })
	}
}

// connectAsServer connects as another server of the cluster does, and returns what the server sends until it
// closes the connection.
func connectAsServer(t *testing.T, addr string, user *url.Userinfo) string {
	t.Helper()
	conn := must(net.Dial("tcp", addr))(t)
	defer func() { _ = conn.Close() }()
	return introduce(t, conn, user)
}

// introduce sends the first messages of a server, and then nothing. It returns what arrives until the server
// closes the connection.
func introduce(t *testing.T, conn net.Conn, user *url.Userinfo) string {
	t.Helper()
	password, _ := user.Password()
	name := ""
	if user != nil {
		name = user.Username()
	}
	_, err := fmt.Fprintf(conn, "CONNECT {\"user\":%q,\"pass\":%q,\"verbose\":false,\"name\":\"RID\",\"cluster\":%q,\"protocol\":1}\r\n"+
		"INFO {\"server_id\":\"RID\",\"server_name\":\"n9\",\"cluster\":%q,\"proto\":1,\"headers\":true,\"max_payload\":1048576}\r\n", name, password, clusterName, clusterName)
	if err != nil {
		t.Fatal(err)
	}
	if err := conn.SetReadDeadline(time.Now().Add(wait.Timeout)); err != nil {
		t.Fatal(err)
	}
	var received strings.Builder
	for lines := bufio.NewReader(conn); ; {
		line, err := lines.ReadString('\n')
		received.WriteString(line)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("the server does not close the connection; it sent %s", received.String())
		}
		if err != nil {
			return fmt.Sprintf("%s%v", received.String(), err)
		}
	}
}

// A server that sends nothing for a few seconds is disconnected. It has the right password here, so this is also
// the control for TestServersWithoutThePasswordAreRefused.
func TestASilentServerIsDisconnected(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	b := start(t, func(c *Config) {
		addrs := port.Free(t, 2)
		c.Cluster = &Cluster{Addr: addrs[0], Members: addrs, Password: "secret"}
	})
	began := time.Now()
	conn := must(net.Dial("tcp", b.cfg.Cluster.Addr))(t)
	defer func() { _ = conn.Close() }()
	received := introduce(t, conn, url.UserPassword(clusterUser, "secret"))
	if took := time.Since(began); took < clock.RoutePing || !strings.Contains(received, "PING") {
		t.Errorf("disconnected after %s, want at least %s, and a PING before; received %s", took, clock.RoutePing, received)
	}
}

// A server tells the others the advertised host, for themselves and for their clients.
func TestOtherServersLearnTheAdvertisedHost(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	b := start(t, func(c *Config) {
		addrs := port.Free(t, 3)
		c.Addr = addrs[2]
		c.Cluster = &Cluster{Addr: addrs[0], Advertise: "127.0.9.1", Members: addrs[:2], Password: "secret"}
	})
	elsewhere := func(addr string) string {
		_, port, err := net.SplitHostPort(addr)
		if err != nil {
			t.Fatal(err)
		}
		return net.JoinHostPort("127.0.9.1", port)
	}
	conn := must(net.Dial("tcp", b.cfg.Cluster.Addr))(t)
	defer func() { _ = conn.Close() }()
	received := introduce(t, conn, url.UserPassword(clusterUser, "secret"))
	for use, want := range map[string]string{
		"for themselves": "nats-route://" + elsewhere(b.cfg.Cluster.Addr), "for clients": `"connect_urls":["` + elsewhere(b.cfg.Addr) + `"]`,
	} {
		if !strings.Contains(received, want) {
			t.Errorf("address %s: got %s, want %s in it", use, received, want)
		}
	}
}

// The other servers notice that a server has stopped, and go on as a cluster.
func TestAStoppedServerIsNoticed(t *testing.T) {
	t.Parallel()
	brokers := threeBrokers(t, credential.Secret{})
	brokers[2].Stop()
	for _, b := range brokers[:2] {
		wait.Until(t, "the routes to n3 end", func() bool { return serverOf(b.server).NumRemotes() == 1 })
		wait.Until(t, "another server than n3 leads", func() bool { return slices.Contains([]string{"n1", "n2"}, b.Peers.Leader()) })
	}
	waitCluster(t, brokers[:2]...)
}

// WaitCurrent returns when a restarted server holds what was stored while it was down.
func TestARestartedServerCatchesUp(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const stream, behind = "BELFRY_EVENTS", 5000
	brokers := threeBrokers(t, credential.Secret{})
	node := must(brokers[0].NodeConn("node"))(t)
	events := createReplicatedStream(t, node)
	stopped := brokers[2].cfg
	brokers[2].Stop()
	js := must(jetstream.New(node, jetstream.WithPublishAsyncMaxPending(behind), jetstream.WithPublishAsyncTimeout(10*time.Second)))(t)
	wait.Until(t, "two of three servers store a message", func() bool {
		_, err := js.Publish(t.Context(), "belfry.events.n1", []byte("more"))
		return err == nil
	})
	last := uint64(0)
	wait.Until(t, "the two servers have stored the messages", func() bool {
		for range behind - min(behind, last) {
			must(js.PublishAsync("belfry.events.n1", make([]byte, 1000)))(t)
		}
		<-js.PublishAsyncComplete()
		if info, err := events.Info(t.Context()); err == nil {
			last = info.State.LastSeq
		}
		return last >= behind
	})
	back := start(t, func(c *Config) { *c = stopped })
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	waitCluster(t, back)
	if err := back.Streams.WaitCurrent(ctx, stream, "NO_SUCH_STREAM"); err != nil {
		t.Fatal(err)
	}
	info := must(serverOf(back.server).Jsz(&server.JSzOptions{Account: accountNode, Streams: true}))(t)
	if has := info.AccountDetails[0].Streams[0].State.LastSeq; has < last {
		t.Errorf("the restarted server holds the stream up to sequence %d, want %d", has, last)
	}
}

// A server that joined while the others ran can lead a stream, and all servers know its name.
func TestAJoinedServerLeadsAStream(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	brokers := threeBrokers(t, credential.Secret{})
	joined := start(t, func(c *Config) {
		c.Name = "n4"
		c.Cluster = &Cluster{Addr: port.Free(t, 1)[0], Members: brokers[0].cfg.Cluster.Members, Password: t.Name(), Joining: true}
	})
	if joined.Streams.Stores() {
		t.Error("a server that is joining stores streams, want none before Keep")
	}
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	if err := joined.Streams.Keep(ctx); err != nil {
		t.Fatal(err)
	}
	follower := slices.IndexFunc(brokers, func(b *Broker) bool { return !serverOf(b.server).JetStreamIsLeader() })
	wait.Until(t, "one of the first servers is removed, so n4 gets a copy", func() bool {
		return joined.Peers.RemovePeer(ctx, brokers[follower].cfg.Name) == nil
	})
	node := must(joined.NodeConn("node"))(t)
	stream := createReplicatedStream(t, node)
	wait.Until(t, "n4 leads the stream, and the others know its name", func() bool {
		if info, err := stream.Info(t.Context()); err == nil && info.Cluster.Leader == "n4" {
			return true
		}
		_, _ = node.Request("$JS.API.STREAM.LEADER.STEPDOWN.BELFRY_EVENTS", []byte(`{"placement":{"preferred":"n4"}}`), time.Second)
		return false
	})
}
