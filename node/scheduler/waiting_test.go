package scheduler_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/projection"
)

func TestWaitingRunsAreCounted(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, _ *executor) {
		h.begin("valstorm.sleep 10s\nvalstorm.step work 10s\nvalstorm.sleep 10s")
		time.Sleep(5 * time.Second)
		for step, want := range []int{1, 0, 1, 0} {
			got := -1
			if _ = h.Look(func(s *projection.State) { got = s.CountWaiting() }); got != want {
				h.t.Errorf("%d runs wait after %d steps, want %d", got, step, want)
			}
			time.Sleep(10 * time.Second)
		}
	})
}
