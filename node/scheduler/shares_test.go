package scheduler_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// byName lets runs take an hour if the name of their function or item begins with "long", and else 5 ms.
func byName(r wire.Run) (wire.Outcome, time.Duration) {
	if strings.HasPrefix(r.FunctionName, "long") || strings.HasPrefix(r.Run, "run_long") {
		return succeed(time.Hour)(r)
	}
	return succeed(5 * time.Millisecond)(r)
}

// serveAuto is serve for an executor with automatic slots and a base of 4.
func (h *harness) serveAuto(offer wire.AutoSlots, window int, run func(wire.Run) (wire.Outcome, time.Duration), functions ...string) {
	h.t.Helper()
	offer.Base = 4
	e := h.startExecutor("auto", "i1", window, run, func(e *executor) {
		e.changeHeartbeat = func(b *wire.Heartbeat) { b.Auto = offer }
	})
	h.t.Cleanup(e.kill)

	for _, name := range functions {
		h.createFunction(name, "code")
	}
	time.Sleep(2 * time.Second)
}

func (h *harness) wantClaimed(beginning string, want int) {
	h.t.Helper()
	if got := len(h.claims(beginning)); got != want {
		h.t.Errorf("got %d claims of %q, want %d", got, beginning, want)
	}
}

func urgent(in *api.ItemInput) { in.Priority = new(1) }

func TestAFunctionAtItsShareLetsOthersPassAlsoAfterARestart(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serveAuto(wire.AutoSlots{Common: 8}, 100, byName, "long", "quick")
		h.burst("long", "a", 6, urgent)
		h.restart(0)
		defer h.Stop()

		h.burst("quick", "b", 100)
		time.Sleep(5 * time.Second)

		h.wantClaimed("a", 4)
		h.wantClaimed("b", 100)
		if got := h.claims("b").mostAtOnce(); got != 4+20 {
			t.Errorf("the quick function had %d open attempts, want its share of 4 and a backlog of 20", got)
		}
		h.judge()
	})
}

func TestTheSlotsOfAFunctionAreFilledAndRefilledBesideFullCommonSlots(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serveAuto(wire.AutoSlots{Common: 4, Dedicated: 500}, 100, succeed(time.Second), "one", "two", "fetch")
		h.updateFunction("fetch", api.FunctionInput{Slots: new(200)})
		h.burst("one", "a", 20)
		h.burst("two", "aa", 20)

		h.burst("fetch", "b", 450)
		time.Sleep(100 * time.Millisecond)
		h.wantClaimed("b", 200)

		time.Sleep(time.Second)
		h.wantClaimed("b", 400)
		h.wantClaimed("a", 8)
	})
}

func TestChangedSlotsCountForRunsThatWait(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serveAuto(wire.AutoSlots{Common: 4, Dedicated: 12}, 4, byName, "long")
		h.updateFunction("long", api.FunctionInput{Slots: new(1)})
		h.burst("long", "a", 20)
		h.wantClaimed("a", 1)

		for _, step := range []struct{ slots, want int }{{0, 4}, {10, 10}, {200, 12}} {
			h.updateFunction("long", api.FunctionInput{Slots: &step.slots})
			time.Sleep(time.Second)
			h.wantClaimed("a", step.want)
		}
	})
}

func TestFixedSlotsIgnoreThoseOfAFunction(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serve(6, byName, "long")
		h.updateFunction("long", api.FunctionInput{Slots: new(200)})
		h.burst("long", "a", 20)
		time.Sleep(time.Second)
		h.wantClaimed("a", 6)
	})
}

func TestDozensOfFunctionsWithLongRunsLeaveAScheduleItsSpareSlot(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serveAuto(wire.AutoSlots{Common: 4, Spare: 2}, 4, byName, "quick")
		for n := range 30 {
			name := fmt.Sprint("long", n)
			h.createFunction(name, "code")
			h.burst(name, name, 2, urgent)
			h.do(h.newTrigger(name, "@every 1m", name))
		}
		time.Sleep(time.Minute + time.Second)

		h.do(h.newTrigger("tick", "@every 1s", "quick"))
		time.Sleep(10500 * time.Millisecond)

		if got := h.triggerEvents("sts_tick"); len(got.fired) != 10 || len(got.skipped) > 0 {
			t.Errorf("the trigger fired %d times and skipped %d, want 10 and 0", len(got.fired), len(got.skipped))
		}
		h.wantClaimed("long", 4)
		h.wantClaimed("", 4+1+10)
	})
}

func TestAFunctionThatTurnsSlowGetsItsBacklogBackOnlyOnce(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serveAuto(wire.AutoSlots{Common: 8}, 100, func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.Run >= "run_long0004" {
				return wire.Outcome{Kind: wire.HandedBack}, wire.HandBackAfter
			}
			return byName(r)
		}, "f")
		h.burst("f", "a", 10)
		time.Sleep(time.Second)

		h.burst("f", "long", 10)
		time.Sleep(time.Minute)
		h.wantClaimed("long", 10)
	})
}

