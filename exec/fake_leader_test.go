package exec_test

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"log/slog"
	"maps"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/ats"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/natstest"
)

// TestMain starts the clock of the NATS server outside of all synctest bubbles.
func TestMain(m *testing.M) {
	ats.Register()
	os.Exit(m.Run())
}

// name is the name of the executor in all tests.
const name = "exec-1"

// serve starts a NATS server with two users: "node", and "exec", which has only the permissions that an executor needs.
func serve(t testing.TB) *server.Server {
	t.Helper()
	return natstest.Start(t, server.Options{
		DontListen: true,
		Users: []*server.User{
			{Username: "node", Password: "node"},
			{Username: "exec", Password: "exec", Permissions: &server.Permissions{
				Publish: &server.SubjectPermission{Allow: []string{
					"belfry.announce." + name, "belfry.result." + name + ".*", "belfry.schedule." + name + ".*", "belfry.logs." + name + ".>",
				}},
				Subscribe: &server.SubjectPermission{Allow: []string{
					"belfry.run.*." + name, "belfry.exec." + name + ".>", "_INBOX_exec.>",
				}},
				Response: &server.ResponsePermission{MaxMsgs: 1, Expires: time.Minute},
			}},
		},
	})
}

func connect(t testing.TB, srv *server.Server, user string) *nats.Conn {
	t.Helper()
	return natstest.Connect(t, srv, nats.UserInfo(user, user),
		nats.CustomInboxPrefix("_INBOX_"+user), nats.ReconnectWait(100*time.Millisecond),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
			if errors.Is(err, nats.ErrPermissionViolation) || errors.Is(err, nats.ErrSlowConsumer) {
				t.Errorf("%s: %v", user, err)
			}
		}))
}

// harness is an executor under test, and the side of the nodes.
type harness struct {
	t              *testing.T
	srv            *server.Server
	execNC         *nats.Conn
	nc             *nats.Conn // of the nodes
	leader         string
	epoch          uint64 // of the leader
	exec           *exec.Executor
	ignored        ignoredMessages
	runtime        *fakeRuntime
	messages       chan *nats.Msg   // messages of the executor that settle has not read yet
	heartbeat      wire.Heartbeat   // the last one
	reports        []wire.Report    // since the last takeReports
	logs           [][]wire.LogLine // chunks of output in the log stream
	reportMessages int
	outputEnds     int // how often the log stream said that the output is complete
}

const stream = "stream-1"

// inBubble runs a test in simulated time. The leader is node-a since epoch 10, and the executor has joined it.
func inBubble(t *testing.T, cfg exec.Config, test func(h *harness)) {
	t.Helper()
	inBubbleWith(t, cfg, func(r *fakeRuntime) exec.Runtime { return r }, test)
}

// inBubbleWith is inBubble with a runtime that wraps the fake one.
func inBubbleWith(t *testing.T, cfg exec.Config, wrap func(*fakeRuntime) exec.Runtime, test func(h *harness)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := &harness{t: t, srv: serve(t), runtime: &fakeRuntime{}, messages: make(chan *nats.Msg, 65536)}
		h.execNC, h.nc = connect(t, h.srv, "exec"), connect(t, h.srv, "node")
		for _, subject := range []string{wire.DefaultPrefix.HeartbeatAll(), wire.DefaultPrefix.ReportAll(), "belfry.logs.>"} {
			if _, err := h.nc.ChanSubscribe(subject, h.messages); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := h.nc.Subscribe("belfry.logs.>", acknowledge); err != nil {
			t.Fatal(err)
		}
		h.settle()
		cfg.Name = name
		cfg.Logger = slog.New(&h.ignored)
		var err error
		h.exec, err = exec.New(cfg, h.execNC, wrap(h.runtime))
		if err != nil {
			t.Fatal(err)
		}
		if err = h.exec.Start(h.t.Context()); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			ctx, cancel := context.WithCancel(context.Background())
			cancel()
			_ = h.exec.Stop(ctx)
		})
		h.settle()
		h.elect("node-a", 10)
		h.sleep(10 * time.Millisecond)
		test(h)
	})
}

