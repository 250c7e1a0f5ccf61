package scheduler_test

import (
	"bytes"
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
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// createUnderLoad has several callers create items that are due at once. It calls created after each answer.
func (h *harness) createUnderLoad(created func(id string)) {
	var callers sync.WaitGroup
	for caller := range 10 {
		callers.Go(func() {
			for n := range 30 {
				id := fmt.Sprintf("%08d%08d", caller, n)
				h.do(h.newItem(id, "hello", time.Millisecond))
				created(eventlog.PrefixItem + id)
			}
		})
	}
	callers.Wait()
}

// The store never has a commit that the log lacks, whether the node stops or fails.
func TestACheckpointWaitsForItsCommit(t *testing.T) {
	for name, end := range map[string]func(*harness){
		"the node stops": func(*harness) {},
		"the node fails": func(h *harness) { h.Fail(errors.New("a failure")) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var outage atomic.Bool
				h := newHarness(t, memlog.Faults{BeforeAppend: func(string, string) memlog.Fault {
					if outage.Load() {
						return memlog.Fault{Kind: memlog.Lost, Delay: time.Second}
					}
					return memlog.Fault{}
				}})
				h.store, h.saveRows = store.InMemory(), 1
				h.boot()
				h.createFunction("hello", "code")
				want := h.sample(h.Scheduler)
				outage.Store(true)
				go func() { _ = decide(t, h.Scheduler, h.newItem("lost", "hello", time.Hour)) }()
				time.Sleep(10 * time.Second)
				if got := h.sample(h.Scheduler); got != want {
					t.Errorf("a query sees %+v, want %+v without the open commit", got, want)
				}
				end(h)
				h.Stop()
				if state := h.stateOf(h.open(h.store)); state.Seq() != want.Seq || state.Job(eventlog.PrefixItem+"lost") != nil {
					t.Errorf("the store has the log up to %d, want %d", state.Seq(), want.Seq)
				}
			})
		})
	}
}

// Each view has what was acknowledged, and is the fold of the log up to a commit. That holds on a standby, too.
func TestAQuerySeesEachAcknowledgedChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.saveRows = 1000
		nodes := []*scheduler.Scheduler{h.join("n1", delayAppends(time.Millisecond)), h.join("n2", memlog.Faults{})}
		h.lead(nodes[0])
		e := h.startExecutor("local", "i1", 8, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		var hashes sync.Map
		began := time.Now()
		h.createUnderLoad(func(id string) {
			for _, node := range nodes {
				err := node.Query(withTimeout(t), func(v *projection.Snapshot) error {
					if hashes.Store(v.Seq(), v.Hash()); v.Job(id) == nil {
						return errors.New("it lacks " + id)
					}
					return nil
				})
				if err != nil {
					t.Errorf("a query after the answer: %v", err)
				}
			}
		})
		if took := time.Since(began); took > 900*time.Millisecond {
			t.Errorf("the callers took %s, want that none waits for the housekeeping", took)
		}
		state := projection.NewState()
		for _, c := range h.commits() {
			want := h.hashOf(h.fold(state, c.Seq))
			if got, seen := hashes.Load(c.Seq); seen && got != want {
				t.Fatalf("the view at %d differs from the fold of the log", c.Seq)
			}
		}
	})
}

// A query cuts a checkpoint while the second item's commit waits for the first one's. The third item must not join it.
func TestACheckpointHasWholeCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(10*time.Millisecond))
		h.saveRows = 0
		h.boot()
		defer h.Stop()
		h.createFunction("hello", "code")
		var callers sync.WaitGroup
		for _, call := range []func(){
			func() { h.createLater("first", 1) },
			func() { h.createLater("second", 1) },
			func() { h.wantStateOfLog(h.Scheduler) },
			func() { h.createLater("third", 1) },
		} {
			callers.Go(call)
			time.Sleep(2 * time.Millisecond)
		}
		callers.Wait()
	})
}

// A commit of results waits a moment for more. A cut ends that, and must not leave the commit lying.
func TestACheckpointDelaysNoCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.saveRows = 1
		h.boot()
		defer h.Stop()
		e := h.startExecutor("local", "i1", 1, succeed(100*time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		h.do(h.newItem("one", "hello", 1300*time.Millisecond))
		if time.Sleep(1410 * time.Millisecond); !h.isStored("belfry.item.completed", eventlog.PrefixItem+"one") {
			t.Error("the result is not stored after 10 ms")
		}
	})
}

