package scheduler_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

const (
	timeout = 5 * time.Minute          // the default timeout of a function
	grace   = 30 * wire.HeartbeatEvery // how long after the timeout the scheduler waits for the executor
)

// startHungExecutor starts an executor that sends heartbeats but never ends a run.
func (h *harness) startHungExecutor(name string, slots int) *executor {
	return h.startExecutor(name, "i1", slots, succeed(1000*time.Hour), func(e *executor) { e.hung = true })
}

// A run on a hung executor fails when its timeout and the grace period are over. A jump of the clock or a restart
// does not change that, nor does a late result.
func TestARunOnAHungExecutorTimesOut(t *testing.T) {
	setting.Long(t)
	for name, disturb := range map[string]func(*harness){
		"nothing else happens": func(*harness) {},
		"the clock jumps":      func(h *harness) { h.clockOffset.Store(int64(24 * time.Hour)) },
		"the node restarts":    func(h *harness) { h.Stop(); h.boot() },
		"the function gets a shorter timeout and the node restarts": func(h *harness) {
			h.updateFunction("hello", api.FunctionInput{Timeout: new("1s")})
			h.Stop()
			h.boot()
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				h.boot()
				defer func() { h.Stop() }()
				e := h.startHungExecutor("local", 1)
				defer e.kill()
				h.createFunction("hello", "code")
				const id = "0000000000000001"
				h.do(h.newItem(id, "hello", 0))
				begun := time.Now()
				time.Sleep(2 * time.Minute)
				disturb(h)
				time.Sleep(time.Until(begun.Add(timeout + grace - 2*time.Second)))
				if got := h.status(id); got != projection.Processing {
					t.Fatalf("2 s before the deadline, the item is %v, want Processing", got)
				}
				time.Sleep(5 * time.Second)
				if got := h.status(id); got != projection.Failed {
					t.Fatalf("3 s after the deadline, the item is %v, want Failed", got)
				}
				run := h.runOf(id)
				if run.Error.Type != "Timeout" || !strings.Contains(run.Error.Message, "executor local") || run.FunctionVersion != 1 {
					t.Errorf("the run failed with %+v and function version %d, want a Timeout that names the executor, and version 1", run.Error, run.FunctionVersion)
				}
				e.report(wire.Outcome{
					Kind: wire.Completed, Stream: streamID, Incarnation: "i1", Run: "run_" + id, Attempt: 1,
					Partition: eventlog.PartitionOf(eventlog.EntityItem, "sci_"+id), Result: []byte("1"),
				})
				time.Sleep(time.Second)
				if v := h.judge(); h.status(id) != projection.Failed || len(v.Violations) > 0 {
					t.Errorf("after a late result, the item is %v, want Failed", h.status(id))
				}
			})
		})
	}
}

// A hung executor gets no more runs than it has slots, and is asked repeatedly to cancel them.
func TestAHungExecutorGetsNoMoreRuns(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.boot()
		defer func() { h.Stop() }()
		e := h.startHungExecutor("local", 2)
		defer e.kill()
		h.createFunction("hello", "code")
		h.createItems(8, "hello")
		received := func() int { return len(e.runs()) }
		time.Sleep(4 * (timeout + grace))
		if n := received(); n != 2 {
			t.Errorf("the executor got %d runs, want 2: one for each slot", n)
		}
		h.Stop()
		h.boot()
		time.Sleep(time.Minute)
		if n := received(); n != 2 {
			t.Errorf("after a restart of the node, the executor has got %d runs, want 2", n)
		}
		e.mu.Lock()
		e.hung, e.run = false, succeed(time.Millisecond) // it recovers, and cancels runs when asked
		cancels := len(e.canceled)
		e.mu.Unlock()
		time.Sleep(2 * time.Minute)
		v := h.judge()
		if v.AllEnded(); len(v.Violations) > 0 || cancels < 2 {
			t.Errorf("the executor got %d cancel messages, want at least 2; violations: %v", cancels, v.Violations)
		}
	})
}

// A result that arrives after the deadline counts if the node was down or paused meanwhile.
func TestALateResultCountsIfTheNodeWasAway(t *testing.T) {
	const away = 2 * timeout
	for name, goAway := range map[string]func(*harness){
		"the node was down": func(h *harness) {
			h.Stop()
			time.Sleep(away)
			h.boot()
		},
		"the node was paused": func(h *harness) {
			_, err := h.Do(h.t.Context(), scheduler.Request{Commands: []command.Command{h.newItem("0000000000000009", "hello", 100*time.Hour)}, View: func(*projection.State) { time.Sleep(away) }})
			if err != nil {
				h.t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				h.boot()
				defer func() { h.Stop() }()
				e := h.startExecutor("local", "i1", 1, succeed(time.Minute))
				defer e.kill()
				h.createFunction("hello", "code")
				const id = "0000000000000001"
				h.do(h.newItem(id, "hello", 0))
				time.Sleep(10 * time.Second)
				e.mu.Lock()
				e.reportsLostUntil = time.Now().Add(away + grace - 5*time.Second)
				e.mu.Unlock()
				goAway(h)
				time.Sleep(grace + 10*time.Second)
				if got := h.status(id); got != projection.Completed {
					t.Errorf("the item is %v, want Completed", got)
				}
				h.judge()
			})
		})
	}
}

