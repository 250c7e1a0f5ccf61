package scheduler_test

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func TestARunStaysInItsApplication(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		create := func(name, pool string, task eventlog.Task) {
			task.App = "shop"
			in := api.FunctionInput{Name: &name, Pool: &pool, Task: &task}
			h.made(command.NewCreate(h.by("admin"), eventlog.EntityFunction, request(in), eventlog.PrefixFunction+strings.ReplaceAll(name, "@", "")))
		}
		const builtins = "celery.app.builtins"

		create("mail", "default", eventlog.Task{Name: "mail", OnAbort: "belfry.aborted.billing"})
		create("handler", "belfry", eventlog.Task{Name: "belfry.aborted.billing"})
		create("report", "belfry", eventlog.Task{Name: "belfry.aborted"})
		create("unlock", "default", eventlog.Task{Name: "unlock", Module: builtins})
		create("call", "default", eventlog.Task{Name: "call", OnAbort: "belfry.aborted.crm"})
		crm := h.serveApp("crm", "default crm high", "mail call unlock belfry.aborted belfry.aborted.crm")

		h.do(h.newItem("early", "unlock", 0)) // both were applied by 0.6.0
		h.wantReceived(crm, "early")

		h.do(h.newItem("begun", "unlock", time.Second))
		time.Sleep(time.Millisecond)
		create("unlock@crm", "default", eventlog.Task{Name: "unlock", Module: builtins, OnAbort: "belfry.aborted.crm"})
		time.Sleep(time.Second)
		h.wantReceived(crm, "begun early")

		h.do(h.newItem("mail", "mail", 0), h.newItem("unlock", "unlock", 0), h.newItem("report", "report", 0))
		h.do(h.newItem("own", "unlock@crm", 0), h.newItem("routed", "unlock", 0, inPool("crm")))
		h.wantReceived(crm, "begun early own routed")

		billing := h.serveApp("billing", "default high", "mail unlock belfry.aborted belfry.aborted.billing")
		time.Sleep(10 * time.Second)
		h.burst("mail", "high", 2, inPool("high"))
		h.wantReceived(billing, "high0000 high0001 mail report unlock")
	})
}

func TestAReleaseThatRenamesItsApplicationGetsItsRuns(t *testing.T) {
	for name, c := range map[string]struct{ oldExecutor, tasks, beforeApply string }{
		"with all its tasks":           {tasks: "mail a b", beforeApply: "mail unlock"},
		"without one of them":          {tasks: "mail a", beforeApply: "mail unlock"},
		"unless it has few of them":    {tasks: "mail"},
		"unless an old executor lives": {tasks: "mail a b", oldExecutor: "mail a b"},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(_ *testing.T, h *harness) {
				apply := func(task, app string) {
					h.updateFunction(task, api.FunctionInput{Task: &eventlog.Task{Name: task, App: "shop", OnAbort: "belfry.aborted." + app}})
				}
				h.createTasks("mail", "a", "b", "unlock")
				h.updateFunction("unlock", api.FunctionInput{Task: &eventlog.Task{Name: "unlock", Module: "celery.app.builtins"}})
				apply("mail", "old")
				apply("a", "old")
				apply("b", "old")

				e := h.serveApp("app", "default", c.tasks+" unlock belfry.aborted.new")
				if c.oldExecutor != "" {
					h.serveApp("old", "default", c.oldExecutor+" unlock belfry.aborted.old")
				}
				time.Sleep(10 * time.Second)

				h.do(h.newItem("mail", "mail", 0), h.newItem("unlock", "unlock", 0))
				h.wantReceived(e, c.beforeApply)

				apply("mail", "new")
				h.do(h.newItem("next", "mail", 0))
				if c.oldExecutor == "" {
					h.wantReceived(e, "mail next unlock")
				}
			})
		})
	}
}

func TestAnImportedTaskRunsInTheApplicationThatServesItsPool(t *testing.T) {
	for name, c := range map[string]struct {
		module    string // of charge
		isApplied bool   // billing
		want      string
	}{
		"before the apply of that application": {module: "lib.tasks", want: "charge"},
		"from its own package":                 {module: "shop.tasks", isApplied: true, want: "charge"},
		"but not that of a library":            {module: "lib.tasks", isApplied: true},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(_ *testing.T, h *harness) {
				create := func(name, pool string, task eventlog.Task) {
					task.Name = name
					in := api.FunctionInput{Name: &name, Pool: &pool, Task: &task}
					h.made(command.NewCreate(h.by("admin"), eventlog.EntityFunction, request(in), eventlog.PrefixFunction+name))
				}

				ofCRM := eventlog.Task{App: "crm", Module: "lib.tasks", OnAbort: "belfry.aborted.crm"}
				create("mail", "default", ofCRM)
				create("call", "default", ofCRM)
				ofCRM.Module = c.module
				create("charge", "billing", ofCRM)
				if c.isApplied {
					create("bill", "billing", eventlog.Task{App: "shop", OnAbort: "belfry.aborted.billing"})
				}

				billing := h.serveApp("billing", "billing default", "bill charge mail belfry.aborted.billing")
				h.serveApp("crm", "crm", "call charge mail belfry.aborted.crm")
				time.Sleep(10 * time.Second)

				h.do(h.newItem("charge", "charge", 0), h.newItem("mail", "mail", 0))
				h.wantReceived(billing, c.want)
			})
		})
	}
}
