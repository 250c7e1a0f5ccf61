package exec

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

// slots execute runs.
type slots struct {
	runtime   Runtime
	conn      *connection
	outputs   *heldOutputs
	work      *workload
	questions *questions
	reporter  reporter
	observer  Observer // may be nil
	life      *lifecycle.Life
	idle      atomic.Int32 // goroutines of serve without a run

	stopping       chan struct{}   // closed when the executor begins to stop
	graceOver      chan struct{}   // see Callbacks.GraceOver
	stoppingAround <-chan struct{} // see Config.Stopping
}

// add starts a goroutine that serves.
func (s *slots) add() {
	s.idle.Add(1)
	s.life.Go(s.serve)
}

// serve executes one run after the other. The last idle goroutine starts another, since the workload may add a slot at any time.
func (s *slots) serve(ctx context.Context) {
	for {
		a, runCtx := s.work.next(ctx)
		if a == nil {
			return
		}

		if a.async { // its goroutine ends with it, or thousands would stay idle
			s.life.Go(func(context.Context) { s.runAsync(runCtx, a) })
			continue
		}

		idle := s.idle.Add(-1)
		if idle == 0 {
			s.add()
		}

		began, series := time.Now(), &series{slots: s, life: ctx}
		series.end(s.runtime.Run(runCtx, &a.run.RunSpec, series.begin(runCtx, a)), began)
		s.idle.Add(1)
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
