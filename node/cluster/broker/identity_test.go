package broker

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nats.go/micro"

	"github.com/belfryhq/belfry/testing/wait"
)

// wantPublishRefused publishes, and wants the server to refuse it.
func wantPublishRefused(t *testing.T, conn *nats.Conn, subject string) {
	t.Helper()
	if err := conn.Publish(subject, []byte("{}")); err != nil {
		t.Fatal(err)
	}
	wantViolation(t, conn, "Publish to", subject)
}

// wantSubscribeRefused subscribes, and wants the server to refuse it.
func wantSubscribeRefused(t *testing.T, conn *nats.Conn, subject string) {
	t.Helper()
	must(conn.SubscribeSync(subject))(t)
	wantViolation(t, conn, "Subscription to", subject)
}

// wantViolation wants the connection's last error to be a permission violation. The server sends it before it
// answers the flush.
func wantViolation(t *testing.T, conn *nats.Conn, verb, subject string) {
	t.Helper()
	if err := conn.Flush(); err != nil {
		t.Fatal(err)
	}
	err := conn.LastError()
	if !errors.Is(err, nats.ErrPermissionViolation) || !strings.Contains(err.Error(), verb+` "`+subject+`"`) {
		t.Errorf("%s %s: got last error %v, want a permission violation", verb, subject, err)
	}
}

// streamWrites returns the subjects of requests that would change the event stream.
func streamWrites() []string {
	return []string{
		"belfry.events.x",
		"belfry.events.n1",
		"$JS.API.STREAM.PURGE.BELFRY_EVENTS",
		"$JS.API.STREAM.DELETE.BELFRY_EVENTS",
		"$JS.API.STREAM.UPDATE.BELFRY_EVENTS",
		"$JS.API.STREAM.MSG.DELETE.BELFRY_EVENTS",
		"$JS.API.STREAM.CREATE.EVIL",
		"$JS.API.CONSUMER.CREATE.BELFRY_EVENTS",
		"$JS.API.STREAM.RESTORE.BELFRY_EVENTS",
		"$JS.API.SERVER.REMOVE",
		"$SYS.REQ.SERVER.PING",
	}
}

func TestCallersUseOnlyTheirOwnSubjects(t *testing.T) {
	b := start(t, nil)
	stream := createStream(t, must(b.NodeConn("node"))(t))
	for _, caller := range []*nats.Conn{anonymousConn(t, b), must(b.CallerConn("caller"))(t)} {
		wantCallerRefusals(t, caller)
	}
	wantStreamUnchanged(t, stream)
}

// wantCallerRefusals tries all subjects that the server must refuse to a caller.
func wantCallerRefusals(t *testing.T, caller *nats.Conn) {
	t.Helper()
	for _, subject := range append(streamWrites(),
		"belfry.run.default.e1", "belfry.exec.e1.cancel", "belfry.announce.e1",
		"belfry.result.e1.3", "belfry.schedule.e1.3", "belfry.logs.e1.run.1", "_INBOX.somebody", "_INBOX_NODE.x", "_INBOX_e1.x",
		"belfry.node.n2.item.get", "belfry.feed.item.sci_1.completed",
		"$JS.API.STREAM.INFO.OTHER", "$JS.API.INFO", "$JS.API.DIRECT.GET.BELFRY_EVENTS",
	) {
		wantPublishRefused(t, caller, subject)
	}
	for _, subject := range []string{
		"belfry.events.>", "belfry.api.>", "belfry.run.>", "belfry.result.>", "belfry.node.>",
		"belfry.api.admin.item.get.n1", "$SRV.>", "$JS.>", "$SYS.>", "_INBOX_NODE.>",
	} {
		wantSubscribeRefused(t, caller, subject)
	}
	for _, subject := range []string{">", "belfry.>"} {
		must(caller.QueueSubscribeSync(subject, micro.DefaultQueueGroup))(t)
		wantViolation(t, caller, "Subscription to", subject)
	}
}

func TestExecutorsUseOnlyTheirOwnSubjects(t *testing.T) {
	b := start(t, nil)
	stream := createStream(t, must(b.NodeConn("node"))(t))
	wantExecutorRefusals(t, must(b.ExecutorConn("e1"))(t), "e1")
	wantStreamUnchanged(t, stream)
}

