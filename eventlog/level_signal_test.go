package eventlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func ruleSignalSamples() []payloadOf {
	return []payloadOf{{eventlog.EntityRule, &eventlog.RuleCreated{Name: "replies", Spec: eventlog.RuleSpec{
		Subject: eventlog.Subjects{"replied"}, Key: "drip", CancelOn: []eventlog.CancelOn{}, Signal: "replied",
	}}}}
}

func TestSignalsOfRulesAndTimedOutWaitForTheUpgrade(t *testing.T) {
	when := func(text string) eventlog.Event {
		return eventlog.Event{Entity: eventlog.EntityAutomation, Data: &eventlog.AutomationCreated{Spec: eventlog.AutomationSpec{Steps: []eventlog.Step{{When: text}}}}}
	}

	for n, e := range []eventlog.Event{
		{Entity: eventlog.EntityRule, Data: &eventlog.RuleCreated{Spec: eventlog.RuleSpec{Signal: "replied"}}},
		{Entity: eventlog.EntityRule, Data: &eventlog.Updated{Changes: []byte(`{"signal":"replied"}`)}},
		{Entity: eventlog.EntityAutomation, Data: &eventlog.Updated{Changes: []byte(`{"steps":[{"when":"steps.a.timed_out"}]}`)}},
		when("not\nsteps.a?.timed_out"),
		when(`steps["a b"]["timed_out"]`),
	} {
		if e.Level() != levelKeptWorkers {
			t.Errorf("event %d has the level %d", n, e.Level())
		}
	}

	if e := when("data.steps.a.timed_out or steps.a.result.timed_out"); e.Level() != e.Type().Level() {
		t.Errorf("a condition of earlier releases has the level %d", e.Level())
	}
}
