package service

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
)

// testWorkers are workers whose calls end when the test says so.
type testWorkers struct {
	*workers
	end     chan bool // each value ends a call
	mu      sync.Mutex
	started []string // the names of the calls
	refused []string
}

func newTestWorkers(most int) *testWorkers {
	return &testWorkers{workers: newWorkers(lifecycle.New(), most), end: make(chan bool)}
}

// call sends a request whose body has size bytes.
func (w *testWorkers) call(caller, name string, size int) {
	note := func(list *[]string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		*list = append(*list, name)
	}
	w.take(call{
		caller: caller, size: size,
		do:     func() { note(&w.started); <-w.end },
		refuse: func(bool) { note(&w.refused) },
	})
}

// finish ends n calls, one after the other.
func (w *testWorkers) finish(n int) {
	for range n {
		w.end <- true
		synctest.Wait()
	}
}

// A caller with a thousand requests delays the requests of others by one call each.
func TestCallersTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestWorkers(2)
		for n := range 1000 {
			w.call("greedy", fmt.Sprint("greedy ", n), 0)
		}
		for n := range 2 {
			w.call("ann", fmt.Sprint("ann ", n), 0)
			w.call("bob", fmt.Sprint("bob ", n), 0)
		}
		synctest.Wait()
		slices.Sort(w.started) // the first two start at the same time
		w.finish(7)
		if got, want := strings.Join(w.started, ", "), "greedy 0, greedy 1, greedy 2, ann 0, bob 0, greedy 3, ann 1, bob 1, greedy 4"; got != want {
			t.Errorf("the calls start in the order %s\nwant %s", got, want)
		}
		w.finish(1000 + 4 - 7)
		if len(w.started) != 1004 || len(w.refused) > 0 {
			t.Errorf("%d calls were carried out and %d refused, want 1004 and 0", len(w.started), len(w.refused))
		}
		w.close()
	})
}

// Waiting requests may use a limited amount of memory. When it is full, a request of the caller that uses most of it
// is refused, even if another caller has sent the last one.
func TestTheCallerThatFillsTheQueueIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestWorkers(1)
		w.call("greedy", "first", 0)
		for n := range waitingBytesMax / api.RequestBytesMax {
			w.call("greedy", fmt.Sprint("greedy ", n), api.RequestBytesMax-callOverhead)
		}
		synctest.Wait()
		if len(w.refused) > 0 {
			t.Fatalf("%v were refused before the queue was full", w.refused)
		}
		w.call("ann", "ann", 0)
		if got, want := strings.Join(w.refused, ", "), fmt.Sprint("greedy ", waitingBytesMax/api.RequestBytesMax-1); got != want {
			t.Errorf("%s was refused, want %s", got, want)
		}
		w.finish(3)
		if !slices.Contains(w.started, "ann") {
			t.Errorf("the calls %v were started, want that of ann among them", w.started)
		}
		w.close()
		close(w.end)
	})
}

// A node that stops finishes the current calls, and refuses waiting and new ones.
func TestAStopRefusesWaitingCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestWorkers(1)
		for n := range 3 {
			w.call("ann", fmt.Sprint(n), 0)
		}
		synctest.Wait()
		w.close()
		w.call("ann", "late", 0)
		w.finish(1)
		w.life.Stop()
		if started, refused := fmt.Sprint(w.started), fmt.Sprint(w.refused); started != "[0]" || refused != "[1 2 late]" {
			t.Errorf("the calls %s were started and %s refused, want [0] and [1 2 late]", started, refused)
		}
	})
}

func TestIdleWorkersTakeTheNextCallsAndEndWithClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestWorkers(4)
		for range 3 {
			for range 6 {
				w.call("ann", "call", 0)
			}
			synctest.Wait()
			w.finish(6)
			synctest.Wait()
			if len(w.idle) != 4 {
				t.Errorf("%d workers are idle, want 4", len(w.idle))
			}
		}
		if len(w.started) != 18 {
			t.Errorf("%d calls were carried out, want 18", len(w.started))
		}
		w.close()
		w.life.Stop()
	})
}

func TestCallersAreIdentifiedByTheirReplySubjects(t *testing.T) {
	for reply, caller := range map[string]string{
		"_INBOX.abc.1":         "_INBOX.abc",
		"_INBOX.abc":           "_INBOX.abc",
		"orders.inbox.abc.x.1": "orders.inbox.abc.x",
		"":                     "",
	} {
		if got := callerOf(reply); got != caller {
			t.Errorf("the caller with the reply subject %q is %q, want %q", reply, got, caller)
		}
	}
}
