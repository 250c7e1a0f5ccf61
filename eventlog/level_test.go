package eventlog_test

import (
	"testing"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// An older leader ignores fields that it does not know. So an event of an old type with such a field waits for the upgrade.
func TestAnEventWithAPolicyHasTheLevelOfLimits(t *testing.T) {
	const trigger, item, rule = eventlog.EntityTrigger, eventlog.EntityItem, eventlog.EntityRule
	updated := func(changes string) eventlog.Payload { return &eventlog.Updated{Changes: jsontext.Value(changes)} }
	created := func(spec eventlog.TriggerSpec) eventlog.Payload { return &eventlog.TriggerCreated{TriggerSpec: spec} }
	limits := eventlog.Type("belfry.limit.created").Level()
	if limits <= eventlog.BaseSchema {
		t.Fatalf("limits have the level %d, want more than %d", limits, eventlog.BaseSchema)
	}
	for _, p := range []payloadOf{
		{trigger, created(eventlog.TriggerSpec{Overlap: eventlog.OverlapQueue})},
		{trigger, created(eventlog.TriggerSpec{CatchUp: eventlog.CatchUpAll})},
		{trigger, created(eventlog.TriggerSpec{StartWithin: 1e9})},
		{trigger, &eventlog.TriggerPaused{Until: later}},
		{trigger, updated(`{"name":"x","overlap":"queue"}`)},
		{trigger, updated(`{"catch_up":"all"}`)},
		{item, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{StartWithin: 1e9}}},
		{item, updated(`{"start_within":"1h"}`)},
		{rule, &eventlog.RuleCreated{Spec: eventlog.RuleSpec{OneAtATime: true}}},
		{rule, &eventlog.RuleCreated{Spec: eventlog.RuleSpec{StartWithin: 1e9}}},
		{rule, updated(`{"one_at_a_time":true}`)},
	} {
		if e := sample(0, p); e.Level() != limits {
			t.Errorf("%s %+v has the level %d, want %d", e.Type(), e.Data, e.Level(), limits)
		}
	}
	for _, p := range []payloadOf{
		{trigger, created(eventlog.TriggerSpec{Overlap: eventlog.OverlapAllow, CatchUp: eventlog.CatchUpLatest})},
		{trigger, &eventlog.TriggerPaused{Reason: "holidays"}},
		{trigger, updated(`{"overlap":"skip","catch_up":"none","start_within":"0s"}`)},
		{trigger, &eventlog.BackfillStarted{}},
		{item, &eventlog.ItemCreated{}},
		{item, &eventlog.Snoozed{}},
		{item, updated(`{"data":{"overlap":"queue"}}`)},
		{item, updated(`{"start_within":[]}`)},
		{rule, &eventlog.RuleCreated{}},
		{rule, updated(`{"one_at_a_time":false}`)},
	} {
		if e := sample(0, p); e.Level() != e.Type().Level() {
			t.Errorf("%s %+v has the level %d, want that of its type, %d", e.Type(), e.Data, e.Level(), e.Type().Level())
		}
	}
}

func TestFilesLocksAndOwnersNeedTheLevelOfProjects(t *testing.T) {
	owner := &eventlog.Applied{Project: "shop"}
	for _, c := range []struct {
		data  eventlog.Payload
		newer bool
	}{
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Files: map[string]string{"a.py": ""}}}, true},
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Lock: "a==1"}}, true},
		{&eventlog.Updated{Changes: []byte(`{"files":{"a.py":""},"version":2}`)}, true},
		{&eventlog.Updated{Changes: []byte(`{"lock":"a==1","version":2}`)}, true},
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Applied: owner}}, true},
		{&eventlog.TriggerCreated{TriggerSpec: eventlog.TriggerSpec{Applied: owner}}, true},
		{&eventlog.RuleCreated{Spec: eventlog.RuleSpec{Applied: owner}}, true},
		{&eventlog.LimitCreated{Spec: eventlog.LimitSpec{Applied: owner}}, true},
		{&eventlog.CalendarCreated{Spec: eventlog.CalendarSpec{Applied: owner}}, true},
		{&eventlog.AutomationCreated{Spec: eventlog.AutomationSpec{Applied: owner}}, true},
		{&eventlog.Updated{Changes: []byte(`{"applied":{"project":"shop"}}`)}, true},
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Code: "files"}}, false},
		{&eventlog.Updated{Changes: []byte(`{"code":"lock","version":2}`)}, false},
	} {
		if e := sample(0, payloadOf{eventlog.EntityFunction, c.data}); (e.Level() == eventlog.LevelProjects) != c.newer {
			t.Errorf("%+v has the level %d", c.data, e.Level())
		}
	}
}