// wantExecutorRefusals tries all subjects that the server must refuse to an executor.
func wantExecutorRefusals(t *testing.T, executor *nats.Conn, name string) {
	t.Helper()
	for _, subject := range append(streamWrites(),
		"belfry.api.admin.item.create", "belfry.node.n2.item.get", "$SRV.PING",
		"$JS.API.STREAM.INFO.BELFRY_EVENTS", "$JS.API.STREAM.MSG.GET.BELFRY_EVENTS",
		"belfry.announce.other", "belfry.result.other.3", "belfry.result."+name, "belfry.schedule.other.3", "belfry.schedule."+name, "belfry.logs.other.run.1",
		"belfry.run.default."+name, "belfry.run.default.other", "belfry.exec.other.cancel",
		"_INBOX.x", "_INBOX_NODE.x", "_INBOX_other.x",
	) {
		wantPublishRefused(t, executor, subject)
	}
	for _, subject := range []string{
		">", "belfry.>", "belfry.events.>", "belfry.api.>", "belfry.run.>", "belfry.run.*.other", "belfry.run.*.*",
		"belfry.exec.*.>", "belfry.exec.other.>", "belfry.result.>", "belfry.schedule.>", "belfry.announce.*",
		"$SRV.>", "_INBOX.>", "_INBOX_node.>", "_INBOX_NODE.>", "_INBOX_other.>",
	} {
		wantSubscribeRefused(t, executor, subject)
	}
}

func TestServiceConnectionOnlyAnswers(t *testing.T) {
	b := start(t, nil)
	stream := createStream(t, must(b.NodeConn("node"))(t))
	service := must(b.ServiceConn("service"))(t)
	for _, subject := range append(streamWrites(), "belfry.api.admin.item.create", "belfry.run.default.e1", "_INBOX_NODE.x") {
		wantPublishRefused(t, service, subject)
	}
	for _, subject := range []string{">", "belfry.events.>", "belfry.result.>", "_INBOX.>"} {
		wantSubscribeRefused(t, service, subject)
	}
	wantStreamUnchanged(t, stream)
}

// wantStreamUnchanged wants the event stream to hold only the first message.
func wantStreamUnchanged(t *testing.T, stream jetstream.Stream) {
	t.Helper()
	var info *jetstream.StreamInfo
	wait.Until(t, "the event stream's state is known", func() (ok bool) { // several servers may elect a leader
		var err error
		info, err = stream.Info(t.Context())
		return err == nil
	})
	if info.State.LastSeq != 1 || info.State.Msgs != 1 || len(info.Config.Subjects) != 1 {
		t.Fatalf("got the event stream %+v, want one message and one subject", info.State)
	}
}

func TestCallerReadsTheEventStreamAndUsesTheService(t *testing.T) {
	b := start(t, nil)
	createStream(t, must(b.NodeConn("node"))(t))
	conn := must(b.ServiceConn("service"))(t)
	service := must(micro.AddService(conn, micro.Config{Name: "belfry", Version: "1.0.0"}))(t)
	err := service.AddEndpoint("api", micro.HandlerFunc(func(req micro.Request) {
		if err := req.Respond([]byte("did " + req.Subject())); err != nil {
			t.Error(err)
		}
	}), micro.WithEndpointSubject("belfry.api.>"))
	if err != nil {
		t.Fatal(err)
	}
	flush(t, conn)

	caller := anonymousConn(t, b)
	for _, test := range []struct{ subject, body, want string }{
		{"$JS.API.STREAM.INFO.BELFRY_EVENTS", "", `"last_seq":1`},
		{"$JS.API.STREAM.MSG.GET.BELFRY_EVENTS", `{"seq":1}`, `"subject":"belfry.events.n1"`},
		{"$JS.API.STREAM.MSG.GET.BELFRY_EVENTS", `{"last_by_subj":"belfry.events.n1"}`, `"seq":1`},
		{"$SRV.PING", "", `"name":"belfry"`},
		{"$SRV.INFO.belfry", "", `"subject":"belfry.api.\u003e"`},
		{"$SRV.STATS.belfry", "", `"num_requests"`},
		{"belfry.api.admin.item.create", "{}", "did belfry.api.admin.item.create"},
	} {
		reply, err := caller.Request(test.subject, []byte(test.body), wait.Timeout)
		if err != nil {
			t.Errorf("%s: %v", test.subject, err)
		} else if !strings.Contains(string(reply.Data), test.want) {
			t.Errorf("%s: got answer %s, want %s in it", test.subject, reply.Data, test.want)
		}
	}
}

