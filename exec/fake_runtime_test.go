package exec_test

import (
	"context"
	"encoding/json/jsontext"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// fakeRuntime is an exec.Runtime whose runs end when a test completes them.
type fakeRuntime struct {
	mu            sync.Mutex
	calls         []*call
	onRun         func(spec *wire.RunSpec, callbacks exec.Callbacks) wire.Outcome // if set, returns the outcome of each run
	onCheck       func(ctx context.Context, code string) (*wire.CodeError, error)
	ignoresCancel bool // runs go on when they are canceled
	discardsCalls bool // keeps no calls, for benchmarks
	packages      fakePackages
}

// call is one call of fakeRuntime.Run.
type call struct {
	spec      wire.RunSpec
	callbacks exec.Callbacks
	done      chan wire.Outcome
}

func (r *fakeRuntime) Version() string { return "3.99" }

func (r *fakeRuntime) Check(ctx context.Context, c wire.Check) (wire.Checked, error) {
	codeError, err := r.onCheck(ctx, c.Code)
	return wire.Checked{Error: codeError}, err
}

func (r *fakeRuntime) Run(ctx context.Context, spec *wire.RunSpec, callbacks exec.Callbacks) wire.Outcome {
	r.mu.Lock()
	onRun, ignoresCancel := r.onRun, r.ignoresCancel
	if r.discardsCalls {
		r.mu.Unlock()
		return onRun(spec, callbacks)
	}
	c := &call{spec: *spec, callbacks: callbacks, done: make(chan wire.Outcome, 1)}
	r.calls = append(r.calls, c)
	r.mu.Unlock()
	if onRun != nil {
		return onRun(spec, callbacks)
	}
	canceled := ctx.Done()
	if ignoresCancel {
		canceled = nil
	}
	select {
	case ended := <-c.done:
		return ended
	case <-canceled:
		return wire.Outcome{Kind: wire.Canceled}
	}
}

// ignoreCancel says whether the calls from now on go on when their context ends.
func (r *fakeRuntime) ignoreCancel(ignores bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ignoresCancel = ignores
}

// started returns the ids of the runs that have started, in order.
func (r *fakeRuntime) started() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []string
	for _, c := range r.calls {
		out = append(out, c.spec.Run)
	}
	return out
}

func (r *fakeRuntime) call(id string) *call {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.calls {
		if c.spec.Run == id {
			return c
		}
	}
	return nil
}

// complete lets a running attempt end with success.
func (h *harness) complete(id string) {
	h.t.Helper()
	c := h.runtime.call(id)
	if c == nil {
		h.t.Fatalf("run %s has not started", id)
	}
	c.done <- success()
	h.settle()
}

func success() wire.Outcome {
	now := time.Now()
	return wire.Outcome{Kind: wire.Completed, Started: now, Finished: now, Result: jsontext.Value(`{"ok":true}`)}
}
