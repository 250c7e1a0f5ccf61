package exec_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

// An executor with real Python reports the outcome and the output of each run.
func TestRealPython(t *testing.T) {
	r, err := python.New(python.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close() })
	srv := serve(t)
	nc := connect(t, srv, "node")
	messages := make(chan *nats.Msg, 4096)
	for _, subject := range []string{wire.DefaultPrefix.HeartbeatAll(), wire.DefaultPrefix.ReportAll()} {
		if _, err := nc.ChanSubscribe(subject, messages); err != nil {
			t.Fatal(err)
		}
	}
	if err := nc.Flush(); err != nil {
		t.Fatal(err)
	}
	e, err := exec.New(exec.Config{Name: name, Slots: 4, HandBackAfter: time.Minute, Logger: slog.New(slog.DiscardHandler)}, connect(t, srv, "exec"), r)
	if err != nil {
		t.Fatal(err)
	}
	if err := e.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	l := &realTimeLeader{t: t, nc: nc, messages: messages}
	l.ask()

	functions := map[string]struct{ code, want string }{
		"hello": {
			"from valstorm.models import User\ndef execute(current_user: User, **kwargs):\n" +
				"    print(f\"Hello {current_user.name}, sending email to {kwargs['to']}\")\n    return {'status': 'success'}\n",
			`completed {"status":"success"} [Hello Ada, sending email to bob]`,
		},
		"async":  {"async def execute(current_user, **kwargs):\n    return kwargs['n']\n", "completed 7 []"},
		"raises": {"def execute(current_user, **kwargs):\n    print('so far')\n    raise ValueError('no')\n", "failed ValueError: no [so far]"},
		"exits":  {"import os\ndef execute(current_user, **kwargs):\n    os._exit(9)\n", "failed WorkerCrashed: the Python process ended during the run: exit status 9 []"},
		"hangs":  {"def execute(current_user, **kwargs):\n    while True: pass\n", "timed_out Timeout: no result within 300ms []"},
	}
	for round := range 4 {
		for id, f := range functions {
			l.send(fmt.Sprintf("%s-%d", id, round), id, f.code)
		}
	}
	for len(l.outcomes) < 4*len(functions) {
		l.next()
	}
	for id, got := range l.outcomes {
		function, _, _ := strings.Cut(id, "-")
		if want := functions[function].want; got != want {
			t.Errorf("%s: got %s\nwant %s", id, got, want)
		}
	}
	if err := e.Stop(t.Context()); err != nil {
		t.Error(err)
	}
}

// realTimeLeader is a leader that lives in real time, not in a bubble.
type realTimeLeader struct {
	t           *testing.T
	nc          *nats.Conn
	messages    chan *nats.Msg
	incarnation string
	seq         uint64
	outcomes    map[string]string // by run: kind, result or error, and output
}

func (l *realTimeLeader) ask() {
	l.t.Helper()
	data, err := json.Marshal(wire.Ask{Owner: "node-a", Stream: stream, Epochs: wire.OneEpoch(1)})
	if err != nil {
		l.t.Fatal(err)
	}
	msg, err := l.nc.Request(wire.DefaultPrefix.ExecSubject(name, wire.VerbAsk), data, 10*time.Second)
	if err != nil {
		l.t.Fatal(err)
	}
	var a wire.Heartbeat
	if err := json.Unmarshal(msg.Data, &a); err != nil {
		l.t.Fatal(err)
	}
	l.incarnation, l.outcomes = a.Incarnation, map[string]string{}
}

func (l *realTimeLeader) send(run, function, code string) {
	l.t.Helper()
	l.seq++
	timeout := time.Minute
	if function == "hangs" {
		timeout = 300 * time.Millisecond
	}
	l.publish(wire.DefaultPrefix.RunSubject("default", name), wire.Run{
		Stream: stream, Incarnation: l.incarnation, Partition: 1, Epoch: 1, ClaimSeq: l.seq, RunSpec: wire.RunSpec{Run: run, Attempt: 1,
			Function: function, FunctionName: function, Version: 1, Code: code,
			User: jsontext.Value(`{"id":"ada","name":"Ada"}`), UserID: "ada", Data: jsontext.Value(`{"to":"bob","n":7}`),
			TimeoutMS: timeout.Milliseconds(), MemoryLimit: 256 << 20},
	})
}

func (l *realTimeLeader) publish(subject string, v any) {
	l.t.Helper()
	data, err := json.Marshal(v)
	if err == nil {
		err = l.nc.Publish(subject, data)
	}
	if err != nil {
		l.t.Fatal(err)
	}
}

// next waits for a message. If it is a report, next keeps the outcome and confirms it as stored.
func (l *realTimeLeader) next() {
	l.t.Helper()
	select {
	case msg := <-l.messages:
		if wire.Sender(msg.Subject) != name || msg.Subject == wire.DefaultPrefix.HeartbeatSubject(name) {
			return
		}
		var r wire.Report
		if err := json.Unmarshal(msg.Data, &r); err != nil {
			l.t.Fatal(err)
		}
		d := r.Data
		result := string(d.Result)
		if d.Error != nil {
			result = d.Error.Type + ": " + d.Error.Message
		}
		var output []string
		for _, line := range d.Logs {
			output = append(output, line.Text)
		}
		l.publish(wire.DefaultPrefix.ExecSubject(name, wire.VerbStored), wire.Stored{
			Stream: stream, Incarnation: l.incarnation, Partition: 1, Epoch: 1, Attempts: []wire.Attempt{{Run: d.Run, Attempt: d.Attempt}},
		})
		if _, twice := l.outcomes[d.Run]; !twice {
			l.outcomes[d.Run] = fmt.Sprintf("%s %s %v", d.Kind, result, output)
		}
	case <-time.After(time.Minute):
		l.t.Fatalf("got no message for a minute; the outcomes so far: %v", l.outcomes)
	}
}