const levelSharing = 82

func TestSharedIsolationAndSlotsNeedTheirOwnLevel(t *testing.T) {
	for _, c := range []struct {
		data  eventlog.Payload
		newer bool
	}{
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Isolation: eventlog.IsolationShared}}, true},
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Slots: 200, Lock: "a==1"}}, true},
		{&eventlog.Updated{Changes: []byte(`{"name":"f","isolation":"shared"}`)}, true},
		{&eventlog.Updated{Changes: []byte(`{"slots":200}`)}, true},
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Isolation: eventlog.IsolationFresh}}, false},
		{&eventlog.Updated{Changes: []byte(`{"isolation":"warm","description":"shared"}`)}, false},
	} {
		if e := sample(0, payloadOf{eventlog.EntityFunction, c.data}); (e.Level() == levelSharing) != c.newer {
			t.Errorf("%+v has the level %d", c.data, e.Level())
		}
	}
}

const levelKeptWorkers = 100

func TestKeepWorkerAndKillAfterNeedTheirOwnLevel(t *testing.T) {
	for _, c := range []struct {
		data  eventlog.Payload
		newer bool
	}{
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{KeepWorker: true, Isolation: eventlog.IsolationShared}}, true},
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{KillAfter: 1}}, true},
		{&eventlog.Updated{Changes: []byte(`{"keep_worker":true}`)}, true},
		{&eventlog.Updated{Changes: []byte(`{"kill_after":"30s"}`)}, true},
		{&eventlog.FunctionCreated{}, false},
		{&eventlog.Updated{Changes: []byte(`{"keep_worker":false}`)}, false},
	} {
		if e := sample(0, payloadOf{eventlog.EntityFunction, c.data}); (e.Level() == levelKeptWorkers) != c.newer {
			t.Errorf("%+v has the level %d", c.data, e.Level())
		}
	}
}

func TestPatternsOptionalNamesAndLongEnvNeedTheLevelOfVariables(t *testing.T) {
	for _, c := range []struct {
		data  eventlog.Payload
		newer bool
	}{
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Env: []string{"A", "SHOP_*"}, KeepWorker: true}}, true},
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Env: make([]string, 65)}}, true},
		{&eventlog.Updated{Changes: []byte(`{"env":["A?"]}`)}, true},
		{&eventlog.FunctionCreated{FunctionSpec: eventlog.FunctionSpec{Env: make([]string, 64)}}, false},
		{&eventlog.Updated{Changes: []byte(`{"env":["A"]}`)}, false},
	} {
		e := sample(0, payloadOf{eventlog.EntityFunction, c.data})
		if newer := e.Level() >= eventlog.Type("belfry.variable.created").Level(); newer != c.newer {
			t.Errorf("%+v has the level %d", c.data, e.Level())
		}
	}
}

func TestNewDayRulesNeedMoreThanTheLevelOfCalendars(t *testing.T) {
	for _, data := range []eventlog.Payload{
		&eventlog.TriggerCreated{TriggerSpec: eventlog.TriggerSpec{OnClosed: eventlog.OnClosedPrevious, Applied: &eventlog.Applied{}}},
		&eventlog.Updated{Changes: []byte(`{"on_closed":"previous"}`)},
		&eventlog.TriggerCreated{TriggerSpec: eventlog.TriggerSpec{CronSchedule: "0 0 2-8 * +WED", Applied: &eventlog.Applied{}}},
		&eventlog.Updated{Changes: []byte(`{"cron_schedule":"0 0 13 * +5"}`)},
	} {
		if e := sample(0, payloadOf{eventlog.EntityTrigger, data}); e.Level() != 100 {
			t.Errorf("%s has the level %d, want 100", e.Type(), e.Level())
		}
	}
}