// acknowledge answers as the log stream does.
func acknowledge(msg *nats.Msg) {
	_ = msg.Respond([]byte(`{"seq":1}`)) // fails for a message that expects no answer
}

// settle waits until all goroutines are blocked, and reads the messages of the executor.
func (h *harness) settle() {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel() // Flush without a context shares timers between bubbles
	if err := h.nc.FlushWithContext(ctx); err != nil {
		h.t.Fatal(err)
	}
	synctest.Wait()
	for {
		select {
		case msg := <-h.messages:
			h.receive(msg)
		default:
			return
		}
	}
}

func (h *harness) receive(msg *nats.Msg) {
	h.t.Helper()
	switch {
	case strings.HasPrefix(msg.Subject, "belfry.logs."+name+".checkpoint."): // node/service/output tests these
	case strings.HasPrefix(msg.Subject, "belfry.logs."):
		var lines []wire.LogLine
		h.decode(msg.Data, &lines)
		if len(lines) > 0 {
			h.logs = append(h.logs, lines)
		}
		if len(lines) == 0 || lines[len(lines)-1].Last {
			h.outputEnds++
		}
	case wire.Sender(msg.Subject) != name:
		h.t.Errorf("got a message of %q, want only those of %q", wire.Sender(msg.Subject), name)
	case msg.Subject == wire.DefaultPrefix.HeartbeatSubject(name):
		h.heartbeat = wire.Heartbeat{}
		h.decode(msg.Data, &h.heartbeat)
	default:
		var all wire.Reports
		h.decode(msg.Data, &all)
		if msg.Subject != wire.DefaultPrefix.ReportSubject(name, all[0].Data.Partition) {
			h.t.Errorf("got a report of partition %d on the subject %s", all[0].Data.Partition, msg.Subject)
		}
		h.reports = append(h.reports, all...)
		h.reportMessages++
	}
}

func (h *harness) decode(data []byte, v any) {
	h.t.Helper()
	if err := json.Unmarshal(data, v); err != nil {
		h.t.Fatalf("%v: %s", err, data)
	}
}

// sleep lets time pass, and reads the messages that arrive.
func (h *harness) sleep(d time.Duration) {
	h.t.Helper()
	time.Sleep(d)
	h.settle()
}

func (h *harness) publish(subject string, v any) {
	h.t.Helper()
	h.publishOnly(subject, v)
	h.settle()
}

// elect makes a node the leader. It returns what the executor answers to its first question.
func (h *harness) elect(node string, epoch uint64) *wire.Heartbeat {
	h.t.Helper()
	h.leader, h.epoch = node, epoch
	return h.ask(node, epoch)
}

// ask asks for the executor's state, as a leader with this epoch. Without an answer it returns nil.
func (h *harness) ask(node string, epoch uint64) *wire.Heartbeat {
	h.t.Helper()
	return h.sendAsk(wire.Ask{Owner: node, Stream: stream, Epochs: wire.OneEpoch(epoch)})
}

