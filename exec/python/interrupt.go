package python

import (
	"context"
	"errors"
	"syscall"
	"time"
)

// signalEvery is how often the signal that ends a run is repeated. Python overlooks one that comes just before it blocks
// in a system call, and the worker lets one pass that an event loop would drop. The code gets only one exception.
const signalEvery = 20 * time.Millisecond

// stopping describes a run that must end.
type stopping struct {
	cause     error
	killAfter time.Duration
	// passed says that the worker has begun a later run, which a signal would hit. The answer is on the way then.
	passed    bool
	answered  <-chan struct{}
	graceOver <-chan struct{} // see exec.Callbacks
}

// interrupt stops a run. It asks the code to end with a signal, and kills it after killAfter. A run that has used its
// processor time is killed at once.
func (w *worker) interrupt(s stopping) {
	if errors.Is(s.cause, errProcessor) {
		w.proc.kill()
		return
	}

	timedOut := errors.Is(s.cause, errTimeout)
	signal := syscall.SIGUSR2
	if timedOut {
		signal = syscall.SIGUSR1
	}
	if w.askToEnd(s, signal) {
		return
	}

	if timedOut && !s.passed {
		w.proc.pipes.collectStacks()
		w.proc.signal(stacksSignal)
		within(stacksWait, s.answered)
	}
	w.proc.kill()
}

// askToEnd repeats a signal until the worker has answered or its time is over. It returns whether it has answered.
func (w *worker) askToEnd(s stopping, signal syscall.Signal) bool {
	over := time.After(s.killAfter)
	var shortened <-chan time.Time

	for {
		if !s.passed {
			w.proc.signal(signal)
		}

		select {
		case <-s.answered:
			return true
		case <-over:
			return false
		case <-shortened:
			return false
		case <-s.graceOver:
			s.graceOver = nil
			shortened = time.After(w.stopMax)
		case <-time.After(signalEvery):
		}
	}
}

// questionContext returns the context in which the leader is asked to store an item. Code that cleans up after a timeout
// or a cancel may still schedule, so its questions last until the worker is dead.
func (w *worker) questionContext(run context.Context) (context.Context, context.CancelFunc) {
	if run.Err() == nil {
		return run, func() {}
	}

	ctx, cancel := context.WithCancel(context.WithoutCancel(run))
	go func() {
		defer cancel()
		select {
		case <-w.proc.ended:
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}
