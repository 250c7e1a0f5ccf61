package exec_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	reservedMiB = 4 << 10
	// noticed is when an executor has told the leader of a long run.
	noticed = 400 * time.Millisecond
)

// withAutoSlots runs a test with 4 base slots on an idle machine.
func withAutoSlots(t *testing.T, test func(*harness, *exec.FakeMachine)) {
	t.Helper()
	machine := new(exec.FakeMachine)
	machine.AvailableMiB.Store(30 << 10)

	inBubble(t, machine.Config(), func(h *harness) {
		h.sleep(wire.HeartbeatEvery)
		test(h, machine)
	})
}

// sendMany sends runs whose ids are the function and a number.
func (h *harness) sendMany(function string, count, slots int) {
	h.t.Helper()
	for n := range count {
		r := h.run(fmt.Sprint(function, n), 100)
		r.Function = function
		r.Slots = slots
		h.send(r)
	}
}

func (h *harness) wantStarts(want int) {
	h.t.Helper()
	if got := h.runtime.started(); len(got) != want {
		h.t.Errorf("%d runs have started, want %d: %v", len(got), want, got)
	}
}

func (h *harness) wantOffer(common, spare int) {
	h.t.Helper()
	if got := h.heartbeat.Auto; got.Common != common || got.Spare != spare {
		h.t.Errorf("got %+v, want %d common and %d spare slots", got, common, spare)
	}
	if err := h.heartbeat.Check(); err != nil {
		h.t.Error(err)
	}
}

func TestLongRunsAddSlotsForOtherFunctionsOnly(t *testing.T) {
	withAutoSlots(t, func(h *harness, _ *exec.FakeMachine) {
		h.sendMany("long", 6, 0)
		h.sendMany("other", 1, 0)
		h.wantStarts(4)

		h.sleep(noticed)
		h.wantOffer(8, 2)
		if got := h.runtime.started()[4:]; !slices.Equal(got, []string{"other0"}) {
			t.Errorf("the added slots have started %v, want other0", got)
		}

		h.complete("long0")
		h.wantStarts(6)
	})
}

func TestQuickRunsStayOnTheBaseSlots(t *testing.T) {
	withAutoSlots(t, func(h *harness, _ *exec.FakeMachine) {
		for n := range 20 {
			h.send(h.run(fmt.Sprint("r", n), 100))
		}

		for n := range 16 {
			h.sleep(50 * time.Millisecond)
			h.wantStarts(4 + n)
			h.complete(fmt.Sprint("r", n))
		}
		h.wantOffer(4, 0)
	})
}

func TestAWithdrawnSlotStillStartsARunThatWasOnItsWay(t *testing.T) {
	withAutoSlots(t, func(h *harness, _ *exec.FakeMachine) {
		h.sendMany("long", 1, 0)
		h.sleep(2 * time.Second)
		h.wantOffer(5, 2)

		h.complete("long0")
		h.sendMany("next", 4, 0)
		h.sleep(150 * time.Millisecond)
		h.wantOffer(4, 0)

		h.sendMany("late", 2, 0)
		h.wantStarts(1 + 4 + 1)
	})
}

func TestASaturatedMachineAddsSlotsSlowlyAndServesTriggersAtOnce(t *testing.T) {
	withAutoSlots(t, func(h *harness, machine *exec.FakeMachine) {
		machine.Saturated.Store(true)
		h.sendMany("busy", 4, 0)
		h.sleep(noticed)
		h.wantOffer(4, 2)

		tick := h.run("tick", 100)
		tick.Source.Kind = "trigger"
		h.send(h.run("item", 100), tick)
		h.wantStarts(5)
		h.complete("tick")

		h.sleep(2500 * time.Millisecond)
		h.wantOffer(4, 2)
		h.sleep(300 * time.Millisecond)
		h.wantOffer(5, 2)

		h.sendMany("fifth", 1, 0)
		h.sleep(3500 * time.Millisecond)
		h.wantOffer(5, 2)
		h.sleep(500 * time.Millisecond)
		h.wantOffer(6, 2)
	})
}

func TestMemoryBoundsTheAddedSlots(t *testing.T) {
	withAutoSlots(t, func(h *harness, machine *exec.FakeMachine) {
		machine.AvailableMiB.Store(reservedMiB + 600)
		h.sendMany("a", 4, 0)
		h.sleep(noticed)
		h.wantOffer(6, 2)

		h.sendMany("b", 2, 0)
		h.sleep(time.Second)
		h.wantOffer(6, 2) // the new runs may still grow
		h.sleep(2 * time.Second)
		h.wantOffer(8, 2) // they have stayed small

		machine.AvailableMiB.Store(100)
		h.sleep(noticed)
		h.wantOffer(4, 0)
	})
}

func TestAFunctionWithManySlotsStartsAtOnceAndLeavesTheBaseSlotsFree(t *testing.T) {
	withAutoSlots(t, func(h *harness, _ *exec.FakeMachine) {
		h.sendMany("fetch", 201, 200)
		h.wantStarts(200)

		h.sendMany("other", 4, 0)
		h.wantStarts(204)

		h.complete("fetch7")
		h.wantStarts(205)

		h.sleep(wire.HeartbeatEvery)
		if got := h.heartbeat; got.Busy != 204 || got.Slots != 208 {
			t.Errorf("%d of %d slots are busy, want 204 of 208", got.Busy, got.Slots)
		}
	})
}

func TestMemoryBoundsTheDedicatedSlots(t *testing.T) {
	withAutoSlots(t, func(h *harness, machine *exec.FakeMachine) {
		machine.AvailableMiB.Store(reservedMiB + 10*64)
		h.sleep(3 * time.Second)

		h.sendMany("fetch", 20, 200)
		h.sleep(time.Second)
		h.wantStarts(10)

		h.sleep(2 * time.Second)
		if got := h.heartbeat.Auto.Dedicated; got != 20 {
			t.Errorf("got %d dedicated slots after 10 runs have stayed small, want 20", got)
		}
	})
}

func TestExplicitSlotsAreAHardCap(t *testing.T) {
	inBubble(t, exec.Config{Slots: 4}, func(h *harness) {
		h.sleep(wire.HeartbeatEvery)
		h.sendMany("fetch", 5, 200)
		h.sleep(time.Minute)

		h.sendMany("other", 1, 0)
		h.wantStarts(4)
		h.wantOffer(0, 0)
	})
}

func TestDefaultsMayBeAppliedTwice(t *testing.T) {
	inBubble(t, exec.Config{}.WithDefaults(), func(h *harness) {
		if h.heartbeat.Auto.Base < 4 {
			t.Errorf("got %+v, want automatic slots", h.heartbeat.Auto)
		}
	})
}

func TestATriggerStartsBesideFullDedicatedSlots(t *testing.T) {
	withAutoSlots(t, func(h *harness, machine *exec.FakeMachine) {
		machine.AvailableMiB.Store(reservedMiB)
		h.sleep(3 * time.Second)
		h.sendMany("fetch", 4, 200)
		h.sleep(noticed)

		tick := h.run("tick", 100)
		tick.Source.Kind = "trigger"
		tick.Slots = 8
		h.send(tick)
		h.wantStarts(5)
	})
}
