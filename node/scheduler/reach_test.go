package scheduler_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// Track does what broker.Messenger.Track does.
func (b *localBus) Track(undelivered func(uint64)) (func(string, []byte, uint64) error, func(), error) {
	publish := func(subject string, body []byte, id uint64) error {
		if !b.hasSubscriber(subject) {
			go undelivered(id)
			return nil
		}
		return b.Publish(subject, body)
	}
	return publish, func() {}, nil
}

func (b *localBus) hasSubscriber(subject string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	for pattern, subs := range b.handlers {
		if len(subs) > 0 && matches(pattern, subject) {
			return true
		}
	}
	return false
}

// unsubscribeRuns ends the first subscription of an executor. Its heartbeats continue.
func (e *executor) unsubscribeRuns() {
	e.stops[0]()
	e.stops = e.stops[1:]
}

// serveTwo starts two executors, and returns the one that the leader prefers. A loss fails the runs of the function f.
func (h *harness) serveTwo(changes ...func(*executor)) *executor {
	h.t.Helper()
	large := h.startExecutor("large", "i1", 8, succeed(3*time.Second), changes...)
	h.t.Cleanup(large.kill)

	h.serve(4, succeed(time.Millisecond), "f")
	h.updateFunction("f", api.FunctionInput{OnExecutorLoss: new("fail")})
	time.Sleep(100 * time.Millisecond) // so that no test acts at the moment of a heartbeat
	return large
}

func (h *harness) wantFirstOfBurst(shop string, want projection.Status) {
	h.t.Helper()
	if got := h.status(shop + "0000"); got != want {
		h.t.Errorf("the first item of %s is %v, want %v", shop, got, want)
	}
}

func TestNewRunsAvoidADeadExecutor(t *testing.T) {
	for name, afterDeath := range map[string]func(*harness){
		"at once, if its subject has no subscriber": func(*harness) {},
		"at once, if a new process has its name": func(h *harness) {
			h.t.Cleanup(h.startExecutor("large", "i2", 8, nil, func(e *executor) { e.drop = func(wire.Run) bool { return true } }).kill)
			synctest.Wait()
		},
		"after two seconds, if a wildcard matches its subject": func(h *harness) {
			stop, _ := h.bus.Subscribe("belfry.run.*.*", func(string, []byte) {})
			h.t.Cleanup(stop)
			time.Sleep(2 * time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				h.serveTwo().kill()
				afterDeath(h)

				h.burst("f", "a", 20)
				time.Sleep(200 * time.Millisecond)
				h.wantFirstOfBurst("a", projection.Completed)

				h.burst("f", "b", 1)
				time.Sleep(200 * time.Millisecond)
				h.wantFirstOfBurst("b", projection.Completed)
				h.wantClaimed("b", 1)
				h.judge()
			})
		})
	}
}

func TestAnExecutorThatReconnectsKeepsItsRunsAndGetsNewOnes(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		large := h.serveTwo()
		h.burst("f", "before", 1)
		synctest.Wait()

		large.unsubscribeRuns()
		h.burst("f", "during", 1)
		time.Sleep(100 * time.Millisecond)
		h.wantFirstOfBurst("during", projection.Completed)

		large.subscribe(wire.DefaultPrefix.RunSubject("default", "large"), large.receive)
		time.Sleep(3 * time.Second)
		h.wantFirstOfBurst("before", projection.Completed)
		h.wantClaimed("before", 1)

		h.burst("f", "after", 1)
		synctest.Wait()
		if len(large.runs()["run_after0000"]) != 1 {
			t.Error("the executor gets no new run")
		}
		h.judge()
	})
}

func TestAnUndeliveredCopyDoesNotUndoAClaim(t *testing.T) {
	for name, beforeCopy := range map[string]func(*harness){
		"of this leader":     func(*harness) {},
		"of a former leader": func(h *harness) { h.restart(0) },
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				large := h.serveTwo(func(e *executor) { e.drop = func(wire.Run) bool { return true } })
				h.burst("f", "a", 1)
				synctest.Wait()

				large.unsubscribeRuns()
				beforeCopy(h)
				defer h.Stop()
				time.Sleep(5 * time.Second)

				large.kill()
				time.Sleep(7 * time.Second)
				h.wantFirstOfBurst("a", projection.Failed)
				h.wantClaimed("a", 1)
			})
		})
	}
}

func TestUndeliveredRunsBackOffAndUseNoAttempt(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.serve(4, succeed(time.Millisecond), "f")
		e.unsubscribeRuns()
		h.burst("f", "a", 1)
		time.Sleep(time.Minute)

		e.subscribe(wire.DefaultPrefix.RunSubject("default", "local"), e.receive)
		time.Sleep(time.Minute)

		got := e.runs()["run_a0000"]
		if len(got) != 1 || got[0].Code == "" || got[0].Attempt-got[0].UnstartedClaims != 1 || got[0].UnstartedClaims > 12 {
			t.Errorf("got %+v, want a first attempt with its code, after at most 12 undone claims", got)
		}
		h.judge()
	})
}

func TestAClaimThatWasNeverSentIsNoLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slow atomic.Bool
		h := newHarness(t, memlog.Faults{BeforeAppend: func(string, string) (none memlog.Fault) {
			if slow.Swap(false) {
				time.Sleep(4 * time.Second)
			}
			return none
		}})
		h.saveRows = 0
		h.boot()
		defer h.Stop()

		large := h.serveTwo()
		h.do(h.newItem("a0000", "f", 100*time.Millisecond))
		slow.Store(true)
		time.Sleep(200 * time.Millisecond)

		large.kill()
		defer h.startExecutor("large", "i2", 8, succeed(time.Millisecond)).kill()
		time.Sleep(10 * time.Second)

		h.wantFirstOfBurst("a", projection.Completed)
		h.wantClaimed("a", 2)
		h.judge()
	})
}
