package exec_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

func TestAsyncRunsStartBesideFullSlotsAndFitAHeartbeat(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		const count = wire.OpenAttemptsMax + 1

		batch := h.run("before", 100)
		for n := range count {
			spec := batch.With(wire.Own{Run: fmt.Sprint("async", n), Attempt: 1, Data: batch.Data})
			spec.RunsPerWorker = count
			batch.Add(batch.Partition, &spec)
		}
		h.send(batch, h.run("after", 101))
		h.complete("before")
		h.complete("async0")

		got := h.ask("node-a", 10)
		if err := got.Check(); err != nil {
			h.t.Errorf("the heartbeat is invalid: %v", err)
		}
		if got.Busy != 1 || got.Async.Running != count-1 || len(got.AllAttempts()) != count+2 {
			h.t.Errorf("got %d busy slots, %+v and %d attempts, want 1 slot, %d runs and %d attempts",
				got.Busy, got.Async, len(got.AllAttempts()), count-1, count+2)
		}
	})
}
