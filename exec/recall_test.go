package exec_test

import (
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

func (h *harness) sendRecall(attempts ...wire.Attempt) {
	h.t.Helper()
	h.publish(wire.DefaultPrefix.ExecSubject(name, wire.VerbRecall), wire.Recall{
		Stream: stream, Incarnation: h.heartbeat.Incarnation, Epoch: h.epoch, Attempts: attempts,
	})
}

func (h *harness) wantUnstarted(run string) {
	h.t.Helper()
	if o := h.wantReport(wire.HandedBack).Data; o.Run != run || !o.Unstarted() {
		h.t.Errorf("got %+v, want %s unstarted", o, run)
	}
}

func TestARecallHandsBackOnlyWhatHasNotBegun(t *testing.T) {
	inSeries(t, func(h *harness, series exec.Series) {
		h.sendRecall(firstAttempt("r0"), firstAttempt("r2"), firstAttempt("other"), firstAttempt("unknown"))
		h.wantUnstarted("other")

		series.Release(3)
		h.settle()
		h.wantUnstarted("r2")

		for _, id := range []string{"r0", "r1", "r3"} {
			h.complete(id)
			h.wantReport(wire.Completed)
		}
	})
}

func TestARecalledCopyDoesNotStart(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		r := h.run("r1", 100)
		r.Recalled = true

		h.send(r)
		h.sleep(wire.HandBackAfter + time.Millisecond)

		h.wantUnstarted("r1")
	})
}

func TestASnoozeBlocksQueuedRunsUntilItIsStored(t *testing.T) {
	for snooze, next := range map[wire.Snooze]string{wire.SnoozeRun: "a2", wire.SnoozeGroup: "b1", wire.SnoozeLimit: "free"} {
		inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
			for _, id := range []string{"a1", "a2", "b1"} {
				r := h.run(id, 100)
				r.Limit = "lim_1"
				r.Group = id[:1]
				h.send(r)
			}
			h.send(h.run("free", 100))

			h.runtime.call("a1").done <- wire.Outcome{Kind: wire.Failed, Snooze: snooze}
			h.settle()
			if got := h.runtime.started(); !slices.Equal(got, []string{"a1", next}) {
				h.t.Fatalf("got the starts %v after a snooze of the %s, want %s next", got, snooze, next)
			}

			h.complete(next)
			h.sendStored(firstAttempt("a1"))
			for n := 2; n < 4; n++ {
				h.complete(h.runtime.started()[n])
			}
		})
	}
}