// A caller gets its answers also with an inbox prefix of its own.
func TestCallersMayChooseTheirInboxPrefix(t *testing.T) {
	b := start(t, nil)
	createStream(t, must(b.NodeConn("node"))(t))
	echo(t, must(b.ServiceConn("service"))(t), "belfry.api.>")
	for _, prefix := range []string{"orders.inbox", "_INBOX_orders", "o"} {
		caller := must(nats.Connect(b.ClientURL(), nats.CustomInboxPrefix(prefix)))(t)
		defer caller.Close()
		for _, subject := range []string{"belfry.api.admin.item.create", "$JS.API.STREAM.INFO.BELFRY_EVENTS"} {
			if _, err := caller.Request(subject, []byte("{}"), wait.Timeout); err != nil {
				t.Errorf("with the inbox prefix %s, %s: %v", prefix, subject, err)
			}
		}
	}
}

// A caller that subscribes to everything receives only answers to callers: no requests or events, and no messages
// of executors and nodes.
func TestACallerReceivesOnlyAnswers(t *testing.T) {
	b := start(t, nil)
	node, executor, service := must(b.NodeConn("node"))(t), must(b.ExecutorConn("e1"))(t), must(b.ServiceConn("service"))(t)
	createStream(t, node)
	echo(t, service, "belfry.api.>")
	listener, caller := anonymousConn(t, b), anonymousConn(t, b)
	var subscriptions []*nats.Subscription
	for _, subject := range []string{">", "*.>", "belfry.>", "*.*.*", "_INBOX_e1.>"} {
		subscriptions = append(subscriptions, must(listener.SubscribeSync(subject))(t))
	}
	flush(t, listener)
	for _, subject := range []string{"belfry.events.n1", "belfry.run.default.e1", "belfry.node.n1.item.get", "_INBOX_NODE.x.y", "_INBOX_e1.x.y", "other.x.y"} {
		if err := node.Publish(subject, []byte("secret")); err != nil {
			t.Fatal(err)
		}
	}
	for _, subject := range []string{"belfry.announce.e1", "belfry.result.e1.63", "belfry.logs.e1.run_1.1"} {
		if err := executor.Publish(subject, []byte("secret")); err != nil {
			t.Fatal(err)
		}
	}
	flush(t, node, executor)
	must(caller.Request("belfry.api.admin.item.create", []byte("{}"), wait.Timeout))(t)
	must(listener.Request("belfry.api.admin.item.create", []byte("{}"), wait.Timeout))(t)
	flush(t, listener)
	for _, sub := range subscriptions {
		for {
			m, err := sub.NextMsg(time.Millisecond)
			if err != nil {
				break
			}
			if !strings.HasPrefix(m.Subject, "_INBOX.") {
				t.Errorf("subscription to %s: received %s on %s, want only answers to callers", sub.Subject, m.Data, m.Subject)
			}
		}
	}
}

// A request that has no receiver fails at once.
func TestRequestWithoutAReceiverFailsAtOnce(t *testing.T) {
	b := start(t, nil)
	caller := anonymousConn(t, b)
	if _, err := caller.Request("belfry.api.admin.item.create", nil, wait.Timeout); !errors.Is(err, nats.ErrNoResponders) {
		t.Fatalf("request of a caller: got %v, want ErrNoResponders", err)
	}
	node := must(b.NodeConn("node"))(t)
	if _, err := node.Request("belfry.exec.e1.ask", nil, wait.Timeout); !errors.Is(err, nats.ErrNoResponders) {
		t.Fatalf("request of a node: got %v, want ErrNoResponders", err)
	}
}

