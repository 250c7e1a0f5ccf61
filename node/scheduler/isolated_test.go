package scheduler_test

import (
	"testing"
	"testing/synctest"
	"time"
)

// A leader without a quorum sends its executors away. It may still lead when the quorum is back.
func TestAnIsolatedLeaderGivesUpNoExecutor(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		executor := h.startExecutor("one", "i1", 1, succeed(time.Minute))
		defer executor.kill()
		isolate := func(is bool) {
			h.isolated.Store(is)
			executor.mu.Lock()
			defer executor.mu.Unlock()
			executor.silent = is
		}
		h.createFunction("slow", "code")
		h.do(h.newItem("0000000000000001", "slow", 0))
		time.Sleep(2 * time.Second)

		isolate(true)
		executor.disconnect()
		time.Sleep(30 * time.Second)
		isolate(false)
		time.Sleep(3 * time.Minute)
		synctest.Wait()

		if item := h.judge().Items["sci_0000000000000001"]; item.Status != "Completed" || len(item.Claims) != 1 {
			t.Errorf("the item is %s with the claims %+v, want Completed with one", item.Status, item.Claims)
		}
	})
}
