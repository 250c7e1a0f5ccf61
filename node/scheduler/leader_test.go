package scheduler_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// The leader goes on after its context has ended, until another node is elected. That node has all earlier changes.
func TestAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		n1, n2 := h.join("n1", memlog.Faults{}), h.join("n2", memlog.Faults{})
		if hasItem(t, n1, "0000000000000001") { // a read needs no leader
			t.Error("the node knows an item that was never created")
		}
		wantLeader(t, "n1", decide(t, n1, h.newUser("ann"))) // itself, so that callers try again
		end := h.lead(n1)
		h.createFunction("hello", "code")
		end()
		time.Sleep(time.Minute)
		h.do(h.newItem("0000000000000001", "hello", time.Hour))
		wantLeader(t, "n1", decide(t, n2, h.newUser("ann")))
		_, kept := n1.Election()
		h.lead(n2)
		h.do(h.newItem("0000000000000002", "hello", time.Hour))
		wantLeader(t, "n2", decide(t, n1, h.newUser("ann")))
		for _, n := range []*scheduler.Scheduler{n1, n2} {
			if !hasItem(t, n, "0000000000000001") || !hasItem(t, n, "0000000000000002") || n.Leader() != "n2" {
				t.Errorf("the leader is %s, and an item is missing or not; want n2 and both items", n.Leader())
			}
		}
		if kept.Err() == nil {
			t.Error("the context of the former election has not ended")
		}
		h.judge().Owned("n2")
	})
}

// HandOver returns when everything that was decided is stored. If no other node is elected, the leader goes on after
// resume, also with an executor that came just before.
func TestHandOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		n1 := h.join("n1", delayAppends(time.Second))
		h.lead(n1)
		h.createFunction("hello", "code")
		created := make(chan error, 1)
		go func() { created <- decide(t, n1, h.newItem("0000000000000001", "hello", 2*time.Second)) }()
		e := h.startExecutor("local", "i1", 1, succeed(time.Millisecond), func(e *executor) { e.unanswered = 1 })
		defer e.kill()
		time.Sleep(100 * time.Millisecond)
		resume, err := n1.HandOver(withTimeout(t))
		if err != nil {
			t.Fatal(err)
		}
		if !h.isStored("belfry.item.created", eventlog.PrefixItem+"0000000000000001") {
			t.Error("HandOver returned before the item was stored")
		}
		if err := <-created; err != nil {
			t.Error(err)
		}
		wantLeader(t, "n1", decide(t, n1, h.newUser("ann")))
		time.Sleep(10 * time.Second)
		if got := h.status("0000000000000001"); got != projection.Queued {
			t.Errorf("during the handover, the item is %v, want Queued", got)
		}
		resume()
		time.Sleep(10 * time.Second)
		if got := h.status("0000000000000001"); got != projection.Completed {
			t.Errorf("after resume, the item is %v, want Completed", got)
		}
		h.judge().Owned("n1")
	})
}

// If two nodes lead at once, each answer holds and each item runs once. The one that goes on leads in the end.
func TestTwoNodesLeadAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		slow := delayAppends(5 * time.Millisecond)
		nodes := []*scheduler.Scheduler{h.join("n1", slow), h.join("n2", slow)}
		e := h.startExecutor("local", "i1", 8, succeed(300*time.Millisecond))
		defer e.kill()
		end := h.lead(nodes[0])
		h.createFunction("hello", "code")
		go nodes[1].Lead(t.Context())
		var acknowledged []string
		for n := range 1000 {
			id := fmt.Sprintf("%016d", n)
			if decide(t, nodes[n%2], h.newItem(id, "hello", time.Second)) == nil {
				acknowledged = append(acknowledged, eventlog.PrefixItem+id)
			}
			time.Sleep(10 * time.Millisecond)
		}
		end()
		time.Sleep(time.Minute)
		v := h.judge()
		if v.Owned("n2"); v.Openings < 4 || len(acknowledged) < 100 {
			t.Fatalf("got %d elections and %d items, so this test proves nothing", v.Openings, len(acknowledged))
		}
		if v.AllEnded(); len(v.Violations) > 0 {
			t.Error(v.Violations)
		}
		for _, id := range acknowledged {
			if i := v.Items[id]; i == nil || len(i.Claims) != 1 {
				t.Errorf("item %s is %+v, want one claim", id, i)
			}
		}
	})
}

// A busy leader whose context has ended lets another node be elected, though its own appends are faster.
func TestABusyLeaderIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		n1, n2 := h.join("n1", delayAppends(2*time.Millisecond)), h.join("n2", delayAppends(3*time.Millisecond))
		end := h.lead(n1)
		h.createFunction("hello", "code")
		for worker := range 50 {
			go func() {
				for n := 0; decide(t, n1, h.newItem(fmt.Sprintf("%08d%08d", worker, n), "hello", time.Hour)) == nil; n++ {
				}
			}()
		}
		time.Sleep(100 * time.Millisecond)
		end()
		h.lead(n2)
		time.Sleep(time.Second)
		h.judge().Owned("n2")
	})
}

// A node whose election is followed by another one before it learns the outcome leads when the other node gives up.
func TestAnElectionThatIsOutdatedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		begun := time.Now()
		n1 := h.join("n1", memlog.Faults{BeforeAppend: func(string, string) memlog.Fault {
			if time.Since(begun) > 0 {
				return memlog.Fault{}
			}
			return memlog.Fault{Kind: memlog.AckLost, Delay: time.Second}
		}})
		n2 := h.join("n2", memlog.Faults{})
		go n1.Lead(t.Context())
		time.Sleep(500 * time.Millisecond)
		end := h.lead(n2)
		time.Sleep(time.Second)
		end()
		h.waitLeader(n1)
		h.judge().Owned("n1")
	})
}

// A leader whose state was damaged by a defect reads the log again, and goes on.
func TestALeaderGoesOnAfterADefect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		n1, n2 := h.join("n1", memlog.Faults{}), h.join("n2", memlog.Faults{})
		h.lead(n1)
		e := h.startExecutor("local", "i1", 2, succeed(10*time.Second))
		defer e.kill()
		h.createFunction("hello", "code")
		h.do(h.newItem("0000000000000001", "hello", 0))
		time.Sleep(5 * time.Second) // it runs
		broken := h.newItem("0000000000000002", "hello", 0)
		h.spoil()
		if err := decide(t, n1, broken); !api.Is(err, api.Internal) {
			t.Errorf("the command got the error %v, want internal", err)
		}
		h.do(broken)
		time.Sleep(time.Minute)
		h.compareStates(n2, n1)
		v := h.judge()
		if v.AllEnded(); len(v.Violations) > 0 || v.Openings != 1 || len(v.Items) != 2 {
			t.Errorf("got %d elections, %d items and the violations %v, want one election and 2 items", v.Openings, len(v.Items), v.Violations)
		}
		for id, i := range v.Items {
			if len(i.Claims) != 1 {
				t.Errorf("item %s was claimed %d times, want once", id, len(i.Claims))
			}
		}
	})
}
