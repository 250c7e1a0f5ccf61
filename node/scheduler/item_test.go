package scheduler_test

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// An item runs once, when it is due.
func TestItemRunsWhenDue(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 2, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "def execute(current_user, **kwargs): pass")
		h.do(h.newItem("0000000000000001", "hello", 2*time.Second))

		time.Sleep(2*time.Second - time.Millisecond)
		synctest.Wait()
		if got := h.status("0000000000000001"); got != projection.Queued {
			t.Fatalf("a millisecond before it is due, the item is %v, want Queued", got)
		}
		time.Sleep(10 * time.Millisecond)
		synctest.Wait()
		if got := h.status("0000000000000001"); got != projection.Completed {
			t.Fatalf("9 ms after it was due, the item is %v, want Completed", got)
		}
		v := h.judge()
		v.AllEnded()
		i := v.Items["sci_0000000000000001"]
		if len(v.Violations) > 0 || len(i.Claims) != 1 || i.Claims[0].Executor != "local" || i.Claims[0].Incarnation != "i1" {
			t.Fatalf("got the claims %+v, want one by local with incarnation i1; violations: %v", i.Claims, v.Violations)
		}
	})
}

// Each item is stored and sent once, although appends are lost, arrive late or are not acknowledged.
func TestUnreliableAppendsLoseAndRepeatNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := 0
		h := newHarness(t, memlog.Faults{BeforeAppend: func(string, string) memlog.Fault {
			n++
			switch n % 7 {
			case 2:
				return memlog.Fault{Kind: memlog.Lost, Delay: 30 * time.Millisecond}
			case 4:
				return memlog.Fault{Kind: memlog.AckLost, Delay: 20 * time.Millisecond}
			case 6:
				return memlog.Fault{Kind: memlog.Late, Delay: 200 * time.Millisecond}
			}
			return memlog.Fault{}
		}})
		h.boot()
		defer h.Stop()
		e := h.startExecutor("local", "i1", 8, succeed(5*time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		const items = 300
		for i := range items {
			h.do(h.newItem(fmt.Sprintf("%016d", i), "hello", time.Duration(i%50)*time.Millisecond))
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		v := h.judge()
		v.AllEnded()
		if len(v.Items) != items || len(v.Violations) > 0 {
			t.Fatalf("got %d items in the log, want %d; violations: %v", len(v.Items), items, v.Violations)
		}
		for run, received := range e.runs() {
			if len(received) != 1 {
				t.Errorf("run %s was sent %d times, want once", run, len(received))
			}
		}
	})
}

// Once a new process of the node has started, the old one stores nothing more and ends with ErrFenced.
func TestAnOldProcessIsFenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		old := h.boot()
		defer old.Stop()
		h.createFunction("hello", "code")
		h.do(h.newItem("0000000000000001", "hello", time.Hour))

		h.boot()
		defer h.Stop()
		answer, err := old.Do(t.Context(), scheduler.Request{Commands: []command.Command{h.newItem("0000000000000002", "hello", time.Hour)}})
		if !api.Is(err, api.Timeout) {
			t.Fatalf("the old process answered %v with the error %v, want a timeout", answer, err)
		}
		<-old.Done()
		if !errors.Is(old.Err(), scheduler.ErrFenced) {
			t.Fatalf("the old process ended with %v, want ErrFenced", old.Err())
		}
		h.do(h.newItem("0000000000000003", "hello", time.Hour))
		v := h.judge()
		if v.Items["sci_0000000000000002"] != nil || v.Items["sci_0000000000000003"] == nil || v.Openings != 2 {
			t.Fatalf("got the items %v and %d elections, want no item 2, an item 3 and 2 elections", v.Items, v.Openings)
		}
	})
}

// An idle process ends with ErrFenced after a new process of the node has started.
func TestAnIdleOldProcessIsFenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		old := h.boot()
		defer old.Stop()
		time.Sleep(100 * time.Millisecond)
		h.boot()
		defer h.Stop()
		time.Sleep(3 * time.Second)
		synctest.Wait()
		if !errors.Is(old.Err(), scheduler.ErrFenced) {
			t.Fatalf("the old process has the error %v, want ErrFenced", old.Err())
		}
	})
}

