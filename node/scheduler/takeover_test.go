package scheduler_test

import (
	"encoding/json/v2"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// A new leader takes over the open attempts of the former one. Those that run go on, those that never reached their
// executor are sent, and nothing runs twice.
func TestANewLeaderTakesOverOpenAttempts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		n1, n2 := h.join("n1", memlog.Faults{}), h.join("n2", memlog.Faults{})
		h.lead(n1)
		var n1Leads atomic.Bool
		n1Leads.Store(true)
		const lost = "run_0000000000000002"
		e := h.startExecutor("local", "i1", 2, succeed(10*time.Second), func(e *executor) {
			e.drop = func(r wire.Run) bool { return r.Run == lost && n1Leads.Load() }
		})
		defer e.kill()
		h.createFunction("hello", "code")
		h.createItems(3, "hello") // the third waits for a slot
		time.Sleep(2 * time.Second)
		n1.Stop()
		n1Leads.Store(false)
		h.lead(n2)
		time.Sleep(time.Minute)
		v := h.judge()
		if v.AllEnded(); len(v.Violations) > 0 || len(v.Items) != 3 {
			t.Errorf("got %d items and the violations %v, want 3 items", len(v.Items), v.Violations)
		}
		for id, i := range v.Items {
			if received := e.runs()[eventlog.RunOfItem(id)]; i.Status != "Completed" || len(i.Claims) != 1 || len(received) != 1 {
				t.Errorf("item %s is %s after %d claims and was received %d times, want Completed after one", id, i.Status, len(i.Claims), len(received))
			}
		}
	})
}

// After a takeover, the new leader repeats the run of a silent executor elsewhere (R2). It ignores the late result
// of that executor, and tells it to forget the run.
func TestALateResultAfterATakeoverChangesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		n1, n2 := h.join("n1", memlog.Faults{}), h.join("n2", memlog.Faults{})
		h.lead(n1)
		h.createFunction("hello", "code")
		x1 := h.startExecutor("x1", "i1", 1, succeed(40*time.Second))
		defer x1.kill()
		time.Sleep(2 * time.Second)
		const id = "0000000000000001"
		h.do(h.newItem(id, "hello", time.Second))
		time.Sleep(2 * time.Second)
		if status := h.status(id); status != projection.Processing {
			t.Fatalf("the item has status %v, want Processing", status)
		}
		x1.disconnect()
		n1.Stop()
		h.lead(n2)
		x2 := h.startExecutor("x2", "j1", 1, succeed(60*time.Second))
		defer x2.kill()
		time.Sleep(20 * time.Second)
		if got := x2.runs()[eventlog.RunOfItem(eventlog.PrefixItem+id)]; len(got) != 1 || got[0].Attempt != 2 {
			t.Fatalf("the second executor received %+v, want attempt 2", got)
		}
		x1.mu.Lock()
		x1.silent = false
		x1.mu.Unlock()
		time.Sleep(25 * time.Second) // the first executor ends its run and reports it
		if status := h.status(id); status != projection.Processing {
			t.Errorf("after the late result, the item has status %v, want Processing", status)
		}
		x1.mu.Lock()
		if len(x1.held) != 0 {
			t.Errorf("the first executor still holds %v, want nothing", x1.held)
		}
		x1.mu.Unlock()
		time.Sleep(30 * time.Second)
		if status := h.status(id); status != projection.Completed {
			t.Errorf("after the second attempt, the item has status %v, want Completed", status)
		}
		h.judge().Owned("n2")
	})
}

// A report that reaches a former leader, too, is acknowledged only by the new one, with its epoch.
func TestOnlyTheNewLeaderAcknowledgesReports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		n1 := h.join("n1", memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return 5 * time.Second }})
		n2 := h.join("n2", memlog.Faults{})
		h.lead(n1)
		h.createFunction("hello", "code")
		e := h.startExecutor("local", "i1", 2, succeed(2*time.Second))
		defer e.kill()
		var mu sync.Mutex
		var epochs []uint64
		e.subscribe(wire.DefaultPrefix.ExecSubject("local", wire.VerbStored), func(body []byte) {
			var stored wire.Stored
			if err := json.Unmarshal(body, &stored); err != nil {
				t.Error(err)
			}
			mu.Lock()
			defer mu.Unlock()
			epochs = append(epochs, stored.Epoch)
		})
		h.do(h.newItem("0000000000000001", "hello", time.Second))
		time.Sleep(2 * time.Second) // the item runs
		h.lead(n2)
		elected := n2.LastSeq()
		if n1.CheckLeader() != nil {
			t.Fatal("the former leader knows of the election, so this test proves nothing")
		}
		time.Sleep(time.Minute)
		mu.Lock()
		defer mu.Unlock()
		for _, epoch := range epochs {
			if epoch != elected {
				t.Errorf("a report was acknowledged with epoch %d, want %d", epoch, elected)
			}
		}
		if len(epochs) == 0 || h.status("0000000000000001") != projection.Completed {
			t.Errorf("got %d acknowledgements and an item that is %v, want some and Completed", len(epochs), h.status("0000000000000001"))
		}
		h.judge().Owned("n2")
	})
}

// A starting node waits while the stream has no leader.
func TestAStartWaitsForTheStreamLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		begun := time.Now()
		h.join("n1", memlog.Faults{BeforeRead: func() error {
			if time.Since(begun) < 5*time.Second {
				return errors.New("the stream has no leader")
			}
			return nil
		}})
		if took := time.Since(begun); took < 5*time.Second || took > 7*time.Second {
			t.Errorf("the node started after %v, want 5 to 7 s", took)
		}
	})
}
