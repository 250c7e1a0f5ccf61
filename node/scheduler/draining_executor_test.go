package scheduler_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/exec/wire"
)

// An executor ignores a run that arrives just as it begins to stop. Its next heartbeat hands that run back, and another
// executor starts it. The run that it has begun stays there.
func TestARunThatADrainingExecutorIgnoresStartsElsewhere(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		stopping := h.startExecutor("stopping", "i1", 2, succeed(time.Minute), func(e *executor) {
			draining := false // e.mu guards it
			e.drop = func(wire.Run) bool { draining = len(e.received) > 0; return draining }
			e.changeHeartbeat = func(beat *wire.Heartbeat) { beat.Draining = draining }
		})
		defer stopping.kill()
		h.createFunction("hello", "code")
		h.createItems(2, "hello")
		time.Sleep(wire.HeartbeatEvery / 2)
		other := h.startExecutor("other", "i1", 2, succeed(time.Millisecond))
		defer other.kill()
		time.Sleep(wire.HeartbeatEvery)

		if kept, moved := len(stopping.runs()), len(other.runs()); kept != 1 || moved != 1 {
			t.Errorf("the draining executor has %d runs and the other %d, want one each", kept, moved)
		}
		if !slices.ContainsFunc(h.commits(), func(c check.Commit) bool {
			return strings.Contains(string(c.Body), string(eventlog.InterruptionHandedBack))
		}) {
			t.Error("the log does not say that the attempt was handed back")
		}
		h.judge()
	})
}
