package eventlog_test

import (
	"testing"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

func taskSamples() []payloadOf {
	task := eventlog.Task{Name: "shop.mail", App: "shop.celery", Module: "shop.tasks", Signature: "to", OnAbort: "aborted"}
	data := jsontext.Value(`{}`)

	return []payloadOf{
		{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "mail", FunctionSpec: eventlog.FunctionSpec{Task: task}}},
		{eventlog.EntityFunction, &eventlog.Updated{Changes: jsontext.Value(`{"task":{"name":"shop.mail"}}`)}},
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "t1", ItemSpec: eventlog.ItemSpec{Data: data, Pool: "High"}}},
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "t2", ItemSpec: eventlog.ItemSpec{Data: data}, Timeout: 90e9}},
		{eventlog.EntityItem, &eventlog.Updated{Changes: jsontext.Value(`{"pool":"High"}`)}},
		{eventlog.EntityItem, &eventlog.Updated{Changes: jsontext.Value(`{"timeout":"1m"}`)}},
		{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_14", Name: "t1", Pool: "High"}},
	}
}

func TestOnlyTheFieldsOfTasksNeedTheirLevel(t *testing.T) {
	for _, p := range taskSamples() {
		if e := sample(0, p); e.Level() != levelKeptWorkers {
			t.Errorf("%+v has the level %d", e.Data, e.Level())
		}
	}

	for _, p := range []payloadOf{
		{eventlog.EntityFunction, &eventlog.Updated{Changes: jsontext.Value(`{"pool":"gpu","timeout":"1m"}`)}},
		{eventlog.EntityItem, &eventlog.Updated{Changes: jsontext.Value(`{"data":{"pool":1,"timeout":2}}`)}},
	} {
		if e := sample(0, p); e.Level() > eventlog.BaseSchema {
			t.Errorf("%+v has the level %d", e.Data, e.Level())
		}
	}
}

// abortSamples need no level of their own, since only a stored task leads to them.
func abortSamples(head eventlog.RunAttempt) []payloadOf {
	return []payloadOf{
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "abort", ItemSpec: eventlog.ItemSpec{Data: jsontext.Value(`{}`)}, AbortOf: "sci_1"}},
		{eventlog.EntityItem, &eventlog.Failed{RunAttempt: head, Recorded: true}},
		{eventlog.EntityRun, &eventlog.Failed{RunAttempt: head, Recorded: true}},
	}
}

func taskHashSample() payloadOf {
	task := eventlog.Task{Name: "shop.mail", Hash: "384707decccf", TypesHash: "3e00cbe04251", ModelFields: "order.id"}
	return payloadOf{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "mail", FunctionSpec: eventlog.FunctionSpec{Task: task}}}
}

func codePoolSample() payloadOf {
	task := eventlog.Task{Name: "shop.mail", CodePool: "default"}
	return payloadOf{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "mail", FunctionSpec: eventlog.FunctionSpec{Task: task}}}
}

func TestTheHashesOfATaskWaitForTheUpgrade(t *testing.T) {
	lastRelease := eventlog.Type("belfry.run.work_copied").Level()
	update := &eventlog.Updated{Changes: jsontext.Value(`{"task":{"name":"shop.mail","hash":"a"}}`)}

	for _, p := range []payloadOf{taskHashSample(), codePoolSample(), {eventlog.EntityFunction, update}} {
		if e := sample(0, p); e.Level() <= lastRelease {
			t.Errorf("%+v: got level %d, want more than %d", e.Data, e.Level(), lastRelease)
		}
	}
}
