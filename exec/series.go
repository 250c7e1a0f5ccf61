package exec

import (
	"context"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// heldBytesMax is after how many bytes the reports of a series are sent although it goes on.
const heldBytesMax = 64 << 10

// series is the attempts that a slot executes in one call of Runtime.Run. It implements Series. Mostly it has only one.
type series struct {
	slots *slots
	life  context.Context //nolint:containedctx // that of the slot, from which Next derives those of the attempts

	// Only the slot's goroutine uses these.
	present *attempt
	run     *wire.Run
	ctx     context.Context //nolint:containedctx // Next replaces it with the attempt
	cancel  context.CancelCauseFunc
	out     *output
	ended   int // how many attempts came before the present one

	mu        sync.Mutex // Release may come from a timer
	reserved  []*attempt
	holding   bool     // from Reserve to Release
	held      []report // they wait for more, to share a message
	heldBytes int
}

// begin makes an attempt the present one, and returns its callbacks.
func (s *series) begin(ctx context.Context, a *attempt) Callbacks {
	s.present, s.run, s.ctx, s.cancel, s.out = a, a.run, ctx, a.cancel, s.slots.outputs.outputOf(a.run)
	questions := s.slots.questions
	return Callbacks{
		Log: observed(s.out.add, s.slots.observer, a.run), Unfinished: s.out.begin, Schedule: questions.ofRun(s.run), Step: questions.stepsOf(s.run),
		File: questions.filesOf(s.run), Calls: questions.callsOf(s.run), Progress: a.progress.set, Stopping: s.slots.stopping, GraceOver: s.slots.graceOver, Series: s,
	}
}

// report completes the outcome of the present attempt, and returns its report.
func (s *series) report(o wire.Outcome) report {
	defer s.cancel(nil)
	s.slots.work.snooze(s.present, o.Snooze)
	if o.Preparing {
		o = s.slots.work.preparing.prepare(&s.run.RunSpec, o)
	} else if o.Kind == wire.HandedBack {
		s.out.keepInStream() // its event has no output
	}
	o.Logs, o.LogsTruncated = s.out.close()
	o.Progress = s.present.progress.last.Load()
	if s.slots.stoppedWithExecutor(s.ctx, &o) {
		o.Kind = wire.Lost
		o.Error = &wire.Error{Type: wire.ErrorExecutorStopped, Message: errStopping.Error()}
	}

	if s.slots.observer != nil && !o.Unstarted() {
		s.slots.observer.Ended(&s.run.RunSpec, o)
	}

	r := s.slots.reporter.report(s.run, o)
	r.output = s.out.held
	return r
}

// Reserve implements Series.
func (s *series) Reserve(most int) (specs []*wire.RunSpec) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reserved = s.slots.work.reserve(&s.run.RunSpec, most)
	s.holding = len(s.reserved) > 0
	for _, a := range s.reserved {
		specs = append(specs, &a.run.RunSpec)
	}
	return specs
}

// Next implements Series.
func (s *series) Next(o wire.Outcome) (context.Context, Callbacks) {
	r := s.report(o)
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.reserved[0]
	s.reserved = s.reserved[1:]
	ctx, counts := s.slots.work.finishAndBegin(s.life, s.present, r, next)
	if counts {
		s.held, s.heldBytes = append(s.held, r), s.heldBytes+len(r.data)
	}
	if !s.holding || s.heldBytes > heldBytesMax {
		s.sendHeld()
	}
	s.ended++
	return ctx, s.begin(ctx, next)
}

// Release implements Series.
func (s *series) Release(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := len(s.reserved) - n
	s.slots.conn.sendReports(s.slots.work.unreserve(s.reserved[kept:], time.Now())...)
	s.reserved, s.holding = s.reserved[:kept], false
	s.sendHeld()
}

// end reports the last attempt. began is when the first one got the slot.
func (s *series) end(o wire.Outcome, began time.Time) {
	r, now := s.report(o), time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.slots.work.finish(s.present, r, now.Sub(began)/time.Duration(s.ended+1), now) {
		s.held = append(s.held, r)
	}
	s.sendHeld()
}

// sendHeld sends the reports that wait. The caller holds the lock.
func (s *series) sendHeld() {
	if len(s.held) > 1 {
		s.held = append(s.held[:0], batchOf(s.held))
	}
	s.slots.conn.sendReports(s.held...)
	s.held, s.heldBytes = nil, 0
}
