package scheduler_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// createTasks creates functions that have the names of their tasks.
func (h *harness) createTasks(names ...string) {
	h.t.Helper()
	for _, name := range names {
		in := api.FunctionInput{Name: &name, Task: &eventlog.Task{Name: name}}
		h.made(command.NewCreate(h.by("admin"), eventlog.EntityFunction, request(in), eventlog.PrefixFunction+name))
	}
}

// serveApp starts an application executor with one slot, whose runs take a second. Spaces separate pools and tasks.
func (h *harness) serveApp(name, pools, tasks string, changes ...func(*executor)) *executor {
	changes = append(changes, func(e *executor) { e.load("shop", pools, tasks) })
	e := h.startExecutor(name, "i1", 1, succeed(time.Second), changes...)
	h.t.Cleanup(e.kill)
	return e
}

func (e *executor) load(module, pools, tasks string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.app = wire.NewApp(module, strings.Fields(pools), strings.Fields(tasks))
}

func inPool(pool string) func(*api.ItemInput) {
	return func(in *api.ItemInput) { in.Pool = &pool }
}

// wantReceived waits, and compares the sorted ids of all items that an executor has received.
func (h *harness) wantReceived(e *executor, want string) {
	h.t.Helper()
	time.Sleep(20 * time.Second)

	runs := strings.Join(slices.Sorted(maps.Keys(e.runs())), " ")
	if got := strings.ReplaceAll(runs, eventlog.PrefixRun, ""); got != want {
		h.t.Errorf("%s has received %q, want %q", e.name, got, want)
	}
}

func TestATaskGoesOnlyToAnExecutorWithItsNameAndItsPool(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		h.createTasks("add", "mail", "unknown")
		h.do(
			h.newItem("code", "hello", 0), h.newItem("add", "add", 0), h.newItem("unknown", "unknown", 0),
			h.newItem("mail", "mail", 0, inPool("other")), h.newItem("nowhere", "add", 0, inPool("other")),
			h.newItem("urgent", "add", 0, inPool("High/priority.v2")),
		)
		h.restart(time.Second) // the index rows must have the pools

		everywhere := h.serveApp("everywhere", wire.AllPools, "mail hello")
		usual := h.serveApp("usual", "default", "add")
		h.wantReceived(everywhere, "mail")
		h.wantReceived(usual, "add")

		h.wantReceived(h.serve(4, succeed(time.Second)), "code")
		h.wantReceived(h.serveApp("urgent", "low High/priority.v2", "add"), "urgent")
		if got := h.Status(t.Context()).In("default"); !slices.Equal(got, []string{"local"}) {
			t.Errorf("code is checked on %q, want only on local", got)
		}
		h.judge()
	})
}

func TestARunWaitsForAnExecutorWithItsTask(t *testing.T) {
	for name, remedy := range map[string]func(h *harness, old *executor){
		"a new executor starts": func(h *harness, _ *executor) { h.serveApp("new", "mail", "new") },
		"its first answers are lost": func(h *harness, _ *executor) {
			h.serveApp("new", "mail", "new", func(e *executor) { e.unanswered = 4 })
		},
		"the executor reloads": func(_ *harness, old *executor) { old.load("shop", "mail", "old new") },
		"the function names another task": func(h *harness, _ *executor) {
			h.updateFunction("new", api.FunctionInput{Task: &eventlog.Task{Name: "old"}})
		},
		"the item moves to another pool": func(h *harness, _ *executor) {
			h.do(h.edit(eventlog.EntityItem, `{"id":"`+eventlog.PrefixItem+`first","pool":"default"}`))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				h.createTasks("old", "new")
				old := h.serveApp("old", "mail", "old")
				h.serveApp("elsewhere", "default", "new")
				h.do(h.newItem("first", "new", 0, inPool("mail")), h.newItem("second", "old", 0, inPool("mail")))

				h.wantReceived(old, "second")
				if err := h.Unserved(); !strings.Contains(fmt.Sprint(err), "pool mail has the task new") {
					t.Errorf("Unserved returned %v, want the pool and the task", err)
				}

				remedy(h, old)
				time.Sleep(20 * time.Second)
				if got := h.status("first"); got != projection.Completed || h.Unserved() != nil {
					t.Errorf("the item is %v and Unserved returned %v, want Completed and nil", got, h.Unserved())
				}
				h.judge()
			})
		})
	}
}

func TestMissingTasksCostOtherRunsNothing(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createTasks("add")
		h.serveApp("x", "default", "add")
		for n := range 50 {
			name := fmt.Sprint("missing", n)
			h.createTasks(name)
			h.burst(name, name+"x", 4, func(in *api.ItemInput) { in.Priority = new(5) })
		}
		time.Sleep(5 * time.Second)

		h.do(h.newItem("add", "add", time.Second))
		if got := h.examinedIn(10 * time.Second); got != 1 || h.status("add") != projection.Completed {
			t.Errorf("the item is %v after %d runs were examined, want Completed after 1", h.status("add"), got)
		}
		if got := h.Status(t.Context()).Ready; got != 200 {
			t.Errorf("the status counts %d waiting runs, want 200", got)
		}
	})
}

