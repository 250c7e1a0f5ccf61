package output

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/ats"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/testing/natstest"
)

// TestMain starts the clock of the NATS server outside of all synctest bubbles.
func TestMain(m *testing.M) {
	ats.Register()
	os.Exit(m.Run())
}

// printer is a Runtime whose attempts print what the test says.
type printer struct{ attempts sync.Map }

type printing struct {
	query.Printed
	do    exec.Callbacks
	end   chan struct{}
	lines int
}

func (*printer) Version() string { return "test" }

func (*printer) Check(context.Context, wire.Check) (wire.Checked, error) { return wire.Checked{}, nil }

func (p *printer) Run(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks) wire.Outcome {
	attempt := &printing{do: do, end: make(chan struct{})}
	p.attempts.Store(spec.Run, attempt)
	select {
	case <-attempt.end:
	case <-ctx.Done():
	}
	return wire.Outcome{Kind: wire.Completed}
}

// print prints lines that begin with their numbers.
func (p *printing) print(lines, width int) {
	for range lines {
		p.lines++
		p.do.Log(wire.LogLine{Time: time.Now(), Stream: "stdout", Text: fmt.Sprintf("%-*d ", width, p.lines)})
	}
}

func (p *printing) showBar(text string) {
	p.do.Unfinished(func() []wire.LogLine { return []wire.LogLine{{Time: time.Now(), Stream: "stderr", Text: text}} })
}

// rig is a Stream and a real executor in simulated time. The test is the leader.
type rig struct {
	*testing.T
	stream      *Stream
	js          jetstream.JetStream
	executor    *exec.Executor
	executorNC  *nats.Conn
	incarnation string
	log         string // the id of the event log
	erasure     uint64 // see wire.Alive.Erasure
	printer     printer
	claims      uint64
}

func inRig(t *testing.T, streamBytes int64, test func(r *rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		srv := natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: t.TempDir()})
		quiet := slog.New(slog.DiscardHandler)
		r := &rig{T: t, js: natstest.JetStream(t, natstest.Connect(t, srv)), executorNC: natstest.Connect(t, srv)}
		r.stream = Start(t.Context(), r.js, Config{Replicas: 1, Capacity: streamBytes * diskShare, Logger: quiet})
		t.Cleanup(r.stream.Stop)

		var err error
		r.executor, err = exec.New(exec.Config{Name: "e1", Slots: 100, HeartbeatEvery: time.Hour, Logger: quiet}, r.executorNC, &r.printer)
		r.must(err)
		r.must(r.executor.Start(t.Context()))
		t.Cleanup(func() { _ = r.executor.Stop(t.Context()) }) // the context has ended, so it stops at once

		r.log = "s"
		r.introduce()
		test(r)
	})
}

// introduce tells the executor who leads, and with which event log.
func (r *rig) introduce() (heartbeat wire.Heartbeat) {
	question := wire.Ask{Owner: "n1", Stream: r.log, Epochs: wire.OneEpoch(1)}
	reply, err := r.js.Conn().RequestWithContext(r.Context(), "belfry.exec.e1.ask", r.encode(question))
	r.must(err)

	r.must(json.Unmarshal(reply.Data, &heartbeat))
	r.incarnation = heartbeat.Incarnation
	return heartbeat
}

func (r *rig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *rig) encode(v any) []byte {
	data, err := json.Marshal(v)
	r.must(err)
	return data
}

func (r *rig) send(subject string, v any) {
	r.must(r.js.Conn().Publish(subject, r.encode(v)))
	synctest.Wait()
}

func (r *rig) begin() *printing {
	r.claims++
	run := fmt.Sprint("run_", r.claims)
	r.send("belfry.run.default.e1", wire.Run{
		Stream: r.log, Incarnation: r.incarnation, Epoch: 1, ClaimSeq: r.claims,
		RunSpec: wire.RunSpec{Run: run, Attempt: 1, Function: "f", Version: 1, Code: "c", User: []byte("{}"), Data: []byte("{}"), HoldsOutput: true},
	})

	found, ok := r.printer.attempts.Load(run)
	if !ok {
		r.Fatalf("%s has not begun", run)
	}
	p, _ := found.(*printing)
	p.Printed = query.Printed{Run: run, Attempt: 1, Executor: "e1", Incarnation: r.incarnation}
	return p
}

// finish ends an attempt, and acknowledges its report. A void report is in no event.
func (r *rig) finish(p *printing, void bool) {
	close(p.end)
	synctest.Wait()

	stored := wire.Stored{Stream: r.log, Incarnation: r.incarnation, Epoch: 1, Attempts: []wire.Attempt{attemptOf(p.Printed)}}
	if void {
		stored.WithoutOutput = stored.Attempts
	}
	r.send("belfry.exec.e1.stored", stored)
}

