package service

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// specOfItem returns what an executor would get for the first attempt of a queued item.
func (r *byHand) specOfItem(t *testing.T, name string) (spec wire.RunSpec) {
	t.Helper()
	id := r.must("a", "item.get", "", `{"name":"`+name+`"}`)

	err := r.leader.cfg.Scheduler.Look(func(st *projection.State) {
		job := *st.Job(id)
		job.Live = new(*job.Live)
		job.Live.Run = new(projection.Execution)
		spec, _ = scheduler.SpecOf(st, &job, st.FunctionOf(&job), st.UserByRef(api.Admin, true))
	})
	if err != nil {
		t.Fatal(err)
	}
	return spec
}

func TestStoredCopiesOfTemplatesGetNoArgumentsOfTheRun(t *testing.T) {
	const webhookOf070 = `def execute(current_user, **data):
    body = {"id": run.id, "text": message, "rule": run.rule, "key": run.key, "count": run.count, "data": data}`

	withRunByHand(t, func(r *byHand) {
		r.must("a", "function.create", "", `{"name":"webhook","code":`+string(api.JSON(webhookOf070))+`}`)
		r.tell(`function.create {"name":"pay","code":"pass","on_failure":"hello"}`)
		r.tell(`rule.create {"name":"post","subject":"belfry.feed.item.*.completed","function":"webhook"}`)
		r.tell(`rule.create {"name":"own","subject":"belfry.feed.item.*.completed","function":"hello"}`)

		r.testCluster.end(r.must("a", "item.create", "", `{"name":"pay 493817","key":"pay/493817","function":"pay","after":"0s"}`), command.EndedCompleted)
		post := r.specOfItem(t, "post")
		if post.EventTitle != "pay" || strings.Contains(string(post.Data), "493817") || !strings.Contains(string(post.Data), `"result":null`) {
			t.Errorf("the webhook gets the title %q and %s, want the function, and no name, key or result", post.EventTitle, post.Data)
		}

		if own := r.specOfItem(t, "own"); !strings.Contains(string(own.Data), `"pay/493817"`) {
			t.Errorf("other code gets %s, want the whole event", own.Data)
		}

		failed := &byHand{testCluster: r.testCluster, id: r.must("a", "function.run", "", `{"id":"pay","data":{"code":493817}}`)}
		failed.claim()
		failed.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "OSError"}})
		if handler := r.specOfItem(t, "Failure of "+failed.id); !strings.Contains(string(handler.Failure), `"title":"pay"`) {
			t.Errorf("a failure handler learns %s, want the function as the title", handler.Failure)
		}
	})
}
