package exec

import (
	"context"
	"errors"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// slots execute runs.
type slots struct {
	runtime   Runtime
	conn      *connection
	work      *workload
	questions *questions
	reporter  reporter

	stopping       chan struct{}   // closed when the executor begins to stop
	stoppingAround <-chan struct{} // see Config.Stopping
}

// serve is one slot: it executes one run after the other.
func (s *slots) serve(ctx context.Context) {
	for {
		a, runCtx := s.work.next(ctx)
		if a == nil {
			return
		}
		s.execute(runCtx, a)
	}
}

// execute runs an attempt and reports how it ended.
func (s *slots) execute(ctx context.Context, a *attempt) {
	r, cancel := a.run, a.cancel
	defer cancel(nil)
	out := s.conn.outputOf(r)
	outcome := s.runtime.Run(ctx, &r.RunSpec, Callbacks{
		Log: out.add, Unfinished: out.begin, Schedule: s.questions.ofRun(r), Step: s.questions.stepsOf(r), Stopping: s.stopping,
	})
	if outcome.Kind == wire.HandedBack {
		out.keepInStream() // its event has no output
	}
	outcome.Logs, outcome.LogsTruncated = out.close()
	if s.stoppedWithExecutor(ctx, &outcome) {
		outcome.Kind = wire.Lost
		outcome.Error = &wire.Error{Type: "ExecutorStopped", Message: errStopping.Error()}
	}
	report := s.reporter.report(r, outcome)
	if s.work.finish(a, report, time.Now()) {
		s.conn.sendReports(report)
	}
}

// stoppedWithExecutor says whether a run ended only because the executor is being stopped. The run
// then counts as lost, not as canceled or failed.
func (s *slots) stoppedWithExecutor(ctx context.Context, o *wire.Outcome) bool {
	canceled := errors.Is(context.Cause(ctx), errCanceled)
	return o.Kind == wire.Canceled && !canceled ||
		o.Kind == wire.Failed && o.Signaled && s.stopsSoon()
}

// signaledMax is how long stopsSoon waits. A service manager signals all processes of a service at
// once, but not all of them react at once.
const signaledMax = 5 * time.Second

// stopsSoon waits up to signaledMax for the stop of the executor or the program around it, and says whether it began.
func (s *slots) stopsSoon() bool {
	timeout := time.NewTimer(signaledMax)
	defer timeout.Stop()
	select {
	case <-s.stopping:
		return true
	case <-s.stoppingAround:
		return true
	case <-timeout.C:
		return false
	}
}
