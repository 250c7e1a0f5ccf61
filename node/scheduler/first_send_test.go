package scheduler_test

import (
	"fmt"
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

func (h *harness) serveTasks(tasks ...wire.Task) *executor {
	e := h.startExecutor("app", "i1", 1, succeed(time.Second), func(e *executor) { e.define("default", "", tasks...) })
	h.t.Cleanup(e.kill)
	time.Sleep(time.Second)
	return e
}

func (h *harness) refusalOf(c command.Command) error {
	h.t.Helper()
	answer, err := h.Do(h.t.Context(), scheduler.Request{Commands: []command.Command{c}})
	if err != nil {
		h.t.Fatal(err)
	}
	return answer.Results[0].Err
}

// wantRegistered compares the sorted names of the functions that Belfry has created.
func (h *harness) wantRegistered(want ...string) {
	h.t.Helper()
	var got []string
	h.see(func(s *projection.State) {
		for _, r := range s.Records(eventlog.EntityFunction) {
			if r.Header().CreatedBy == eventlog.System {
				got = append(got, r.Header().Name)
			}
		}
	})

	slices.Sort(got)
	if !slices.Equal(got, want) {
		h.t.Errorf("Belfry has created the functions %q, want %q", got, want)
	}
}

func TestTheFirstSendCreatesAFunctionWithItsLimitAndItsHandlers(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		settings := api.Fields{"timeout": api.JSON("7s"), "on_failure": api.JSON("refund")}
		tasks := []wire.Task{{Name: "pay", OnAbort: "aborted", Rate: "5/1s", Settings: settings}, {Name: "refund", OnAbort: "aborted"}, {Name: "aborted"}}
		for n := range 2000 { // they fill several messages
			tasks = append(tasks, wire.Task{Name: fmt.Sprint("other", n), Description: strings.Repeat("x", 500)})
		}
		e := h.serveTasks(tasks...)

		h.do(h.newItem("a", "pay", 0), h.newItem("b", "pay", 0))

		h.wantReceived(e, "a b")
		h.wantRegistered("aborted", "pay", "refund")
		if got := e.runs()["run_a"][0]; got.TimeoutMS != 7000 || got.Limit == "" {
			t.Errorf("the run has the timeout %d and the limit %q", got.TimeoutMS, got.Limit)
		}
		h.judge()
	})
}

func TestARefusedSendCreatesNoFunction(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createTasks("pruned", "renamed")
		h.do(command.Delete{By: h.by("admin"), Entity: eventlog.EntityFunction, ID: eventlog.PrefixFunction + "pruned"})
		h.updateFunction("renamed", api.FunctionInput{Name: new("by hand")})
		h.serveTasks(
			wire.Task{Name: "pruned"}, wire.Task{Name: "renamed"}, wire.Task{Name: "good"},
			wire.Task{Name: "with code", OnAbort: "good", Settings: api.Fields{"code": api.JSON("pass")}},
			wire.Task{Name: "cycle", Settings: api.Fields{"on_failure": api.JSON("cycle")}},
		)
		time.Sleep(5 * time.Second) // other executors may connect until then

		for _, name := range []string{"pruned", "renamed", "with code", "cycle", "typo"} {
			if err := h.refusalOf(h.newItem("a", name, 0)); !api.Is(err, api.NotFound) {
				t.Errorf("%s: got %v, want not_found", name, err)
			}
		}

		scoped := h.newItem("a", "good", 0)
		scoped.Scope.Functions = &[]string{"other"}
		if err := h.refusalOf(scoped); !api.Is(err, api.Forbidden) {
			t.Errorf("a token for another function: got %v, want forbidden", err)
		}
		h.wantRegistered()
	})
}

func TestASendJustAfterAReloadIsToldToTryAgain(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.serveTasks(wire.Task{Name: "old"})
		e.mu.Lock()
		e.unanswered = 1000
		e.mu.Unlock()
		e.define("default", "", wire.Task{Name: "new"})

		for _, want := range []api.Code{api.Unavailable, api.NotFound} {
			time.Sleep(4 * time.Second)
			if err := h.refusalOf(h.newItem("a", "new", 0)); !api.Is(err, want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
	})
}

