package scheduler_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

func (h *harness) cancel(run string) {
	h.t.Helper()
	if _, err := h.CancelRun(withTimeout(h.t), nil, h.by("admin"), run, "not needed"); err != nil {
		h.t.Fatal(err)
	}
}

// A run calls two others, which call 500 each. 50 of these run, and the rest are queued.
func TestACancelEndsAllCalls(t *testing.T) {
	setting.Long(t)
	withPlayer(t, func(h *harness, _ *player, _ *executor) {
		h.createFunction("leaf", "1m")
		h.createFunction("branch", "valstorm.call_each leaf 500")
		h.begin("valstorm.call_each branch 2")
		h.after(5*time.Second, "Queued: wait 1 Waiting")
		if got := h.calls(); got != "map[Processing:50 Queued:952]" {
			t.Fatalf("the calls are %s", got)
		}
		h.cancel("run_one")
		h.after(100*time.Millisecond, "Canceled: wait 1 Canceled")
		if got := h.calls(); got != "map[Canceled:1002]" {
			t.Errorf("the calls are %s, want all canceled", got)
		}
	})
}

// The executor ignores the cancel of the first leader, which has only that in its memory.
func TestTheNextLeaderCancelsTheCallsOfACanceledRun(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, e *executor) {
		hang := func(hung bool) { e.mu.Lock(); e.hung = hung; e.mu.Unlock() }
		hang(true)
		h.createFunction("leaf", "1m")
		h.begin("valstorm.call_each leaf 3")
		time.Sleep(5 * time.Second)
		h.cancel("run_one")
		h.Stop()
		synctest.Wait()
		hang(false)
		h.boot()
		h.after(3*time.Second, "Canceled: wait 1 Canceled")
		if got := h.calls(); got != "map[Canceled:3]" {
			t.Errorf("the calls are %s, want all canceled", got)
		}
	})
}

// replay appends the first commits of a log to that of a new harness, as if the leader had died after them.
func (h *harness) replay(commits int) *harness {
	h.t.Helper()
	next := newHarness(h.t, memlog.Faults{})
	next.processes = h.processes
	for seq := range uint64(commits) {
		m, err := h.log.Get(h.t.Context(), seq+1)
		if err == nil {
			err = next.log.Append(h.t.Context(), m.Node, seq, m.ID, m.Body)
		}
		if err != nil {
			h.t.Fatal(err)
		}
	}
	return next
}

// An automation calls a function with steps twice. After each commit of that, a new leader with a new executor goes on.
func TestANewLeaderGoesOnAfterEachCommit(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, _ *executor) {
		h.createFunction("leaf", "valstorm.step a\nvalstorm.sleep 2s\nvalstorm.step b")
		c, err := command.NewCreate(h.by("admin"), eventlog.EntityAutomation, []byte(
			`{"name":"both","steps":[{"name":"each","function":"leaf","each":"[1,2]"},{"name":"reply","wait":{"signal":["yes"]}}]}`), "aut_both")
		if err != nil {
			t.Fatal(err)
		}
		h.do(c, h.newItem("one", "", time.Second, func(i *api.ItemInput) { i.Function, i.Automation = nil, &api.RefInput{IDOrName: "both"} }))
		h.signal("one", "yes")
		first := len(h.commits())
		h.after(10*time.Second, "Completed: each Completed, reply Completed")
		for commits := first; commits < len(h.commits()); commits++ {
			next := h.replay(commits)
			next.boot()
			e := newPlayer(next).start("local", "i2")
			next.after(10*time.Second, "Completed: each Completed, reply Completed")
			if got := next.calls(); got != "map[Completed:2]" {
				t.Errorf("after %d commits: the calls are %s, want two completed", commits, got)
			}
			next.judge()
			e.kill()
			next.Stop()
		}
	})
}

