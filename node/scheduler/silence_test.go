package scheduler_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// freeze ends the heartbeats of an executor. It keeps its subscriptions, as a stopped process does.
func (e *executor) freeze() (resume func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.silent = true

	return func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.silent = false
	}
}

// startLongRun starts the item a0000 on an executor, where it takes ten minutes. The loss of that executor fails it.
func (h *harness) startLongRun() *executor {
	h.t.Helper()
	e := h.serveTwo(func(e *executor) { e.run = succeed(10 * time.Minute) })
	h.updateFunction("f", api.FunctionInput{Timeout: new("1h")})
	h.burst("f", "a", 1)
	synctest.Wait()
	return e
}

// wantLossAfter checks that the item a0000 runs for about that much longer, and then fails.
func (h *harness) wantLossAfter(wait time.Duration) {
	h.t.Helper()
	time.Sleep(wait - 1500*time.Millisecond)
	h.wantFirstOfBurst("a", projection.Processing)

	time.Sleep(3 * time.Second)
	h.wantFirstOfBurst("a", projection.Failed)
	h.judge()
}

func TestAPausedExecutorKeepsItsRunsAndGetsNoNewOnes(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		large := h.startLongRun()
		resume := large.freeze()
		time.Sleep(30 * time.Second)

		h.burst("f", "b", 1)
		time.Sleep(time.Second)
		h.wantFirstOfBurst("b", projection.Completed)
		if notes := h.Status(t.Context()).Silent; len(notes) != 1 || !strings.Contains(notes["large"], "executor large has been silent for 31s") {
			t.Errorf("the status says %q, want a note about the silence", notes)
		}

		if open, _, err := h.OpenAttempts(t.Context()); err != nil || open != 0 {
			t.Errorf("a stop would wait for %d attempts, %v; want none", open, err)
		}

		time.Sleep(25 * time.Second)
		resume()
		time.Sleep(10 * time.Minute)
		h.wantFirstOfBurst("a", projection.Completed)
		h.wantClaimed("a", 1)
		if notes := h.Status(t.Context()).Silent; len(notes) > 0 {
			t.Errorf("the status still says %q", notes)
		}
		h.judge()
	})
}

func TestTheOnlyExecutorGetsNoRunsWhileItIsLate(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		resume := h.serve(4, succeed(time.Millisecond), "f").freeze()
		time.Sleep(2500 * time.Millisecond)

		h.burst("f", "a", 1)
		time.Sleep(time.Second)
		h.wantClaimed("a", 0)

		resume()
		time.Sleep(time.Second)
		h.wantFirstOfBurst("a", projection.Completed)
	})
}

func TestWhenTheRunsOfAnExecutorAreLost(t *testing.T) {
	for name, c := range map[string]struct {
		fault func(*harness, *executor)
		after time.Duration
	}{
		"five seconds after its crash":     {func(_ *harness, e *executor) { e.kill() }, 5 * time.Second},
		"a minute after its silence began": {func(_ *harness, e *executor) { e.freeze() }, time.Minute},
		"five seconds after a crash during its silence": {func(_ *harness, e *executor) {
			e.freeze()
			time.Sleep(20 * time.Second)
			e.kill()
		}, 6 * time.Second},
		"a minute after a frozen node has taken its connection": {func(h *harness, e *executor) {
			h.hidesExecutors.Store(true)
			e.kill()
		}, time.Minute},
		"five seconds after that node has returned without it": {func(h *harness, e *executor) {
			h.hidesExecutors.Store(true)
			e.kill()
			time.Sleep(20 * time.Second)
			h.hidesExecutors.Store(false)
		}, 6 * time.Second},
		"a minute after the restart of the node": {func(h *harness, e *executor) {
			e.freeze()
			h.restart(0)
			h.t.Cleanup(h.Stop)
		}, time.Minute},
		"later by the time in which the node was isolated": {func(h *harness, e *executor) {
			e.freeze()
			time.Sleep(30 * time.Second)
			h.isolated.Store(true)
			time.Sleep(5 * time.Minute)
			h.isolated.Store(false)
		}, 30 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(_ *testing.T, h *harness) {
				c.fault(h, h.startLongRun())
				h.wantLossAfter(c.after)
			})
		})
	}
}

func TestAFailoverDoesNotBeginASilenceAgain(t *testing.T) {
	for name, c := range map[string]struct {
		fault func(*executor)
		after time.Duration
	}{
		"of a crashed executor": {(*executor).kill, 5 * time.Second},
		"of a paused executor":  {func(e *executor) { e.freeze() }, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				first, second := h.join("n1", memlog.Faults{}), h.join("n2", memlog.Faults{})
				defer second.Stop()
				h.Scheduler = first
				end := h.lead(first)

				c.fault(h.startLongRun())
				time.Sleep(3 * time.Second)
				end()
				first.Stop()

				h.Scheduler = second
				defer h.lead(second)()
				h.wantLossAfter(c.after - 3*time.Second)
			})
		})
	}
}

func TestAPauseIsNoTimeout(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		large := h.serveTwo(func(e *executor) { e.reportsLostUntil = time.Now().Add(58 * time.Second) })
		h.updateFunction("f", api.FunctionInput{Timeout: new("5s")})
		h.burst("f", "a", 1)
		synctest.Wait()

		resume := large.freeze()
		time.Sleep(50 * time.Second)
		resume()
		time.Sleep(10 * time.Second)

		h.wantFirstOfBurst("a", projection.Completed)
		h.judge()
	})
}

func TestACancelDoesNotWaitForTheExecutorTimeout(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		large := h.startLongRun()
		large.freeze()
		large.mu.Lock()
		large.hung = true
		large.mu.Unlock()
		time.Sleep(10 * time.Second)

		h.cancel("run_a0000")
		time.Sleep(time.Second)

		h.wantFirstOfBurst("a", projection.Canceled)
		if got := h.job("sci_a0000").Live.Run.Ended.Stopped; got != eventlog.StopUnconfirmed {
			h.t.Errorf("the run was stopped as %q, want %q", got, eventlog.StopUnconfirmed)
		}
		h.judge()
	})
}