func TestASendJustAfterAStartIsToldToTryAgainOnlyIfAnApplicationMayCome(t *testing.T) {
	for name, c := range map[string]struct {
		hasTasks, loadsApp bool
		sent               string
		after              time.Duration
		want               api.Code
	}{
		"only stored code":          {sent: "new", want: api.NotFound},
		"executors reconnect":       {hasTasks: true, sent: "new", want: api.Unavailable},
		"executors had their time":  {hasTasks: true, sent: "new", after: 6 * time.Second, want: api.NotFound},
		"a deleted function":        {hasTasks: true, sent: "deleted", want: api.NotFound},
		"the node imports":          {loadsApp: true, sent: "new", after: 15 * time.Second, want: api.Unavailable},
		"the node imports for long": {loadsApp: true, sent: "new", after: 25 * time.Second, want: api.NotFound},
	} {
		withScheduler(t, func(t *testing.T, h *harness) {
			h.loadsApp.Store(c.loadsApp)
			h.createFunction("stored", "pass")
			h.createTasks("deleted")
			h.do(command.Delete{By: h.by("admin"), Entity: eventlog.EntityFunction, ID: eventlog.PrefixFunction + "deleted"})
			if c.hasTasks {
				h.createTasks("old")
			}
			time.Sleep(c.after)

			err := h.refusalOf(h.newItem("a", c.sent, 0))
			if !api.Is(err, c.want) {
				t.Fatalf("%s: got %v, want %s", name, err, c.want)
			}

			// A client may give up before the answer becomes not_found.
			if c.want == api.Unavailable && !strings.Contains(err.Error(), "run belfry apply") {
				t.Errorf("%s: got %v, want the remedy for a task that is not applied", name, err)
			}
		})
	}
}

func TestAnOutboxSendsANewTaskAsTheUserWhoApplies(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.serveTasks(wire.Task{Name: "old"}, wire.Task{Name: "new"})
		row := command.NewOutboxItem(h.by(eventlog.System), wire.OutboxRow{ID: "sci_row0123456789abcdef", Item: `{"name":"n","function":"new","after":"0s"}`})
		if err := h.refusalOf(row); !api.Is(err, api.NotFound) {
			t.Errorf("before the first apply: got %v, want not_found", err)
		}

		h.do(h.newItem("first", "old", 0))
		h.wantReceived(e, "first")
		h.do(h.edit(eventlog.EntityFunction, `{"id":"`+e.runs()["run_first"][0].Function+`","applied":{"project":"shop","file":"app:shop"}}`))

		h.do(row)
		h.wantReceived(e, "first row0123456789abcdef")
		h.wantRegistered("new")
		if got := e.runs()["run_row0123456789abcdef"][0].UserID; got != "admin" {
			t.Errorf("the job runs as %q, want admin", got)
		}
		h.judge()
	})
}

func TestALaterRowOfAnotherTaskNeverDropsARefusedRowSilently(t *testing.T) {
	const refused, later = "sci_refused0123456789a", "sci_later0123456789abc"
	for _, c := range []struct {
		task, again  string
		stays, warns bool
	}{
		{task: "mail", again: "follow"},
		{task: "text", again: "replace", warns: true},
		{task: "text", again: "follow", stays: true},
	} {
		withScheduler(t, func(t *testing.T, h *harness) {
			h.createTasks("mail", "text")
			row := func(id, task, again, replacedBy string) command.Command {
				item := fmt.Sprintf(`{"name":"n","function":%q,"after":"1d","key":"k","again":%q}`, task, again)
				return command.NewOutboxItem(h.by(eventlog.System), wire.OutboxRow{ID: id, Item: item, ReplacedBy: replacedBy})
			}
			h.do(row(later, c.task, c.again, ""))

			answer, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{row(refused, "mail", "follow", later)}})
			if err != nil {
				t.Fatal(err)
			}

			got := answer.Results[0]
			if api.Is(got.Err, api.AlreadyExists) != c.stays || strings.Contains(got.Warning, `"mail" had the key, and "text"`) != c.warns {
				t.Errorf("%+v: the row has the error %v and the warning %q", c, got.Err, got.Warning)
			}
			h.see(func(s *projection.State) {
				if job := s.Job(refused); (job == nil) != c.stays || job != nil && job.Status != projection.Canceled || s.Job(later).Status != projection.Queued {
					t.Errorf("%+v: the refused row has become %+v, and the later one %+v", c, job, s.Job(later))
				}
			})
		})
	}
}