// A node and an executor exchange messages, and no other executor receives them.
func TestNodeAndExecutorExchangeMessages(t *testing.T) {
	b := start(t, nil)
	node := must(b.NodeConn("node"))(t)
	executor := must(b.ExecutorConn("e1"))(t)
	other := must(b.ExecutorConn("other"))(t)

	// From the node to the executor that the subject names.
	runs := must(executor.SubscribeSync("belfry.run.*.e1"))(t)
	wrong := must(other.SubscribeSync("belfry.run.*.other"))(t)
	must(executor.Subscribe("belfry.exec.e1.>", func(msg *nats.Msg) {
		if err := msg.Respond([]byte("held: none")); err != nil {
			t.Error(err)
		}
	}))(t)
	flush(t, executor, other)
	if err := node.Publish("belfry.run.default.e1", []byte("run")); err != nil {
		t.Fatal(err)
	}
	if msg := must(runs.NextMsg(wait.Timeout))(t); string(msg.Data) != "run" {
		t.Fatalf("got the run %s, want run", msg.Data)
	}
	if reply := must(node.Request("belfry.exec.e1.ask", nil, wait.Timeout))(t); string(reply.Data) != "held: none" {
		t.Fatalf("got the reply %s, want held: none", reply.Data)
	}
	flush(t, node, other)
	if n, _, _ := wrong.Pending(); n != 0 {
		t.Fatalf("the other executor received %d messages, want 0", n)
	}

	// From the executor to the node.
	for _, subject := range []string{"belfry.announce.e1", "belfry.result.e1.63", "belfry.schedule.e1.63", "belfry.logs.e1.run_1.1"} {
		messages := must(node.SubscribeSync(subject))(t)
		flush(t, node)
		if err := executor.Publish(subject, []byte("said")); err != nil {
			t.Fatal(err)
		}
		if msg := must(messages.NextMsg(wait.Timeout))(t); string(msg.Data) != "said" {
			t.Fatalf("%s: got %s, want said", subject, msg.Data)
		}
	}
}

// An executor may answer a request only once.
func TestExecutorAnswersARequestOnce(t *testing.T) {
	b := start(t, nil)
	node := must(b.NodeConn("node"))(t)
	executor := must(b.ExecutorConn("e1"))(t)
	asked := must(executor.SubscribeSync("belfry.exec.e1.ask"))(t)
	flush(t, executor)
	inbox := node.NewRespInbox()
	messages := must(node.SubscribeSync(inbox))(t)
	if err := node.PublishRequest("belfry.exec.e1.ask", inbox, nil); err != nil {
		t.Fatal(err)
	}
	request := must(asked.NextMsg(wait.Timeout))(t)
	if err := request.Respond([]byte("one")); err != nil {
		t.Fatal(err)
	}
	must(messages.NextMsg(wait.Timeout))(t)
	wantPublishRefused(t, executor, request.Reply)
	if n, _, _ := messages.Pending(); n != 0 {
		t.Fatal("the node received a second answer")
	}
}

func TestWrongCredentialsAreRefused(t *testing.T) {
	b := start(t, nil)
	for name, credentials := range map[string]nats.Option{
		"user and password": nats.UserInfo("node", "guess"),
		"token":             nats.Token("guess"),
		// These users can connect only from inside the process.
		"the node's user":   nats.UserInfo(userNode, ""),
		"an executor's":     nats.UserInfo(userExecutor+"e1", ""),
		"the system's user": nats.UserInfo(userSystem, ""),
	} {
		conn, err := nats.Connect(b.ClientURL(), credentials)
		if err == nil {
			conn.Close()
		}
		if !errors.Is(err, nats.ErrAuthorization) {
			t.Errorf("%s: got %v, want ErrAuthorization", name, err)
		}
	}
	if _, err := b.ExecutorConn("unknown"); err == nil || !strings.Contains(err.Error(), `"unknown" is not known`) {
		t.Errorf("unknown executor: got %v, want an error that names it", err)
	}
}

func flush(t *testing.T, conns ...*nats.Conn) {
	t.Helper()
	for _, conn := range conns {
		if err := conn.Flush(); err != nil {
			t.Fatal(err)
		}
	}
}