// read returns the place after at most so many lines. They must follow each other.
func (r *rig) read(p *printing, from query.OutputPlace, most int) (at query.OutputPlace, end bool) {
	r.Helper()
	last := from.Line
	at, end, err := r.stream.Read(r.Context(), p.Printed, from, func(l wire.LogLine) bool {
		if l.N != last+1 || !strings.HasPrefix(l.Text, fmt.Sprint(l.N, " ")) {
			r.Fatalf("%s: got line %d, %.20q, after line %d", p.Run, l.N, l.Text, last)
		}
		if l.N > from.Line+most {
			return false
		}
		last = l.N
		return true
	})
	r.must(err)
	return at, end
}

func (r *rig) wantAll(p *printing, ended bool) {
	r.Helper()
	if at, end := r.read(p, query.OutputPlace{}, p.lines); at.Line != p.lines || end != ended {
		r.Fatalf("%s: got %d lines and the end %t, want %d and %t", p.Run, at.Line, end, p.lines, ended)
	}
}

func (r *rig) state() jetstream.StreamState {
	info, err := r.stream.stream.Info(r.Context())
	r.must(err)
	return info.State
}

// refuseWrites makes the stream store nothing, as during an election.
func (r *rig) refuseWrites(refuse bool) {
	cfg := r.stream.stream.CachedInfo().Config
	cfg.MaxAge = 0 // an update expires messages by the clock outside of the bubble
	if refuse {
		cfg.MaxMsgSize = 1
	}
	_, err := r.js.UpdateStream(r.Context(), cfg)
	r.must(err)
}

// Over time, the runs print more than the stream holds.
func TestRunsThatPrintALittleEvictNothingAndShareTheirWrites(t *testing.T) {
	inRig(t, 1<<20, func(r *rig) {
		long := r.begin()
		long.print(1000, 100)
		r.finish(long, false)
		before, begun := r.state().LastSeq, time.Now()

		for range 8 {
			var runs []*printing
			for range 50 {
				runs = append(runs, r.begin())
			}
			for range 40 {
				for _, p := range runs {
					p.print(1, 24)
				}
				time.Sleep(time.Second)
			}
			for _, p := range runs {
				r.finish(p, false)
			}
		}

		r.wantAll(long, true)
		if writes, most := r.state().LastSeq-before, uint64(time.Since(begun)/wire.CheckpointEvery)+1; writes > most {
			r.Errorf("got %d writes, want at most %d", writes, most)
		}
	})
}

// A node of 0.6.0 sets a limit of messages at its start.
func TestTheStreamHasNoLimitOfMessages(t *testing.T) {
	nc := natstest.Connect(t, natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: t.TempDir()}))
	js := natstest.JetStream(t, nc)
	if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "BELFRY_LOGS", Subjects: []string{"belfry.logs.>"}, MaxMsgs: 100_000}); err != nil {
		t.Fatal(err)
	}
	if got := startOn(t, js).stream.CachedInfo().Config.MaxMsgs; got != -1 {
		t.Errorf("got a limit of %d messages, want none", got)
	}
}

func TestReadersGetEachLineOnceWhileTheStreamFailsAndReturns(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		p := r.begin()
		var follower, slow query.OutputPlace
		for second := range 40 {
			switch second {
			case 10, 35:
				r.refuseWrites(true)
			case 20:
				r.refuseWrites(false)
			}

			p.print(30, 500)
			synctest.Wait()
			if follower, _ = r.read(p, follower, p.lines); follower.Line != p.lines {
				r.Fatalf("the follower has %d lines, want %d", follower.Line, p.lines)
			}
			slow, _ = r.read(p, slow, 7)
			time.Sleep(time.Second)
		}

		r.finish(p, false)
		r.wantAll(p, true)

		r.refuseWrites(false)
		time.Sleep(10 * time.Second)
		r.executorNC.Close()
		if slow, end := r.read(p, slow, p.lines); slow.Line != p.lines || !end {
			r.Errorf("without the executor, got %d lines and the end %t, want %d and the end", slow.Line, end, p.lines)
		}

		p.Incarnation = "" // so without checkpoints, too
		r.wantAll(p, true)
	})
}

