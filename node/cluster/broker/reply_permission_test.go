package broker

import (
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestAnExecutorMayReplyAsLongAsAReloadWaits(t *testing.T) {
	if got := executorPermissions(defaultPrefix, "e").Response.Expires; got < api.WaitMax {
		t.Errorf("NATS refuses a reply after %v, but cluster.reload may wait %v", got, api.WaitMax)
	}
}

// The sender of a request chooses the subject of the reply. Here a caller chooses a subject of the event stream, and the
// receiver, which may write there, replies to it. The reply must not be stored.
func TestNoReplyReachesTheEventStream(t *testing.T) {
	b := start(t, nil)
	node := must(b.NodeConn("node"))(t)
	createStream(t, node)
	js := must(jetstream.New(node))(t)
	must(js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "BELFRY_LOGS", Subjects: []string{"belfry.logs.>"}}))(t)
	echo(t, must(b.ServiceConn("service"))(t), "belfry.api.>")

	caller := anonymousConn(t, b)
	requestWithForgedReply(t, caller, "belfry.events.evil", "belfry.api.admin.item.get",
		"$JS.API.STREAM.INFO.BELFRY_EVENTS", "$JS.API.STREAM.MSG.GET.BELFRY_EVENTS")
	executor := must(b.ExecutorConn("e1"))(t)
	requestWithForgedReply(t, executor, "belfry.events.evil", "belfry.logs.e1.run_1.1")
	if n := storedReplies(t, node); n != 0 {
		t.Fatalf("%d replies were stored as events, want 0", n)
	}
}

// The control for TestNoReplyReachesTheEventStream: if all connections share one account, the replies are stored.
func TestRepliesReachTheEventStreamInOneAccount(t *testing.T) {
	one := server.NewAccount("ONE")
	opts := &server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, NoLog: true,
		JetStream: true, StoreDir: t.TempDir(),
		Accounts: []*server.Account{one},
		Users: []*server.User{
			{Username: "node", Password: "secret", Account: one},
			{Username: "caller", Account: one, Permissions: callerPermissions(defaultPrefix)},
		},
		NoAuthUser: "caller",
	}
	srv := must(server.NewServer(opts))(t)
	srv.Start()
	defer srv.Shutdown()
	if err := must(srv.LookupAccount("ONE"))(t).EnableJetStream(nil, nil); err != nil {
		t.Fatal(err)
	}
	node := must(nats.Connect("", nats.InProcessServer(srv), nats.UserInfo("node", "secret")))(t)
	defer node.Close()
	createStream(t, node)
	echo(t, node, "belfry.api.>")
	forged := must(node.SubscribeSync("belfry.events.evil"))(t)
	flush(t, node)

	caller := must(nats.Connect(srv.ClientURL()))(t)
	defer caller.Close()
	requestWithForgedReply(t, caller, "belfry.events.evil", "belfry.api.admin.item.get", "$JS.API.STREAM.INFO.BELFRY_EVENTS")
	for range 2 {
		must(forged.NextMsg(wait.Timeout))(t)
	}
	if n := storedReplies(t, node); n != 2 {
		t.Fatalf("%d replies were stored as events, want 2", n)
	}
}

// A caller cannot have a reply delivered as the result of an executor.
func TestAReplyCannotPoseAsAResult(t *testing.T) {
	b := start(t, nil)
	node := must(b.NodeConn("node"))(t)
	results := must(node.SubscribeSync("belfry.result.>"))(t)
	flush(t, node)
	echo(t, must(b.ServiceConn("service"))(t), "belfry.api.>")
	caller := must(b.CallerConn("caller"))(t)
	requestWithForgedReply(t, caller, "belfry.result.e1.3", "belfry.api.admin.item.get")
	flush(t, node)
	if n, _, _ := results.Pending(); n != 0 {
		t.Fatal("a node received a reply to a caller as the result of an executor")
	}
}

// storedReplies returns how many messages were stored after the first one. It stores a marker, and counts what
// came before it.
func storedReplies(t *testing.T, node *nats.Conn) uint64 {
	t.Helper()
	js := must(jetstream.New(node))(t)
	marker := must(js.Publish(t.Context(), "belfry.events.n1", []byte(`["marker"]`)))(t)
	return marker.Sequence - 2
}

// echo answers each request with its own data.
func echo(t *testing.T, conn *nats.Conn, subject string) {
	t.Helper()
	must(conn.Subscribe(subject, func(msg *nats.Msg) { _ = msg.Respond(msg.Data) }))(t)
	flush(t, conn)
}

// requestWithForgedReply sends each request with a forged reply subject, and then 16 proper ones. The server
// answers on several workers, so after 16 answers the forged request was answered, too.
func requestWithForgedReply(t *testing.T, conn *nats.Conn, forged string, subjects ...string) {
	t.Helper()
	for _, subject := range subjects {
		if err := conn.PublishRequest(subject, forged, []byte("{}")); err != nil {
			t.Fatal(err)
		}
		for range 16 {
			if _, err := conn.Request(subject, []byte("{}"), wait.Timeout); err != nil {
				t.Fatalf("%s: %v", subject, err)
			}
		}
	}
}
