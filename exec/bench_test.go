package exec_test

import (
	"encoding/json/v2"
	"fmt"
	"log/slog"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

// BenchmarkExecutor measures no-op runs, from the leader's message until the report is stored. The leader always fills
// its window.
func BenchmarkExecutor(b *testing.B) {
	b.Run("fake", func(b *testing.B) {
		benchmark(b, &fakeRuntime{onRun: func(*wire.RunSpec, exec.Callbacks) wire.Outcome { return success() }, discardsCalls: true}, 0)
	})
	b.Run("python", func(b *testing.B) {
		r, err := python.New(python.Config{})
		if err != nil {
			b.Fatal(err)
		}
		defer func() { _ = r.Close() }()
		benchmark(b, r, 0)
	})
	b.Run("python one at a time", func(b *testing.B) {
		r, err := python.New(python.Config{})
		if err != nil {
			b.Fatal(err)
		}
		defer func() { _ = r.Close() }()
		benchmark(b, r, 1)
	})
}

// benchmark sends runs to an executor, at most maxOpen at a time. 0 leaves the limit to the window.
func benchmark(b *testing.B, r exec.Runtime, maxOpen int) {
	srv := serve(b)
	nc := connect(b, srv, "node")
	messages := make(chan *nats.Msg, 65536)
	for _, subject := range []string{wire.DefaultPrefix.HeartbeatAll(), wire.DefaultPrefix.ReportAll()} {
		if _, err := nc.ChanSubscribe(subject, messages); err != nil {
			b.Fatal(err)
		}
	}
	e, err := exec.New(exec.Config{Name: name, Logger: slog.New(slog.DiscardHandler)}, connect(b, srv, "exec"), r)
	if err != nil {
		b.Fatal(err)
	}
	if err := nc.Flush(); err != nil {
		b.Fatal(err)
	}
	if err := e.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	l := &benchLeader{nc: nc, maxOpen: maxOpen, open: map[string]bool{}}
	for l.window == 0 {
		l.receive(b, <-messages)
	}
	l.sendRuns(b, messages, 2000) // warm up
	b.ResetTimer()
	l.sendRuns(b, messages, b.N)
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
	b.ReportMetric(float64(l.window), "window")
	if err := e.Stop(b.Context()); err != nil {
		b.Fatal(err)
	}
}

// benchLeader sends as many runs as its window allows, and confirms their reports as stored.
type benchLeader struct {
	nc          *nats.Conn
	incarnation string
	window      int
	maxOpen     int
	sent, ended int
	open        map[string]bool
	lastAlive   time.Time
	stored      []byte
}

// sendRuns sends n runs and waits until all have ended.
func (l *benchLeader) sendRuns(b *testing.B, messages <-chan *nats.Msg, n int) {
	last := l.ended + n
	for l.ended < last {
		if time.Since(l.lastAlive) > time.Second {
			l.lastAlive = time.Now()
			l.publish(b, wire.VerbAlive, wire.Alive{Owner: "node-a", Stream: stream, Epoch: 1})
		}
		limit := l.window
		if l.maxOpen > 0 {
			limit = min(limit, l.maxOpen)
		}
		for l.sent-l.ended < limit && l.sent < last {
			l.sent++
			id := fmt.Sprintf("run_01J000000000000000000%05d", l.sent)
			l.open[id] = true
			msg := fmt.Appendf(nil, `{"stream":%q,"incarnation":%q,"partition":1,"epoch":1,"claim_seq":%d,"oldest_open":0,`+
				`"run":%q,"attempt":1,"source":{"kind":"item","id":"sci_01J0000000000000000000001"},`+
				`"scheduled_for":"2026-03-01T12:00:00Z","function":"fun_01J0000000000000000000001","function_name":"noop","function_version":1,`+
				`"user":{"id":"ada","first_name":"Ada","last_name":"Lovelace"},"user_id":"ada","data":{"target_email":"someone@example.com","n":1},`+
				`"timeout_ms":300000,"memory_limit":536870912`, stream, l.incarnation, l.sent, id)
			if l.sent <= 50 {
				msg = append(msg, `,"code":"def execute(current_user, **kwargs):\n    return {'status': 'success'}\n"`...)
			}
			if err := l.nc.Publish(wire.DefaultPrefix.RunSubject("default", name), append(msg, '}')); err != nil {
				b.Fatal(err)
			}
		}
		l.receive(b, <-messages)
		for len(messages) > 0 {
			l.receive(b, <-messages)
		}
		l.confirmReports(b)
	}
}

// receive handles a heartbeat or a report.
func (l *benchLeader) receive(b *testing.B, msg *nats.Msg) {
	if msg.Subject == wire.DefaultPrefix.HeartbeatSubject(name) {
		var a wire.Heartbeat
		if err := json.Unmarshal(msg.Data, &a); err != nil {
			b.Fatal(err)
		}
		if l.incarnation == "" {
			l.incarnation = a.Incarnation
			l.publish(b, wire.VerbAsk, wire.Ask{Owner: "node-a", Stream: stream, Epochs: wire.OneEpoch(1)})
		}
		l.window = a.Windows["node-a"]
		return
	}
	var r struct {
		Data struct {
			Run  string           `json:"run"`
			Kind wire.OutcomeKind `json:"kind"`
		} `json:"data"`
	}
	if err := json.Unmarshal(msg.Data, &r); err != nil || r.Data.Kind != wire.Completed {
		b.Fatalf("%v: %s", err, msg.Data)
	}
	if l.open[r.Data.Run] { // else the report was repeated
		delete(l.open, r.Data.Run)
		l.ended++
	}
	l.stored = append(l.stored, `,{"run":"`...)
	l.stored = append(l.stored, r.Data.Run...)
	l.stored = append(l.stored, `","attempt":1}`...)
}

// confirmReports tells the executor which reports are stored.
func (l *benchLeader) confirmReports(b *testing.B) {
	if len(l.stored) == 0 {
		return
	}
	msg := []byte(`{"stream":` + strconv.Quote(stream) + `,"incarnation":"` + l.incarnation + `","partition":1,"epoch":1,"attempts":[`)
	msg = append(append(msg, l.stored[1:]...), `]}`...)
	if err := l.nc.Publish(wire.DefaultPrefix.ExecSubject(name, wire.VerbStored), msg); err != nil {
		b.Fatal(err)
	}
	l.stored = l.stored[:0]
}

func (l *benchLeader) publish(b *testing.B, verb string, v any) {
	data, err := json.Marshal(v)
	if err == nil {
		err = l.nc.Publish(wire.DefaultPrefix.ExecSubject(name, verb), data)
	}
	if err != nil {
		b.Fatal(err)
	}
}
