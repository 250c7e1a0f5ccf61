package scheduler_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/memlog"
)

// An executor that follows a higher epoch forgets its attempts if a node says that it replaces that epoch.
func TestOnlyTheLeaderOfARestoredStreamReplacesAnEpoch(t *testing.T) {
	const later = 1000
	for name, restored := range map[string]bool{"the stream was restored": true, "another node was elected": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				var cut atomic.Bool
				h.lead(h.join("n1", memlog.Faults{BeforeDeliver: func(uint64) time.Duration {
					if cut.Load() {
						return time.Minute
					}
					return 0
				}}))
				if !restored {
					cut.Store(true)
					h.lead(h.join("n2", memlog.Faults{}))
				}
				e := h.startExecutor("local", "i1", 1, nil, func(e *executor) {
					e.unanswered, e.changeHeartbeat = 100, func(h *wire.Heartbeat) { h.Epoch = later }
				})
				defer e.kill()
				time.Sleep(5 * time.Second)
				e.mu.Lock()
				defer e.mu.Unlock()
				asked := slices.DeleteFunc(slices.Clone(e.questions), func(a wire.Ask) bool { return a.Owner != "n1" })
				if replaces := slices.ContainsFunc(asked, func(a wire.Ask) bool { return a.Replaces == later }); len(asked) == 0 || replaces != restored {
					t.Errorf("n1 has asked %d times, and says that it replaces the epoch: %t, want %t", len(asked), replaces, restored)
				}
			})
		})
	}
}