// wantStoresFit checks foldWithRestarts. It returns how often the calls of the item one were half started.
func (h *harness) wantStoresFit() (halfStarted int) {
	h.foldWithRestarts(func(state *projection.State) {
		if job := state.Job(eventlog.PrefixItem + "one"); job != nil && job.HasCallsToStart() && job.Progress().Calls.Next > 0 {
			halfStarted++
		}
	})
	return halfStarted
}

// The leader folds its events before they are written, a standby after they were read.
func TestCallsGiveAllNodesAndStoresTheSameState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		leader, standby := h.join("n1", memlog.Faults{}), h.join("n2", memlog.Faults{})
		h.lead(leader)
		newPlayer(h).start("local", "i1")
		h.createFunction("leaf", "10s")
		h.begin("valstorm.step a raises\nvalstorm.call_each leaf 60\nvalstorm.call_each leaf 0\nvalstorm.wait_for yes")
		h.signal("one", "other")
		time.Sleep(15 * time.Second)
		if got := h.calls(); got != "map[Completed:50 Processing:10]" {
			t.Fatalf("the calls are %s", got)
		}
		h.compareStates(leader, standby)
		h.after(10*time.Second, "Queued: a Failed, wait 2 Completed, wait 3 Completed, wait 4 Waiting")
		h.compareStates(leader, standby)
		h.wantStoresFit()
		h.judge()
	})
}

// The data of the calls does not fit one commit.
func TestTheNextLeaderStartsTheRestOfTheCalls(t *testing.T) {
	setting.Long(t)
	withPlayer(t, func(h *harness, _ *player, e *executor) {
		e.kill()
		time.Sleep(10 * time.Second)
		h.createFunction("leaf", "1s")
		c, err := command.NewCreate(h.by("admin"), eventlog.EntityAutomation, []byte(`{"name":"all","steps":[{"name":"each","function":"leaf","each":"data.all"}]}`), "aut_all")
		if err != nil {
			t.Fatal(err)
		}
		h.do(c, h.newItem("one", "", 0, func(i *api.ItemInput) {
			i.Function, i.Automation, i.Data = nil, &api.RefInput{IDOrName: "all"}, request(map[string][]int{"all": make([]int, api.CallsMax)})
		}))
		h.after(time.Second, "Queued: each Waiting")
		next := h.replay(len(h.commits()) - 1)
		if next.wantStoresFit() == 0 {
			t.Fatal("the calls are not half started")
		}
		next.boot()
		defer next.Stop()
		next.after(time.Second, "Queued: each Waiting")
		if got := next.calls(); got != "map[Queued:1000]" {
			t.Errorf("the calls are %s, want 1000 queued", got)
		}
		next.judge()
	})
}

func TestTheCallsOfAnAutomationHaveTheRetryAndTimeoutOfTheirStep(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, e *executor) {
		h.createFunction("leaf", "1s")
		c, err := command.NewCreate(h.by("admin"), eventlog.EntityAutomation, []byte(
			`{"name":"two","steps":[{"name":"own","function":"leaf","retry":{"max_attempts":5},"timeout":"7s"},{"name":"default","function":"leaf"}]}`), "aut_two")
		if err != nil {
			t.Fatal(err)
		}
		h.do(c, h.newUser("ada"), h.newItem("one", "", 0, func(i *api.ItemInput) {
			i.Function, i.Automation, i.RunningUser, i.Retry = nil, &api.RefInput{IDOrName: "two"}, &api.RefInput{IDOrName: "ada"}, &api.RetryInput{MaxAttempts: new(3)}
		}))
		h.after(10*time.Second, "Completed: own Completed, default Completed")
		e.mu.Lock()
		defer e.mu.Unlock()
		for n, want := range []string{"ada 5 7000", "ada 3 300000"} {
			if got := fmt.Sprint(e.received[n].UserID, " ", e.received[n].MaxAttempts, " ", e.received[n].TimeoutMS); got != want {
				t.Errorf("call %d has the user, attempts and timeout %s, want %s", n, got, want)
			}
		}
	})
}
