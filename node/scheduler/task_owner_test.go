package scheduler_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func TestARunStaysInItsApplication(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		create := func(name, pool string, task eventlog.Task) {
			in := api.FunctionInput{Name: &name, Pool: &pool, Task: &task}
			h.made(command.NewCreate(h.by("admin"), eventlog.EntityFunction, request(in), eventlog.PrefixFunction+name))
		}
		const builtins = "celery.app.builtins"

		create("mail", "default", eventlog.Task{Name: "mail", OnAbort: "belfry.aborted.billing"})
		create("handler", "belfry", eventlog.Task{Name: "belfry.aborted.billing"})
		create("report", "belfry", eventlog.Task{Name: "belfry.aborted"})
		create("unlock", "default", eventlog.Task{Name: "unlock", Module: builtins})
		create("call", "default", eventlog.Task{Name: "call", OnAbort: "belfry.aborted.crm"})
		crm := h.serveApp("crm", "default crm high", "mail unlock belfry.aborted belfry.aborted.crm")

		h.do(h.newItem("early", "unlock", 0)) // both were applied by 0.6.0
		h.wantReceived(crm, "early")

		create("crmunlock", "default", eventlog.Task{Name: "unlock", Module: builtins, OnAbort: "belfry.aborted.crm"})
		h.do(h.newItem("mail", "mail", 0), h.newItem("unlock", "unlock", 0), h.newItem("report", "report", 0))
		h.do(h.newItem("own", "crmunlock", 0), h.newItem("routed", "unlock", 0, inPool("crm")))
		h.wantReceived(crm, "early own routed")

		billing := h.serveApp("billing", "default high", "mail unlock belfry.aborted belfry.aborted.billing")
		time.Sleep(10 * time.Second)
		h.burst("mail", "high", 2, inPool("high"))
		h.wantReceived(billing, "high0000 high0001 mail report unlock")
	})
}

func TestAReleaseWithAnotherCeleryNameGetsItsRuns(t *testing.T) {
	for tasks, beforeApply := range map[string]string{"mail gone": "mail unlock", "mail": ""} {
		t.Run(tasks, func(t *testing.T) {
			withScheduler(t, func(_ *testing.T, h *harness) {
				apply := func(task, app string) {
					h.updateFunction(task, api.FunctionInput{Task: &eventlog.Task{Name: task, App: "shop", OnAbort: "belfry.aborted." + app}})
				}
				h.createTasks("mail", "gone", "unlock")
				h.updateFunction("unlock", api.FunctionInput{Task: &eventlog.Task{Name: "unlock", Module: "celery.app.builtins"}})
				apply("mail", "old")
				apply("gone", "old")

				e := h.serveApp("app", "default", tasks+" unlock belfry.aborted.new")
				h.do(h.newItem("mail", "mail", 0), h.newItem("unlock", "unlock", 0))
				h.wantReceived(e, beforeApply)

				apply("mail", "new")
				h.wantReceived(e, "mail unlock")
			})
		})
	}
}
