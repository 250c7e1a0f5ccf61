package scheduler_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/testing/memlog"
)

// Only the leader makes strong reads. One that is cut off together with the former leader of the stream has old data (P3),
// so its strong reads fail.
func TestAStrongReadIsCurrent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		var past atomic.Uint64 // the last sequence that n1 can read; 0 while it is connected
		healed := make(chan struct{})
		n1 := h.join("n1", memlog.Faults{
			Past: past.Load,
			BeforeAppend: func(string, string) memlog.Fault {
				if past.Load() != 0 {
					return memlog.Fault{Kind: memlog.Lost, Delay: 100 * time.Millisecond}
				}
				return memlog.Fault{}
			},
			BeforeDeliver: func(seq uint64) time.Duration {
				if last := past.Load(); last != 0 && seq > last {
					<-healed
				}
				return 0
			},
		})
		n2 := h.join("n2", memlog.Faults{})
		h.lead(n1)
		h.createFunction("hello", "code")
		past.Store(n1.LastSeq())
		h.lead(n2)
		h.do(h.newItem("0000000000000001", "hello", time.Hour))
		if hasItem(t, n1, "0000000000000001") {
			t.Fatal("n1 has the new item already, so this test proves nothing")
		}
		read := make(chan error)
		go func() { read <- n1.StrongRead(withTimeout(t)) }()
		time.Sleep(10 * time.Second)
		past.Store(0)
		close(healed)
		wantLeader(t, "n2", <-read)
		wantLeader(t, "n2", n1.StrongRead(withTimeout(t)))
		if err := n2.StrongRead(withTimeout(t)); err != nil || !hasItem(t, n2, "0000000000000001") {
			t.Errorf("on the leader, a strong read returned the error %v or lacks the item", err)
		}
		h.compareStates(n2, n1)
		if v := h.judge(); v.Markers != 1 {
			t.Errorf("got %d markers, want one for the read on the leader", v.Markers)
		}
	})
}

// Simultaneous strong reads share a marker. A commit that is not sent yet also serves as one.
func TestStrongReadsShareAMarker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		var appends atomic.Int64
		n1 := h.join("n1", memlog.Faults{BeforeAppend: func(string, string) memlog.Fault {
			appends.Add(1)
			return memlog.Fault{Kind: memlog.Delayed, Delay: 5 * time.Millisecond}
		}})
		h.lead(n1)
		before := appends.Load()
		const readers = 1000
		var all sync.WaitGroup
		for n := range readers {
			all.Go(func() {
				time.Sleep(time.Duration(n) * 10 * time.Microsecond) // the readers start over the time of two appends
				if err := n1.StrongRead(withTimeout(t)); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		if n := appends.Load() - before; n > 4 {
			t.Errorf("%d strong reads within 10 ms appended %d commits, want at most 4", readers, n)
		}
		markers := h.judge().Markers
		all.Go(func() { h.createFunction("one", "code") })
		synctest.Wait() // this commit is being stored
		all.Go(func() { h.createFunction("two", "code") })
		synctest.Wait() // this commit is not sent yet
		if err := n1.StrongRead(withTimeout(t)); err != nil {
			t.Error(err)
		}
		all.Wait()
		if now := h.judge().Markers; now != markers {
			t.Errorf("got %d more markers, want 0: an unsent commit serves as one", now-markers)
		}
	})
}

// A strong read needs a commit that is sent after it began: another node may lead since the last one was stored.
func TestASentCommitIsNoMarker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		var slow atomic.Bool
		// While it is slow, an append of n1 is stored at once and acknowledged 3 s later.
		n1 := h.join("n1", memlog.Faults{
			BeforeAppend: func(string, string) memlog.Fault {
				if slow.Load() {
					return memlog.Fault{Kind: memlog.AckLost, Delay: 3 * time.Second}
				}
				return memlog.Fault{}
			},
			BeforeDeliver: func(uint64) time.Duration {
				if slow.Load() {
					return 10 * time.Second
				}
				return 0
			},
		})
		n2 := h.join("n2", memlog.Faults{})
		h.lead(n1)
		slow.Store(true)
		first := make(chan error, 1)
		go func() { first <- n1.StrongRead(withTimeout(t)) }()
		time.Sleep(time.Second) // its marker is stored
		h.lead(n2)
		slow.Store(false)
		wantLeader(t, "n2", n1.StrongRead(withTimeout(t)))
		if err := <-first; err != nil {
			t.Errorf("the first strong read returned the error %v", err)
		}
		if v := h.judge(); v.Markers != 1 {
			t.Errorf("got %d markers, want that of the first read", v.Markers)
		}
	})
}

// A node starts from its store although its last commit is a marker.
func TestARestartAfterAMarker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.store = store.InMemory()
		for range 3 {
			h.lead(h.join("n1", memlog.Faults{}))
			if err := h.StrongRead(withTimeout(t)); err != nil {
				t.Error(err)
			}
			h.Stop()
		}
		if v := h.judge(); v.Markers != 3 || v.Openings != 3 {
			t.Errorf("got %d markers and %d elections, want 3 of each", v.Markers, v.Openings)
		}
	})
}

// A strong read on a single node stores no marker.
func TestAStrongReadOnASingleNode(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		before := h.LastSeq()
		if err := h.StrongRead(withTimeout(t)); err != nil {
			t.Error(err)
		}
		if now := h.LastSeq(); now != before {
			t.Errorf("the log grew from %d to %d commits", before, now)
		}
	})
}