func TestARunAtItsShareOnOneExecutorKeepsItsTurnOnAnother(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serveAuto(wire.AutoSlots{Common: 4}, 4, byName, "long", "quick")
		h.burst("long", "a", 4)

		uneven := func(r wire.Run) (wire.Outcome, time.Duration) {
			return succeed(time.Duration(2+r.Run[len(r.Run)-1]%7) * time.Millisecond)(r)
		}
		e := h.startExecutor("fixed", "i1", 100, uneven, func(e *executor) { e.changeHeartbeat = func(b *wire.Heartbeat) { b.Slots = 1 } })
		defer e.kill()
		time.Sleep(2 * time.Second)

		h.burst("quick", "b", 300)
		time.Sleep(30 * time.Millisecond)
		h.burst("long", "c", 1, urgent)
		time.Sleep(30 * time.Millisecond)
		h.wantClaimed("c", 1)
	})
}

func TestDedicatedSlotsKeepTheOrderWithinALimit(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serveAuto(wire.AutoSlots{Common: 4, Dedicated: 500}, 4, succeed(time.Second), "other", "plain", "fetch")
		h.updateFunction("fetch", api.FunctionInput{Slots: new(200)})
		h.createLimit(`"functions":["plain","fetch"],"concurrency":2`)

		h.burst("other", "x", 4)
		h.burst("plain", "ap", 1, urgent)
		h.burst("fetch", "af", 5)
		time.Sleep(5 * time.Second)

		if got := h.claims("a"); len(got) != 6 || got[0].job != "ap0000" || got.mostAtOnce() != 2 {
			t.Errorf("got the claims %v, want ap0000 first, and 2 at once", got)
		}
		h.judge()
	})
}

func TestATurnDoesNotVisitEveryFunctionThatWaits(t *testing.T) {
	setting.Long(t)
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serveAuto(wire.AutoSlots{Common: 8, Spare: 2, Dedicated: 500}, 4, byName)
		for n := range 200 {
			name := fmt.Sprint("long", n)
			h.createFunction(name, "code")
			h.burst(name, name, 5)
		}

		before := h.Stats().Examined.Load()
		h.burst("long0", "a", 1)
		if got := h.Stats().Examined.Load() - before; got > 10 {
			t.Errorf("one request has made the leader examine %d runs", got)
		}
	})
}

func TestATurnPassesOverFunctionsThatWaitForTheSameSlots(t *testing.T) {
	withSlots := func(slots int) func(*harness, string) {
		return func(h *harness, function string) {
			h.updateFunction(function, api.FunctionInput{Slots: &slots})
			h.burst(function, function, 1)
		}
	}

	for name, addRun := range map[string]func(*harness, string){
		"common":    withSlots(2),
		"dedicated": withSlots(200),
		"spare":     func(h *harness, function string) { h.do(h.newTrigger(function, "@every 1m", function)) },
	} {
		t.Run(name, func(t *testing.T) {
			withRareCheckpoints(t, func(t *testing.T, h *harness) {
				h.serveAuto(wire.AutoSlots{Common: 4, Spare: 2, Dedicated: 4}, 4, byName)
				for n := range 30 {
					function := fmt.Sprint("long", n)
					h.createFunction(function, "code")
					addRun(h, function)
				}
				time.Sleep(61500 * time.Millisecond)

				before := h.Stats().Examined.Load()
				h.burst("long0", "a", 1)
				if got := h.Stats().Examined.Load() - before; got > 10 {
					t.Errorf("one request has made the leader examine %d runs", got)
				}
			})
		})
	}
}

func TestAScheduleGetsASpareSlot(t *testing.T) {
	for name, given := range map[string]func(*harness){
		"within a limit that has room": func(h *harness) {
			h.createLimit(`"functions":["long2","quick"],"concurrency":100`)
		},
		"beside full dedicated slots": func(h *harness) {
			h.updateFunction("long1", api.FunctionInput{Slots: new(200)})
			h.updateFunction("quick", api.FunctionInput{Slots: new(8)})
		},
	} {
		t.Run(name, func(t *testing.T) {
			withRareCheckpoints(t, func(t *testing.T, h *harness) {
				h.serveAuto(wire.AutoSlots{Common: 4, Spare: 2, Dedicated: 4}, 4, byName, "quick", "long1", "long2")
				given(h)
				h.burst("long1", "long1", 6)
				h.burst("long2", "long2", 6, urgent)

				h.do(h.newTrigger("tick", "@every 1s", "quick"))
				time.Sleep(10500 * time.Millisecond)

				if got := h.triggerEvents("sts_tick"); len(got.fired) != 10 || len(got.skipped) > 0 {
					t.Errorf("the trigger fired %d times and skipped %d, want 10 and 0", len(got.fired), len(got.skipped))
				}
				h.judge()
			})
		})
	}
}