// A run on a hung executor can be canceled before its timeout.
func TestARunOnAHungExecutorCanBeCanceled(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startHungExecutor("local", 1)
		defer e.kill()
		h.createFunction("hello", "code")
		const id = "0000000000000001"
		h.do(h.newItem(id, "hello", 0))
		time.Sleep(time.Minute)
		begun := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		if _, err := h.CancelRun(ctx, nil, h.by("admin"), "run_"+id, "it hangs"); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(begun); h.status(id) != projection.Canceled || took > grace+2*time.Second {
			t.Errorf("after %v the item is %v, want Canceled within %v", took, h.status(id), grace+2*time.Second)
		}
		h.judge()
	})
}

// If an executor sends heartbeats but never receives its runs, another executor gets them.
func TestUnreceivedRunsGoToAnotherExecutor(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		bad := h.startExecutor("bad", "i1", 4, nil)
		defer bad.kill()
		bad.drop = func(wire.Run) bool { return true }
		h.createFunction("hello", "code")
		h.createItems(4, "hello")
		time.Sleep(2 * time.Second)
		good := h.startExecutor("good", "i2", 4, succeed(time.Millisecond))
		defer good.kill()
		time.Sleep(time.Minute)
		v := h.judge()
		if v.AllEnded(); len(v.Violations) > 0 {
			t.Error(v.Violations)
		}
	})
}

// Code may use its kill_after after a timeout or a cancel. The value at the claim counts, also for a new leader.
func TestKillAfterExtendsTheWaitForAnExecutor(t *testing.T) {
	const id, killAfter = "0000000000000001", time.Minute

	for name, c := range map[string]struct {
		disturb func(*harness)
		stopped time.Duration // when the executor should have told the code to end
		want    projection.Status
	}{
		"a timeout": {func(*harness) {}, 10 * time.Second, projection.Failed},
		"a cancel": {func(h *harness) {
			ctx, stop := context.WithTimeout(h.t.Context(), time.Second)
			defer stop()
			if _, err := h.CancelRun(ctx, nil, h.by("admin"), "run_"+id, ""); !api.Is(err, api.Timeout) {
				h.t.Errorf("got %v, want the timeout of a cancel that goes on", err)
			}
		}, time.Second, projection.Canceled},
		"a timeout after a change and a restart": {func(h *harness) {
			h.updateFunction("hello", api.FunctionInput{KillAfter: new("0s")})
			h.Stop()
			h.boot()
		}, 10 * time.Second, projection.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				h.boot()
				defer func() { h.Stop() }()
				e := h.startHungExecutor("local", 1)
				defer e.kill()

				h.createFunction("hello", "code")
				h.updateFunction("hello", api.FunctionInput{Timeout: new("10s"), KillAfter: new("1m"), KeepWorker: new(true)})
				h.do(h.newItem(id, "hello", 0))
				deadline := time.Now().Add(c.stopped + killAfter + grace)
				time.Sleep(time.Second)
				c.disturb(h)

				time.Sleep(time.Until(deadline) - 2*time.Second)
				if got := h.status(id); got != projection.Processing {
					t.Fatalf("2 s before the deadline, the item is %v, want Processing", got)
				}
				if sent := e.runs()["run_"+id][0]; !sent.KeepWorker || sent.KillAfterMS != killAfter.Milliseconds() {
					t.Errorf("the executor got %+v, want keep_worker and kill_after", sent)
				}

				time.Sleep(5 * time.Second)
				if got := h.status(id); got != c.want {
					t.Errorf("3 s after the deadline, the item is %v, want %v", got, c.want)
				}
			})
		})
	}
}

func TestATaskTimesOutOnlyIfItsItemHasATimeout(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		h.createTasks("slow")
		e := h.startExecutor("app", "i1", 2, succeed(1000*time.Hour), func(e *executor) {
			e.hung = true
			e.load("shop", "default", "slow")
		})
		defer e.kill()

		h.do(h.newItem("endless", "slow", 0), h.newItem("limited", "slow", 0, func(in *api.ItemInput) { in.Timeout = new("10s") }))
		time.Sleep(2 * grace)
		h.restart(time.Second)
		time.Sleep(timeout + 2*grace)

		if h.status("endless") != projection.Processing || h.status("limited") != projection.Failed {
			t.Errorf("got %v and %v, want Processing and Failed", h.status("endless"), h.status("limited"))
		}
		if sent := e.runs(); sent["run_endless"][0].TimeoutMS != 0 || sent["run_limited"][0].TimeoutMS != 10_000 {
			t.Errorf("the executor got %+v, want no timeout and 10s", sent)
		}
	})
}

// An executor lets the other runs of a shared worker finish, before it kills the worker for a stuck thread.
func TestTheDrainOfASharedWorkerExtendsTheWaitForAnExecutor(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		h.createAsync(9, "slow")
		e := h.startExecutor("local", "i1", 2, succeed(time.Hour), withAsync(1, wire.AutoSlots{}), func(e *executor) { e.hung = true })
		defer e.kill()

		h.updateFunction("slow", api.FunctionInput{Timeout: new("3s")})
		h.do(h.newItem("stuck", "slow", 0))
		time.Sleep(40 * time.Second)
		if got := h.status("stuck"); got != projection.Processing {
			t.Fatalf("just after the drain, the item is %v, want Processing", got)
		}

		time.Sleep(grace)
		if got := h.status("stuck"); got != projection.Failed {
			t.Errorf("after the grace period, the item is %v, want Failed", got)
		}
	})
}