// A job in memory is the same value for each reader. One from the store is decoded anew.
func TestSavedJobsLeaveMemoryUnlessTheyRun(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 1, succeed(time.Hour))
		defer e.kill()
		h.createFunction("hello", "code")
		h.do(h.newItem("runs", "hello", 0), h.newItem("waits", "hello", time.Hour), h.newItem("ended", "hello", time.Hour), newCancel(h, "ended"))
		for _, saved := range []bool{false, true} {
			err := h.Look(func(s *projection.State) {
				for id, leaves := range map[string]bool{"sci_runs": false, "sci_waits": true, "sci_ended": true} {
					if first, second := s.Job(id), s.Job(id); first == nil || (first != second) != (saved && leaves) {
						t.Errorf("saved: %t; memory has %s: %t", saved, id, first == second)
					}
				}
			})
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(5 * time.Second)
		}
	})
}

// The leader and the standbys cut at other moments, and all at each sequence of an audit.
func TestMembersCompareTheirStatesUnderLoad(t *testing.T) {
	for name, differs := range map[string]bool{"they agree": false, "one differs": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				h.auditEvery, h.saveRows = 7, 100
				var published atomic.Uint64
				stop, _ := h.bus.Subscribe("belfry.hash.*.*", func(string, []byte) { published.Add(1) })
				defer stop()
				late := memlog.Faults{BeforeDeliver: func(seq uint64) time.Duration { // so one turn folds many commits
					if seq == 3 {
						return 500 * time.Millisecond
					}
					return 0
				}}
				nodes := []*scheduler.Scheduler{h.join("n1", delayAppends(time.Millisecond)), h.join("n2", memlog.Faults{}), h.join("n3", late)}
				h.lead(nodes[0])
				e := h.startExecutor("local", "i1", 8, succeed(time.Millisecond))
				defer e.kill()
				h.createFunction("hello", "code")
				if synctest.Wait(); differs {
					_ = nodes[2].Look(func(s *projection.State) { s.Cluster().LastBackup++ })
				}
				h.createUnderLoad(func(string) {})
				var large []command.Command // they fill several commits in one turn
				for n := range 48 {
					large = append(large, h.newItem(fmt.Sprint("large", n), "hello", time.Hour, func(in *api.ItemInput) {
						in.Data = request(map[string]string{"x": strings.Repeat("x", 100_000)})
					}))
				}
				h.do(large...)
				time.Sleep(5 * time.Second)
				if got, want := published.Load(), 3*(h.LastSeq()/h.auditEvery); got != want || want < 9 {
					t.Errorf("%d hashes were published, want %d", got, want)
				}
				for n, node := range nodes {
					if err := node.Healthy(); (err != nil) != (differs && n == 2) {
						t.Errorf("node %d has the health %v", n+1, err)
					}
				}
			})
		})
	}
}

// The leader keeps what an executor or a caller has sent, a standby what the log has of it. Both must have the same bytes.
func TestTheSpellingOfDataAndResultsLeavesTheStatesEqual(t *testing.T) {
	const odd = `{ "b" : "\u00e9\/<\u2028\ud83d\ude00", "a" : [ 1.0, 1E2, -0 ] }`
	withStore(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 1, func(wire.Run) (wire.Outcome, time.Duration) { return wire.Outcome{}, time.Hour })
		defer e.kill()
		by, at := h.by("admin"), h.by("admin").Now
		c, err := command.NewCreate(by, eventlog.EntityItem, fmt.Appendf(nil, `{"name":"n","function":"hello","run_date_time":%q,"data":%s}`, at, odd), "sci_one")
		if err != nil {
			t.Fatal(err)
		}
		h.do(c)
		time.Sleep(2 * time.Second)
		partition := eventlog.PartitionOf(eventlog.EntityRun, "run_one")
		report := request(wire.Report{SpecVersion: "1.0", Type: wire.ReportType, Subject: "run_one", Data: wire.Outcome{
			Stream: streamID, Incarnation: "i1", Partition: partition, Run: "run_one", Attempt: 1, Kind: wire.Completed, Result: []byte(`"RESULT"`),
			Started: time.Now().Add(-1234567), Finished: time.Now(), Logs: []wire.LogLine{{Time: time.Now().Add(-1), Stream: "stdout", Text: "\x00é"}},
		}})
		_ = h.bus.Publish(wire.DefaultPrefix.ReportSubject("local", partition), bytes.Replace(report, []byte(`"RESULT"`), []byte(odd), 1))
		time.Sleep(time.Second)
		h.wantStatuses(map[string]projection.Status{"one": projection.Completed})
		h.judge()
	})
}
