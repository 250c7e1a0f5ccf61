package service

import (
	"encoding/json/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/setting"
)

// A create that is repeated after its item has run answers with the item, because the caller may have lost the first
// answer. If the item was canceled, it is refused, since nothing will run. create_many does the same for each item.
func TestARepeatedCreateOfAnEndedItem(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		const canceled, completed = "sci_0000000000000001", "sci_0000000000000002"
		create := func(id string) string { return `{"id":"` + id + `","name":"i",` + inAnHour + `}` }
		c.must("a", "item.create", "first", create(canceled))
		c.must("a", "item.create", "", create(completed))
		c.must("b", "item.cancel", "", `{"id":"`+canceled+`"}`)
		if answer, err := c.ask("c", "item.create", "first", create(canceled)); err != nil || field(t, answer, "status") != string(api.Queued) {
			t.Errorf("the repeated request answers %s, %v, want what it answered first", answer, err)
		}
		time.Sleep(time.Hour)
		c.complete(completed)

		if answer, err := c.ask("c", "item.create", "", create(completed)); err != nil || field(t, answer, "status") != string(api.Completed) {
			t.Errorf("the create of a completed item answers %s, %v, want the item", answer, err)
		}
		if answer, err := c.ask("c", "item.create", "", create(canceled)); !api.Is(err, api.AlreadyExists) {
			t.Errorf("the create of a canceled item answers %s, %v, want %s", answer, err, api.AlreadyExists)
		}
		raw, refusal := c.ask("b", "item.create_many", "", `{"items":[`+create(canceled)+`,`+create(completed)+`]}`)
		var many api.ItemResults
		if err := json.Unmarshal(raw, &many); refusal != nil || err != nil {
			t.Fatal(refusal, err)
		}
		if first := many.Results[0].Error; first == nil || first.Code != api.AlreadyExists || many.Results[1].Status != api.Completed || len(many.Existing) != 2 {
			t.Errorf("create_many answers %s, want an error, the completed item, and both as existing", raw)
		}
	})
}

// complete runs a due item.
func (c *testCluster) complete(item string) {
	c.t.Helper()
	c.end(item, command.EndedCompleted)
}

// end runs a due item, or a run, with an outcome.
func (c *testCluster) end(item string, ending command.Ending) {
	c.t.Helper()
	c.finish(item, command.FinishAttempt{Ending: ending})
}

// finish runs a due item, or a run, with what an executor reports.
func (c *testCluster) finish(item string, finish command.FinishAttempt) {
	c.t.Helper()
	by := command.BySystem(eventlog.TimeOf(time.Now()))
	claim := command.ClaimJob{By: by, ID: item, Executor: "x", Incarnation: "i", Pool: "default"}
	finish.By, finish.ID, finish.Attempt, finish.Executor, finish.Incarnation = by, item, 1, "x", "i"
	answer, err := c.leader.cfg.Scheduler.Do(c.t.Context(), scheduler.Request{Commands: []command.Command{claim, finish}})
	if err != nil || answer.Results[1].Events != 1 {
		c.t.Fatalf("%s cannot be ended: %v, %+v", item, err, answer.Results)
	}
}