func (h *harness) sendAsk(a wire.Ask) *wire.Heartbeat {
	h.t.Helper()
	data, err := json.Marshal(a)
	if err != nil {
		h.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	msg, err := h.nc.RequestWithContext(ctx, wire.DefaultPrefix.ExecSubject(name, wire.VerbAsk), data)
	h.settle()
	if err != nil {
		return nil
	}
	var answer wire.Heartbeat
	h.decode(msg.Data, &answer)
	return &answer
}

// sendAlive tells the executor that a leader lives.
func (h *harness) sendAlive(node, stream string, epoch uint64) {
	h.t.Helper()
	h.publish(wire.DefaultPrefix.ExecSubject(name, wire.VerbAlive), wire.Alive{Owner: node, Stream: stream, Epoch: epoch})
}

// run returns a valid run with its code. Tests change the fields that matter to them.
func (h *harness) run(id string, seq uint64) wire.Run {
	return wire.Run{
		Stream: stream, Incarnation: h.heartbeat.Incarnation, Partition: 1, Epoch: h.epoch, ClaimSeq: seq, OldestOpen: 0,
		RunSpec: wire.RunSpec{Run: id, Attempt: 1, Source: wire.Source{Kind: "item", ID: "sci_1"}, ScheduledFor: time.Now(),
			Function: "fun_" + id, FunctionName: "f", Version: 1, User: jsontext.Value(`{}`), UserID: "ada",
			Data: jsontext.Value(`{"a":1}`), TimeoutMS: 60_000, Code: "code of " + id},
	}
}

func (h *harness) send(runs ...wire.Run) {
	h.t.Helper()
	for _, r := range runs {
		h.publish(wire.DefaultPrefix.RunSubject("default", name), r)
	}
}

func (h *harness) sendStored(keys ...wire.Attempt) {
	h.t.Helper()
	h.publish(wire.DefaultPrefix.ExecSubject(name, wire.VerbStored), wire.Stored{
		Stream: stream, Incarnation: h.heartbeat.Incarnation, Partition: 1, Epoch: h.epoch, Attempts: keys,
	})
}

func (h *harness) sendCancel(id string, attempt int) {
	h.t.Helper()
	h.publish(wire.DefaultPrefix.ExecSubject(name, wire.VerbCancel), wire.Cancel{
		Stream: stream, Incarnation: h.heartbeat.Incarnation, Partition: 1, Epoch: h.epoch, Run: id, Attempt: attempt,
	})
}

// takeReports returns the reports since its last call.
func (h *harness) takeReports() []wire.Report {
	out := h.reports
	h.reports = nil
	return out
}

// wantReport returns the only new report, which must be of this kind.
func (h *harness) wantReport(kind wire.OutcomeKind) wire.Report {
	h.t.Helper()
	reports := h.takeReports()
	if len(reports) != 1 || reports[0].Data.Kind != kind {
		h.t.Fatalf("got reports %+v, want one of kind %s", reports, kind)
	}
	return reports[0]
}

// wantAttempts asks the executor for its attempts, and compares their states by run.
func (h *harness) wantAttempts(want map[string]wire.AttemptState) {
	h.t.Helper()
	h.wantAnswer(h.ask(h.leader, h.epoch), want)
}

// wantAnswer compares the attempts in the answer to an Ask.
func (h *harness) wantAnswer(answer *wire.Heartbeat, want map[string]wire.AttemptState) {
	h.t.Helper()
	if answer == nil {
		h.t.Fatal("got no answer to an Ask")
	}
	got := map[string]wire.AttemptState{}
	for _, a := range answer.Attempts {
		got[a.Run] = a.State
	}
	if !maps.Equal(got, want) {
		h.t.Errorf("got attempts %v, want %v", got, want)
	}
}

// wantIgnored compares how many messages the executor has ignored for this reason.
func (h *harness) wantIgnored(why string, want uint64) {
	h.t.Helper()
	h.ignored.mu.Lock()
	defer h.ignored.mu.Unlock()
	if got := h.ignored.count[why]; got != want {
		h.t.Errorf("got %d messages ignored as %q, want %d; all reasons: %v", got, why, want, h.ignored.count)
	}
}

// ignoredMessages is the executor's log. It counts ignored messages by reason.
type ignoredMessages struct {
	mu    sync.Mutex
	count map[string]uint64
}

func (*ignoredMessages) Enabled(context.Context, slog.Level) bool { return true }
func (i *ignoredMessages) WithAttrs([]slog.Attr) slog.Handler     { return i }
func (i *ignoredMessages) WithGroup(string) slog.Handler          { return i }

func (i *ignoredMessages) Handle(_ context.Context, r slog.Record) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	r.Attrs(func(a slog.Attr) bool {
		if r.Message == "message ignored" && a.Key == "error" {
			if i.count == nil {
				i.count = map[string]uint64{}
			}
			i.count[a.Value.String()]++
		}
		return true
	})
	return nil
}

func firstAttempt(id string) wire.Attempt { return wire.Attempt{Run: id, Attempt: 1} }

// publishOnly publishes a message and does not wait for its effects.
func (h *harness) publishOnly(subject string, v any) {
	h.t.Helper()
	data, err := json.Marshal(v)
	if err == nil {
		err = h.nc.Publish(subject, data)
	}
	if err != nil {
		h.t.Fatal(err)
	}
}
