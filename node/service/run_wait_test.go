package service

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
)

// takeAll takes all free slots for a user.
func takeAll(t *testing.T, w *waitSlots, user string) (all []takenSlot) {
	t.Helper()
	for range waitSlotsMax - len(w.slots) {
		gone := new(bool)
		over, leave, err := w.take(&request{user: user, isGone: func() bool { return *gone }})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, takenSlot{over, leave, gone})
	}
	return all
}

// takenSlot is what waitSlots.take returns.
type takenSlot struct {
	over  interface{ Err() error }
	leave func()
	gone  *bool // its caller has disconnected
}

func (s takenSlot) evicted() bool { return s.over.Err() != nil }

// When all slots are taken, a new request gets the slot of a caller that has disconnected. Other callers keep theirs.
func TestSlotsOfDisconnectedCallersAreReused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := waitSlots{life: lifecycle.New(), most: waitSlotsMax}
		all := takeAll(t, &w, "ann")
		if _, _, err := w.take(&request{user: "ann"}); !api.Is(err, api.Unavailable) {
			t.Errorf("a request without a free slot: error %v, want %s", err, api.Unavailable)
		}
		*all[7].gone = true
		*all[9].gone = true
		for range 2 {
			if _, _, err := w.take(&request{user: "ann"}); err != nil {
				t.Error(err)
			}
		}
		for n, slot := range all {
			if want := n == 7 || n == 9; slot.evicted() != want {
				t.Errorf("the request %d was evicted: %v, want %v", n, slot.evicted(), want)
			}
		}
	})
}

// A user who has taken all slots loses the oldest one at once when another user needs it. A new request of the same
// user gets it only after slotKept.
func TestAUserWithAllSlotsLosesTheOldest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := waitSlots{life: lifecycle.New(), most: waitSlotsMax}
		all := takeAll(t, &w, "ann")
		over, leave, err := w.take(&request{user: "bob"})
		bob := takenSlot{over: over, leave: leave}
		if err != nil || !all[0].evicted() || all[1].evicted() {
			t.Fatalf("a request of bob: error %v, ann's two oldest were evicted: %v, %v, want true, false", err, all[0].evicted(), all[1].evicted())
		}
		time.Sleep(slotKept)
		if _, _, err := w.take(&request{user: "ann"}); err != nil || !all[1].evicted() || bob.evicted() {
			t.Errorf("a request of ann: error %v, her oldest was evicted: %v, bob's: %v, want true, false", err, all[1].evicted(), bob.evicted())
		}
		for _, slot := range append(all, bob) {
			slot.leave()
		}
		if len(w.slots) != 1 {
			t.Errorf("%d slots are taken, want 1", len(w.slots))
		}
	})
}

// A request that loses its slot is answered at once with the current state. A request that does not have to wait needs
// no slot.
func TestAnEvictedRequestIsAnsweredAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		run := make(chan string)
		go func() { run <- c.must("a", "function.run", "", `{"id":"hello","wait":"10m"}`) }()
		synctest.Wait()
		w := c.nodes["a"].waits
		takeAll(t, w, api.Admin)
		time.Sleep(slotKept)
		if _, _, err := w.take(&request{user: api.Admin}); err != nil {
			t.Error(err)
		}
		began := time.Now()
		id := <-run
		if waited := time.Since(began); waited > 0 {
			t.Errorf("the evicted request was answered after %s, want at once", waited)
		}
		c.must("a", "run.cancel", "", fmt.Sprintf(`{"id":%q}`, id))
		if _, err := c.ask("a", "run.logs", "", fmt.Sprintf(`{"id":%q,"wait":"10m"}`, id)); err != nil {
			t.Errorf("run.logs of an ended run without a free slot: %v", err)
		}
	})
}

// item.create and item.get with a wait answer when the item has ended, even if it was never run.
func TestItemRequestsWaitForTheEndOfTheItem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		for verb, ask := range map[string]func() string{
			"item.create": func() string {
				return c.must("b", "item.create", "", `{"name":"one","run_date_time":"2099-01-01T00:00:00Z","function":"hello","wait":"1m"}`)
			},
			"item.get": func() string {
				id := c.must("b", "item.create", "", `{"name":"one","run_date_time":"2099-01-01T00:00:00Z","function":"hello"}`)
				return c.must("a", "item.get", "", fmt.Sprintf(`{"id":%q,"wait":"1m"}`, id))
			},
		} {
			began := time.Now()
			var canceling sync.WaitGroup
			canceling.Go(func() {
				time.Sleep(20 * time.Second)
				c.must("b", "item.cancel_many", "", `{"name":"one"}`)
			})
			id := ask()
			canceling.Wait()
			if took := time.Since(began).Round(time.Second); took != 20*time.Second {
				t.Errorf("%s has waited %v, want 20s", verb, took)
			}
			c.must("a", "item.get", "", fmt.Sprintf(`{"id":%q,"wait":"1m"}`, id))
		}
	})
}
