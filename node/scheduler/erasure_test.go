package scheduler_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/command"
)

// markErasure requests an erasure, and returns its mark.
func (h *harness) markErasure() uint64 {
	h.t.Helper()
	h.do(command.EraseHistory{By: h.by("admin"), ID: h.NewID("")})
	time.Sleep(10 * time.Second)

	mark := h.history().Erasure.Seq
	if mark == 0 {
		h.t.Fatal("the erasure has no mark")
	}
	return mark
}

// wantPurgeToWaitFor checks why the output of an erasure may not be purged. "" means that it may.
func (h *harness) wantPurgeToWaitFor(mark uint64, reason string) {
	h.t.Helper()
	err := h.CheckOutputDropped(h.t.Context(), mark)
	if (err == nil) != (reason == "") || err != nil && !strings.Contains(err.Error(), reason) {
		h.t.Errorf("got %v, want the reason %q", err, reason)
	}
}

func TestThePurgeOfOutputWaitsForTheConfirmationOfExecutors(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		var named, confirmed atomic.Uint64
		earlier := h.startExecutor("earlier-release", "i1", 1, succeed(0))
		defer earlier.kill()

		slow := h.startExecutor("slow", "i1", 1, succeed(0), func(e *executor) {
			e.changeHeartbeat = func(beat *wire.Heartbeat) {
				beat.Erases = true
				beat.Erased = confirmed.Load()
			}
			e.subscribe(wire.DefaultPrefix.ExecSubject(e.name, wire.VerbAlive), func(body []byte) {
				var alive wire.Alive
				_ = json.Unmarshal(body, &alive)
				named.Store(alive.Erasure)
			})
		})
		defer slow.kill()
		h.wantPurgeToWaitFor(1, "may not have heard all executors")

		mark := h.markErasure()
		h.wantPurgeToWaitFor(mark, "executor slow has not confirmed")

		confirmed.Store(named.Load())
		time.Sleep(2 * time.Second)
		h.wantPurgeToWaitFor(mark, "")

		later := h.startExecutor("later", "i1", 1, succeed(0))
		defer later.kill()
		time.Sleep(time.Second)

		later.mu.Lock()
		defer later.mu.Unlock()
		if len(later.questions) == 0 || later.questions[0].Erasure != mark {
			t.Errorf("a new executor got the questions %+v, want the erasure %d before its first run", later.questions, mark)
		}
	})
}

func TestThePurgeOfOutputWaitsForASilentExecutorUntilItIsLost(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		frozen := h.startExecutor("frozen", "i1", 1, succeed(0))
		defer frozen.kill()
		time.Sleep(time.Second)
		frozen.freeze()

		mark := h.markErasure()
		h.wantPurgeToWaitFor(mark, "executor frozen is silent")

		time.Sleep(time.Minute)
		h.wantPurgeToWaitFor(mark, "")
	})
}