func TestABusyExecutorDoesNotBlockTheTasksOfAnother(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		h.createTasks("old", "new")
		h.serveApp("new", "default", "new")
		old := h.serveApp("old", "default", "old")

		h.burst("new", "new", 60, func(in *api.ItemInput) { in.Priority = new(5) })
		h.do(h.newItem("old", "old", 5*time.Second))
		h.wantReceived(old, "old")
	})
}

func TestThePoolsOfAnExecutorTakeTurns(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createTasks("add")
		for _, pool := range []string{"a", "b", "c"} {
			h.burst("add", pool, 3, inPool(pool))
			time.Sleep(time.Second)
		}

		h.serveApp("x", "a b c", "add")
		time.Sleep(20 * time.Second)
		if got, want := h.claims("").order(), "a0000 b0000 c0000 a0001 b0001 c0001 a0002 b0002 c0002"; got != want {
			t.Errorf("got the order %s, want %s", got, want)
		}
	})
}

func TestALimitHoldsWhileTheQueueForgetsIdlePools(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.createTasks("add", "slow")
		h.createLimit(`"functions":["slow"],"concurrency":1`)
		h.serveApp("a", "a", "slow")
		h.serveApp("b", "b", "slow")
		time.Sleep(1500 * time.Millisecond) // so a run is open at each housekeeping
		h.burst("slow", "slowa", 5, inPool("a"))
		h.burst("slow", "slowb", 5, inPool("b"))

		var items []command.Command
		for n := range 1100 {
			name := fmt.Sprint("p", n)
			items = append(items, h.newItem(name, "add", 0, inPool(name), func(in *api.ItemInput) { in.StartWithin = new("1s") }))
		}
		h.do(items...)
		time.Sleep(30 * time.Second)

		if slow := h.claims("slow"); len(slow) != 10 || slow.mostAtOnce() != 1 {
			t.Errorf("%d runs have started, %d at once; want 10 and 1", len(slow), slow.mostAtOnce())
		}
		idle := scheduler.PoolStatus{Executors: 1, Slots: 1}
		if got := h.Status(t.Context()).Pools; !maps.Equal(got, map[string]scheduler.PoolStatus{"app:a": idle, "app:b": idle}) {
			t.Errorf("the status has the pools %v, want those of the executors", got)
		}
	})
}

func TestTheDrainOfANodeCoversItsApplicationExecutor(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		h.createTasks("add")
		h.createFunction("hello", "code")
		app := h.serveApp("n1-app", "default", "add")
		namesake := h.startExecutor("n2-app", "i1", 1, succeed(time.Second))
		defer namesake.kill()

		h.drain(api.ClusterDrain{Name: "n1"})
		h.drain(api.ClusterDrain{Name: "n2"})
		h.do(h.newItem("add", "add", 0), h.newItem("code", "hello", 0))
		h.wantReceived(app, "")
		h.wantReceived(namesake, "code")

		h.drain(api.ClusterDrain{Name: "n1", Undo: true})
		h.wantReceived(app, "add")
	})
}

func TestALostExecutorFailsOnlyTheTasksThatHadASlot(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createTasks("add")
		h.do(h.edit(eventlog.EntityFunction, `{"id":"fun_add","on_executor_loss":"fail"}`))
		e := h.serveApp("x", "a b", "add", func(e *executor) {
			e.run = succeed(time.Millisecond)
			e.changeHeartbeat = func(beat *wire.Heartbeat) { beat.Windows["local"] = 100 }
		})
		time.Sleep(2 * time.Second)

		h.burst("add", "a", 50, inPool("a"))
		h.burst("add", "b", 50, inPool("b"))
		time.Sleep(10500 * time.Microsecond) // in the middle of a run
		e.kill()
		time.Sleep(time.Minute)

		if got := h.Status(t.Context()).Items; got[api.Failed] != 1 || got[api.Completed] == 0 {
			t.Errorf("the items are %v, want one failure after some have completed", got)
		}
	})
}

func TestTheLogWarnsOfMistakesInADeploy(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		logged := h.listen()
		h.restart(time.Second)
		h.serveApp("old", "default", "add")
		e := h.serveApp("new", "default", "add mail")
		time.Sleep(3 * time.Second)
		h.createTasks("add", "mail")
		time.Sleep(time.Minute)
		if logged.have("WARN") {
			t.Errorf("a rolling deploy has caused a warning:\n%s", logged)
		}

		e.load("blog", wire.AllPools, "publish")
		h.do(h.newItem("mail", "mail", 5*time.Second))
		time.Sleep(time.Minute)
		for _, want := range []string{`belfry apply --app MODULE" executor=new task=publish`, "pool=default app=blog other_app=shop", "task=mail pool=default"} {
			if !logged.have(want) {
				t.Errorf("%q is missing in the log:\n%s", want, logged)
			}
		}
	})
}
