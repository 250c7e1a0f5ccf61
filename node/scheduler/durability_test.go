package scheduler_test

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/memlog"
)

// delayAppends makes every append slow, so that a message that is sent too early shows.
func delayAppends(takes time.Duration) memlog.Faults {
	return memlog.Faults{BeforeAppend: func(string, string) memlog.Fault {
		return memlog.Fault{Kind: memlog.Delayed, Delay: takes}
	}}
}

// isStored reports whether the log has an event of a type about a record.
func (h *harness) isStored(t eventlog.Type, subject string) bool {
	for _, c := range h.commits() {
		events, err := eventlog.Decode(c.Body)
		if err != nil {
			h.t.Fatal(err)
		}
		for _, e := range events {
			if e.Type() == t && e.Subject == subject {
				return true
			}
		}
	}
	return false
}

// The scheduler answers a command, also with a refusal, only after the events that the answer depends on are
// stored.
func TestAnswersWaitUntilTheirEventsAreStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(5*time.Millisecond))
		h.boot()
		defer h.Stop()
		h.createFunction("hello", "code")
		var requests sync.WaitGroup
		for n := range 50 {
			id := fmt.Sprintf("%016d", n)
			for range 2 { // the second is refused, because the first has created the item
				requests.Go(func() {
					answer, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{h.newItem(id, "hello", time.Hour)}})
					if err != nil {
						t.Error(err)
						return
					}
					if !h.isStored("belfry.item.created", eventlog.PrefixItem+id) {
						t.Errorf("the create of item %s was answered (error: %v) before the item was in the log", id, answer.Results[0].Err)
					}
				})
			}
			requests.Wait()
		}
	})
}

// A read returns only after the events that it saw are stored.
func TestReadsWaitUntilTheirEventsAreStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(20*time.Millisecond))
		h.boot()
		defer h.Stop()
		h.createFunction("hello", "code")
		var requests sync.WaitGroup
		requests.Go(func() { h.do(h.newItem("0000000000000001", "hello", time.Hour)) })
		time.Sleep(5 * time.Millisecond) // the item is decided but not stored
		h.status("0000000000000001")
		if !h.isStored("belfry.item.created", "sci_0000000000000001") {
			t.Error("the read returned before the item was stored")
		}
		requests.Wait()
	})
}

// The scheduler sends a run after its claim is stored, and acknowledges a report after its event is stored.
func TestMessagesToExecutorsFollowTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(5*time.Millisecond))
		h.boot()
		defer h.Stop()
		e := h.startExecutor("local", "i1", 4, succeed(time.Millisecond))
		defer e.kill()
		runs, acknowledgements := 0, 0
		watch := func(subject string, look func([]byte)) {
			stop, err := h.bus.Subscribe(subject, func(_ string, body []byte) { look(body) })
			if err != nil {
				t.Fatal(err)
			}
			e.stops = append(e.stops, stop)
		}
		watch(wire.DefaultPrefix.RunSubject("default", "local"), func(body []byte) {
			var r wire.Run
			_ = json.Unmarshal(body, &r)
			if runs++; !h.isStored("belfry.item.claimed", r.Source.ID) {
				t.Errorf("%s was sent before its claim was stored", r.Run)
			}
		})
		watch(wire.DefaultPrefix.ExecSubject("local", wire.VerbStored), func(body []byte) {
			var s wire.Stored
			_ = json.Unmarshal(body, &s)
			for _, a := range s.Attempts {
				if acknowledgements++; !h.isStored("belfry.item.completed", eventlog.ItemOfRun(a.Run)) {
					t.Errorf("the report of %s was acknowledged before it was stored", a.Run)
				}
			}
		})
		h.createFunction("hello", "code")
		for n := range 20 {
			h.do(h.newItem(fmt.Sprintf("%016d", n), "hello", 0))
		}
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if runs != 20 || acknowledgements < 20 {
			t.Errorf("got %d runs and %d acknowledgements, want 20 and at least 20", runs, acknowledgements)
		}
	})
}

// The scheduler ends with an error if the stream loses messages.
func TestTheSchedulerEndsIfTheStreamLosesMessages(t *testing.T) {
	for name, harm := range map[string]func(*memlog.Log){
		"at the end":    func(l *memlog.Log) { l.Truncate(3) },
		"in the middle": func(l *memlog.Log) { l.Drop(2) },
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				h.createFunction("hello", "code")
				for n := range 5 {
					h.do(h.newItem(fmt.Sprintf("%016d", n), "hello", time.Hour))
				}
				time.Sleep(2 * time.Second)
				harm(h.log)
				time.Sleep(3 * time.Second)
				synctest.Wait()
				if !errors.Is(h.Err(), eventlog.ErrDamaged) {
					t.Fatalf("the scheduler has the error %v, want ErrDamaged", h.Err())
				}
				_, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{h.newItem("0000000000000009", "hello", time.Hour)}})
				if !api.Is(err, api.Unavailable) {
					t.Errorf("a command got the error %v, want unavailable", err)
				}
			})
		})
	}
}

// Stop stores all decided events before it returns, also those of a commit that is still open.
func TestStopStoresAllDecidedEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(5*time.Millisecond))
		h.boot()
		h.createFunction("hello", "code")
		var requests sync.WaitGroup
		acknowledged := make([]bool, 200)
		for n := range acknowledged {
			requests.Go(func() {
				time.Sleep(time.Duration(n) * 100 * time.Microsecond)
				id := fmt.Sprintf("%016d", n)
				_, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{h.newItem(id, "hello", time.Hour)}})
				acknowledged[n] = err == nil
			})
		}
		time.Sleep(11 * time.Millisecond)
		begun := time.Now()
		h.Stop()
		if took := time.Since(begun); took > 100*time.Millisecond {
			t.Errorf("Stop took %v, want at most 100 ms", took)
		}
		requests.Wait()
		for n, ok := range acknowledged {
			if ok && !h.isStored("belfry.item.created", eventlog.PrefixItem+fmt.Sprintf("%016d", n)) {
				t.Errorf("item %d was acknowledged but is not in the log", n)
			}
		}
	})
}

// The scheduler does not treat executors as lost while the log is unavailable, so a long run goes on.
func TestALogOutageDoesNotInterruptRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var outage atomic.Bool
		h := newHarness(t, memlog.Faults{BeforeAppend: func(string, string) memlog.Fault {
			if outage.Load() {
				return memlog.Fault{Kind: memlog.Lost, Delay: time.Second}
			}
			return memlog.Fault{}
		}})
		h.boot()
		defer h.Stop()
		e := h.startExecutor("local", "i1", 1, succeed(time.Minute))
		defer e.kill()
		h.createFunction("slow", "code")
		h.do(h.newItem("0000000000000001", "slow", 0))
		time.Sleep(5 * time.Second)
		synctest.Wait()
		outage.Store(true)
		for n := range 40 { // more than an open commit can hold
			go func() {
				_, _ = h.Do(t.Context(), scheduler.Request{Commands: []command.Command{h.newItem(fmt.Sprintf("%016d", n+2), "slow", time.Hour, func(in *api.ItemInput) {
					in.Data = []byte(`{"x":"` + strings.Repeat("x", 200_000) + `"}`)
				})}})
			}()
		}
		time.Sleep(20 * time.Second)
		synctest.Wait()
		outage.Store(false)
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		if i := h.judge().Items["sci_0000000000000001"]; i.Status != "Completed" || len(i.Claims) != 1 {
			t.Errorf("the long run is %s after %d claims, want Completed after 1", i.Status, len(i.Claims))
		}
	})
}
