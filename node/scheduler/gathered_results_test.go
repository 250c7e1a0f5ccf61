package scheduler_test

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// Results that come shortly after each other are stored together, unless a caller waits for one of them.
func TestResultsAreStoredTogether(t *testing.T) {
	const runs, apart = 4, 400 * time.Microsecond
	for name, test := range map[string]struct {
		// wait is called when the first result has come, and must return at once.
		wait    func(h *harness)
		commits int // that hold results
	}{
		"no caller waits":        {func(*harness) {}, 1},
		"a caller reads an item": {func(h *harness) { h.status("0000000000000000") }, 2},
	} {
		t.Run(name, func(t *testing.T) {
			withRareCheckpoints(t, func(t *testing.T, h *harness) {
				var started atomic.Int64
				e := h.startExecutor("local", "i1", runs, func(wire.Run) (wire.Outcome, time.Duration) {
					return wire.Outcome{Kind: wire.Completed}, time.Second + time.Duration(started.Add(1))*apart
				})
				defer e.kill()
				h.createFunction("f", "code")
				for n := range runs {
					h.do(h.newItem(fmt.Sprintf("%016d", n), "f", time.Second))
				}
				time.Sleep(2*time.Second + apart + apart/2)
				begun := time.Now()
				test.wait(h)
				if took := time.Since(begun); took > 0 {
					t.Errorf("a caller has waited for %s", took)
				}
				time.Sleep(time.Second)
				commits := 0
				for _, c := range h.commits() {
					if bytes.Contains(c.Body, []byte("belfry.item.completed")) {
						commits++
					}
				}
				if commits != test.commits {
					t.Errorf("the results are in %d commits, want %d", commits, test.commits)
				}
				h.judge()
			})
		})
	}
}

// A caller that waits for the end of a run gets the result at once.
func TestAWaitedResultIsStoredAtOnce(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("other", "i1", 1, succeed(time.Second))
		defer e.kill()
		h.createFunction("f", "code")
		due := time.Now().Add(time.Second)
		h.do(h.newItem("0000000000000001", "f", time.Second))
		h.WaitRun(t.Context(), "run_0000000000000001")
		if late := time.Since(due) - time.Second; late > 0 {
			t.Errorf("the caller gets the result %s after the end of the run", late)
		}
	})
}

// A crash of the node must not lose the results of its own executors, which die with it.
func TestOnlyTheResultOfAnotherProcessWaitsForTheNextClaim(t *testing.T) {
	for name, want := range map[string]time.Duration{"local": 5 * time.Millisecond, "other": 100 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			withRareCheckpoints(t, func(t *testing.T, h *harness) {
				defer h.startExecutor(name, "i1", 1, succeed(time.Second)).kill()
				h.createFunction("f", "code")
				h.do(h.newItem("0000000000000001", "f", time.Second))

				time.Sleep(2*time.Second + want - time.Microsecond)
				before := h.LastSeq()

				time.Sleep(2 * time.Microsecond)
				if stored := h.LastSeq() - before; stored != 1 {
					t.Errorf("%d commits were stored %s after the end of the run, want its result", stored, want)
				}
				h.judge()
			})
		})
	}
}