// After a restart, the node leaves running attempts alone and sends lost ones again. It repeats those of an
// executor that has restarted, too.
func TestOpenAttemptsAfterARestart(t *testing.T) {
	for name, c := range map[string]struct {
		incarnation string // of the executor after the restart
		drop        bool   // the run message is lost
		attempts    int
		receipts    int // how often the first executor received the run
	}{
		"the executor still runs it":     {"i1", false, 1, 1},
		"the executor never received it": {"i1", true, 1, 1},
		"the executor has restarted":     {"i2", false, 2, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				h.boot()
				e := h.startExecutor("local", "i1", 2, succeed(4*time.Second))
				sent := false
				e.drop = func(wire.Run) bool { sent = true; return c.drop }
				h.createFunction("slow", "code")
				h.do(h.newItem("0000000000000001", "slow", 0))
				time.Sleep(time.Second)
				synctest.Wait()
				if !sent {
					t.Fatal("no run was sent before the restart")
				}
				h.Stop()
				e.mu.Lock()
				e.drop = nil
				e.mu.Unlock()

				last := e
				if c.incarnation != "i1" {
					e.kill()
					last = h.startExecutor("local", c.incarnation, 2, succeed(time.Second))
				}
				defer last.kill()
				h.boot()
				defer h.Stop()
				time.Sleep(30 * time.Second)
				synctest.Wait()
				v := h.judge()
				v.AllEnded()
				i := v.Items["sci_0000000000000001"]
				if len(v.Violations) > 0 || i.Status != "Completed" || len(i.Claims) != c.attempts {
					t.Fatalf("the item is %s after %d attempts, want Completed after %d; violations: %v", i.Status, len(i.Claims), c.attempts, v.Violations)
				}
				if got := len(e.runs()["run_0000000000000001"]); got != c.receipts {
					t.Errorf("the first executor received the run %d times, want %d", got, c.receipts)
				}
			})
		})
	}
}

// The scheduler sends a run again if its message is lost.
func TestALostRunIsSentAgain(t *testing.T) {
	testLostRun(t, func(*executor) { time.Sleep(10 * time.Second) })
}

// The scheduler sends a lost run again as soon as the executor has reconnected.
func TestALostRunIsSentAgainAfterAReconnect(t *testing.T) {
	testLostRun(t, func(e *executor) {
		time.Sleep(100 * time.Millisecond)
		e.mu.Lock()
		e.reconnects++
		body := e.heartbeat()
		e.mu.Unlock()
		_ = e.bus.Publish(wire.DefaultPrefix.HeartbeatSubject(e.name), body)
		time.Sleep(100 * time.Millisecond)
	})
}

// testLostRun loses the first message of a run, waits, and checks that the run was sent twice but claimed once.
func testLostRun(t *testing.T, wait func(*executor)) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 2, succeed(time.Millisecond))
		defer e.kill()
		sent := 0
		e.drop = func(wire.Run) bool { sent++; return sent == 1 }
		h.createFunction("hello", "code")
		h.do(h.newItem("0000000000000001", "hello", 0))
		wait(e)
		synctest.Wait()
		v := h.judge()
		v.AllEnded()
		if i := v.Items["sci_0000000000000001"]; len(v.Violations) > 0 || len(i.Claims) != 1 || sent != 2 {
			t.Fatalf("got %d claims and %d messages, want 1 and 2; violations: %v", len(i.Claims), sent, v.Violations)
		}
	})
}

// If an executor stops sending heartbeats, its run is repeated on another one. The late report of the first
// changes nothing.
func TestARunOfALostExecutorIsRepeated(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		first := h.startExecutor("one", "i1", 1, succeed(20*time.Second))
		defer first.kill()
		h.createFunction("slow", "code")
		h.do(h.newItem("0000000000000001", "slow", 0))
		time.Sleep(2 * time.Second)
		first.disconnect()
		second := h.startExecutor("two", "i2", 1, succeed(30*time.Second))
		defer second.kill()
		time.Sleep(time.Minute)
		synctest.Wait()
		v := h.judge()
		v.AllEnded()
		i := v.Items["sci_0000000000000001"]
		if len(v.Violations) > 0 || i.Status != "Completed" || len(i.Claims) != 2 || i.Claims[1].Executor != "two" {
			t.Fatalf("the item is %s with the claims %+v, want Completed by executor two at the second claim; violations: %v", i.Status, i.Claims, v.Violations)
		}
		if h.Stats().VoidReports.Load() == 0 {
			t.Error("no report was counted as void, want the late one")
		}
	})
}