func TestACrashOfTheExecutorLosesOnlyTheLastSeconds(t *testing.T) {
	for _, seconds := range []int{7, 128} { // in the first generation of checkpoints, and after it was replaced
		t.Run(fmt.Sprint(seconds), func(t *testing.T) {
			inRig(t, 1<<30, func(r *rig) {
				var quiet []*printing
				for range 70 { // together they need two messages
					p := r.begin()
					p.print(3, 4500)
					p.showBar("50 %")
					quiet = append(quiet, p)
				}

				short, long := r.begin(), r.begin()
				for range seconds {
					short.print(1, 5)
					long.print(1, 1000)
					time.Sleep(time.Second)
				}
				r.executorNC.Close()
				synctest.Wait()

				for _, p := range []*printing{short, long} {
					if at, _ := r.read(p, query.OutputPlace{}, p.lines); at.Line < p.lines-int(wire.CheckpointEvery/time.Second) {
						r.Errorf("%s: got %d of %d lines, of which one was printed each second", p.Run, at.Line, p.lines)
					}
				}
				for _, p := range []*printing{quiet[0], quiet[69]} {
					r.wantAll(p, false)
					if live, _, err := r.stream.ReadLive(r.Context(), p.Printed); len(live) != 1 || live[0].Text != "50 %" || live[0].N != 4 {
						r.Errorf("%s: got the live lines %+v, want the bar as line 4: %v", p.Run, live, err)
					}
				}
			})
		})
	}
}

func TestAShortOutputIsStoredOnlyIfNoEventHasIt(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		reported, void, stopped := r.begin(), r.begin(), r.begin()
		reported.print(3, 10)
		r.finish(reported, false)
		time.Sleep(time.Minute)
		if writes := r.state().LastSeq; writes != 0 {
			r.Errorf("got %d writes for a run that has ended at once, want none", writes)
		}

		void.print(3, 10)
		r.finish(void, true)
		r.wantAll(void, true)

		stopped.print(3, 10)
		now, cancel := context.WithCancel(r.Context())
		cancel()
		r.must(r.executor.Stop(now)) // no leader stores its report
		synctest.Wait()
		r.wantAll(stopped, true)
	})
}

func TestTheEndOfAnOutputIsFoundAgainFromItsPlace(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		for _, width := range []int{5000, 20_000} { // the second line is stored before the attempt ends
			p := r.begin()
			p.print(1, width)
			synctest.Wait()
			r.finish(p, false)

			var at query.OutputPlace
			for range 2 {
				var end bool
				if at, end = r.read(p, at, 1); at.Line != 1 || !end {
					r.Errorf("with %d bytes, got %d lines and the end %t, want the line and the end", width, at.Line, end)
				}
			}
		}
	})
}

func TestAStoppedExecutorLeavesNoLinesInCheckpoints(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		p := r.begin()
		p.print(3, 10)
		time.Sleep(time.Second)
		r.finish(p, false)
		r.must(r.executor.Stop(r.Context()))
		synctest.Wait()

		if left, err := r.stream.readCheckpoints(r.Context(), p.Printed); len(left) > 0 || err != nil {
			r.Errorf("got %+v, want nothing: %v", left, err)
		}
	})
}

// The checkpoint comes seconds later, so the executor's answer wakes the follower.
func TestAFollowerIsWokenByEachChange(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		p := r.begin()
		more, stop := r.stream.Watch(p.Run)
		defer stop()
		<-more // the consumer has started

		for _, change := range []func(){func() { p.print(1, 5) }, func() { p.showBar("20 %") }, func() { p.showBar("40 %") }, func() { p.print(1, 5) }} {
			select {
			case <-more:
			default:
			}
			_, _, err := r.stream.ReadLive(r.Context(), p.Printed)
			r.must(err)

			time.Sleep(450 * time.Millisecond)
			if len(more) > 0 {
				r.Fatal("the follower was woken without a change")
			}
			change()
			time.Sleep(250 * time.Millisecond)
			if len(more) == 0 {
				r.Fatal("the follower was not woken")
			}
		}
	})
}

func TestASilentExecutorDelaysOnlyOneRead(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		p := r.begin()
		p.print(3, 10)
		time.Sleep(time.Second)
		r.executorNC.Close()
		_, err := r.js.Conn().SubscribeSync("belfry.run.>") // it gets the requests, like a frozen executor
		r.must(err)

		begun := time.Now()
		for range 10 {
			r.wantAll(p, false)
		}
		if waited := time.Since(begun); waited != answerTimeout {
			r.Errorf("ten reads have waited %s, want %s", waited, answerTimeout)
		}
	})
}

func TestEndedOutputsWaitForTheStreamWithinLimits(t *testing.T) {
	inRig(t, 1<<30, func(r *rig) {
		r.refuseWrites(true)
		var runs []*printing
		for range 70 {
			p := r.begin()
			p.print(100, 10_000)
			r.finish(p, false)
			runs = append(runs, p)
		}
		holds := func(p *printing) bool {
			held, _ := r.stream.executors.ask(r.Context(), p.Printed, wire.OutputRequest{})
			return held.Version > 0
		}

		if !holds(runs[0]) || holds(runs[69]) {
			r.Errorf("the executor holds the first MB: %t, and the 70th: %t; want only the first", holds(runs[0]), holds(runs[69]))
		}
		time.Sleep(61 * time.Second)
		if holds(runs[0]) {
			r.Error("the executor still holds the first output after a minute")
		}
	})
}
