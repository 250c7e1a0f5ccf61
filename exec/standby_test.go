package exec_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// withStandby runs a test with an application that has one slot, and two standby slots.
func withStandby(t *testing.T, test func(*harness, *exec.FakeMachine)) {
	t.Helper()
	machine := new(exec.FakeMachine)
	machine.AvailableMiB.Store(30 << 10)

	inBubbleWith(t, machine.Config(), func(r *fakeRuntime) exec.Runtime { return fakeApp{r} }, func(h *harness) {
		h.sleep(wire.HeartbeatEvery)
		test(h, machine)
	})
}

func (h *harness) sendTasks(start wire.Start, count int) {
	for n := range count {
		r := h.run(fmt.Sprint(start, n), 100)
		r.Start = start
		h.publish(wire.DefaultPrefix.RunSubject(wire.AppPool, name), r)
	}
}

func (h *harness) wantStandby(want int) {
	h.t.Helper()
	if got := h.heartbeat; got.Standby != want || got.Slots != 1 || got.Check() != nil {
		h.t.Errorf("got %d slots and %d standby slots (%v), want 1 and %d", got.Slots, got.Standby, got.Check(), want)
	}
}

func TestOnlyRunsThatAreNeverPrefetchedGetStandbySlots(t *testing.T) {
	withStandby(t, func(h *harness, _ *exec.FakeMachine) {
		h.sendTasks(wire.StartInTurn, 2)
		h.sendTasks("", 1)
		h.wantStarts(1)

		h.sendTasks(wire.StartAtOnce, 3)
		h.wantStarts(3)
	})
}

func TestLongRunsWithdrawTheStandbySlots(t *testing.T) {
	withStandby(t, func(h *harness, _ *exec.FakeMachine) {
		h.wantStandby(2)

		h.sendTasks(wire.StartAtOnce, 2)
		h.sleep(2 * wire.HeartbeatEvery)
		h.wantStandby(0)
	})
}

func TestMemoryBoundsTheStandbySlots(t *testing.T) {
	withStandby(t, func(h *harness, machine *exec.FakeMachine) {
		machine.AvailableMiB.Store(reservedMiB + 300)
		h.sleep(2 * wire.HeartbeatEvery)
		h.wantStandby(1)
	})
}