// A run fails when it has lost its executor four times.
func TestTheFourthLostExecutorFailsTheRun(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("slow", "code")
		h.do(h.newItem("0000000000000001", "slow", 0))
		for n := range 6 {
			e := h.startExecutor("local", fmt.Sprint("i", n), 1, succeed(time.Hour))
			time.Sleep(3 * time.Second)
			e.kill()
			time.Sleep(3 * time.Second)
		}
		time.Sleep(10 * time.Second)
		synctest.Wait()
		v := h.judge()
		if i := v.Items["sci_0000000000000001"]; i.Status != "Failed" || len(i.Claims) != 4 {
			t.Fatalf("the item is %s after %d attempts, want Failed after 4", i.Status, len(i.Claims))
		}
	})
}

// A run that raises an error is retried with growing backoffs until its attempts are used up.
func TestRetryWithBackoff(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 1, fail(time.Millisecond))
		defer e.kill()
		h.createFunction("bad", "code")
		attempts, backoff := 3, "10s"
		h.do(h.newItem("0000000000000001", "bad", time.Second, func(in *api.ItemInput) {
			in.Retry = &api.RetryInput{MaxAttempts: &attempts, Backoff: &backoff}
		}))
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		v := h.judge()
		i := v.Items["sci_0000000000000001"]
		if i.Status != "Failed" || len(i.Claims) != 3 {
			t.Fatalf("the item is %s after %d attempts, want Failed after 3", i.Status, len(i.Claims))
		}
		for n, least := range []time.Duration{0, 10 * time.Second, 20 * time.Second} {
			if n == 0 {
				continue
			}
			if pause := i.Claims[n].At.Sub(i.Claims[n-1].At); pause < least || pause > least+time.Second {
				t.Errorf("attempt %d came %v after the previous one, want %v", n+1, pause, least)
			}
		}
	})
}

// When a cancel races with the claim of an item, exactly one of them succeeds.
func TestACancelRacesWithTheClaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(300*time.Microsecond))
		h.boot()
		defer h.Stop()
		e := h.startExecutor("local", "i1", 64, succeed(2*time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		const races = 3000
		canceled := map[string]bool{}
		for i := range races {
			id := fmt.Sprintf("%016d", i)
			h.do(h.newItem(id, "hello", 3*time.Millisecond))
			time.Sleep(2500*time.Microsecond + time.Duration(i%11)*100*time.Microsecond)
			c := newCancel(h, id)
			answer, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{c}})
			if err != nil {
				t.Fatal(err)
			}
			canceled[eventlog.PrefixItem+id] = answer.Results[0].Err == nil
		}
		time.Sleep(10 * time.Second)
		synctest.Wait()
		v := h.judge()
		v.AllEnded()
		succeeded, failed := 0, 0
		for id, ok := range canceled {
			i := v.Items[id]
			if ok {
				succeeded++
			} else {
				failed++
			}
			if ok && len(i.Claims) > 0 || !ok && len(i.Claims) == 0 {
				t.Errorf("item %s: the cancel succeeded: %v, but the item has %d claims", id, ok, len(i.Claims))
			}
		}
		if succeeded < races/10 || failed < races/10 || len(v.Violations) > 0 {
			t.Fatalf("%d cancels succeeded and %d were refused, want at least 300 of each; violations: %v", succeeded, failed, v.Violations)
		}
		t.Logf("%d races: %d cancels succeeded, %d were refused", races, succeeded, failed)
	})
}

// If the clock jumps back before an item is claimed, the item waits until it is due again.
func TestAnItemWaitsAgainIfTheClockJumpsBack(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		h.do(h.newItem("0000000000000001", "hello", time.Second))
		time.Sleep(2 * time.Second) // the item is due, but there is no executor
		h.clockOffset.Store(int64(-10 * time.Second))
		e := h.startExecutor("local", "i1", 2, succeed(time.Millisecond))
		defer e.kill()
		time.Sleep(5 * time.Second)
		if got := h.status("0000000000000001"); got != projection.Queued {
			t.Fatalf("after the clock jumped back, the item is %v, want Queued", got)
		}
		time.Sleep(10 * time.Second)
		h.judge().AllEnded()
		if got := h.status("0000000000000001"); got != projection.Completed {
			t.Fatalf("when it was due again, the item became %v, want Completed", got)
		}
	})
}
