package command_test

import (
	"encoding/json/jsontext"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// A create with the id of a deleted record brings it back. Its revisions go on, and the versions of its code.
func TestADeletedRecordIsCreatedAgain(t *testing.T) {
	newCode := &eventlog.Updated{Changes: jsontext.Value(`{"code":"d","version":2}`)}
	trigger := hourly()
	for name, c := range map[string]struct {
		given    *state
		entity   eventlog.Entity
		id, in   string
		revision uint64
		version  int
	}{
		"a function": {given(functionID, function(), newCode, &eventlog.Deleted{}), eventlog.EntityFunction, functionID, `{"name":"f","code":"c"}`, 4, 3},
		"a user":     {given("ann", &eventlog.UserCreated{Name: "ann"}, &eventlog.Deleted{}), eventlog.EntityUser, "ann", `{"id":"ann","restore":true}`, 3, 0},
		"an automation": {given(functionID, function(), automationID, &eventlog.AutomationCreated{Name: "a"}, &eventlog.Deleted{}), eventlog.EntityAutomation, automationID,
			`{"name":"a","steps":[{"name":"one","function":"f"}]}`, 3, 0},
		"a trigger": {given(functionID, function(), triggerID, trigger, &eventlog.Deleted{}), eventlog.EntityTrigger, triggerID,
			`{"name":"t","cron_schedule":"@hourly","function":"f"}`, 3, 0},
		"a user with the id of a deleted function": {given(functionID, function(), &eventlog.Deleted{}), eventlog.EntityUser, functionID, `{"id":"` + functionID + `"}`, 1, 0},
	} {
		create, err := command.NewCreate(by("admin"), c.entity, jsontext.Value(c.in), c.id)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		events, err := command.Decide(c.given.State, create)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if e := events[0]; len(events) != 1 || !e.Creates() || e.Revision != c.revision || (e.Former != 0) != (c.revision > 1) {
			t.Errorf("%s: got %d events, the first %s with revision %d after %d, want a creation with revision %d", name, len(events), e.Type(), e.Revision, e.Former, c.revision)
		}
		if f, ok := events[0].Data.(*eventlog.FunctionCreated); ok && f.Version != c.version {
			t.Errorf("%s: its code has version %d, want %d", name, f.Version, c.version)
		}
		if d, ok := events[0].Data.(*eventlog.TriggerCreated); ok && (d.Anchor != at || d.NextRun <= at) {
			t.Errorf("%s: its schedule counts from %v and begins at %v, want both from %v on", name, d.Anchor, d.NextRun, at)
		}
	}
}

// A deleted record comes back only under the rules of a new one, and not with code that would run as somebody else.
func TestWhoMayCreateADeletedRecordAgain(t *testing.T) {
	ann, gone := &eventlog.UserCreated{Name: "ann"}, &eventlog.Deleted{}
	paused := func(runner string) *eventlog.TriggerCreated {
		c := hourly()
		c.Active, c.RunningUser = false, eventlog.UserID(runner)
		return c
	}
	for name, c := range map[string]struct {
		given    *state
		user     string
		entity   eventlog.Entity
		id, in   string
		decision string
	}{
		"a function that nobody uses":                {given("ann", ann, functionID, function(), gone), "ann", eventlog.EntityFunction, functionID, `{"name":"f","code":"c"}`, "function.created"},
		"a function of one's own trigger":            {given("ann", ann, functionID, function(), triggerID, paused("ann"), functionID, gone), "ann", eventlog.EntityFunction, functionID, `{"name":"f","code":"c"}`, "function.created"},
		"a function of an admin's trigger":           {given("ann", ann, functionID, function(), triggerID, paused("admin"), functionID, gone), "ann", eventlog.EntityFunction, functionID, `{"name":"f","code":"c"}`, "forbidden"},
		"the same by a superuser":                    {given(functionID, function(), triggerID, paused("ann"), functionID, gone), "admin", eventlog.EntityFunction, functionID, `{"name":"f","code":"c"}`, "function.created"},
		"a user by one who is no superuser":          {given("ann", ann, "bob", &eventlog.UserCreated{Name: "bob"}, gone), "ann", eventlog.EntityUser, "bob", `{"id":"bob"}`, "forbidden"},
		"a name that another function has meanwhile": {given(functionID, function(), gone, functionID+"x", function()), "admin", eventlog.EntityFunction, functionID, `{"name":"f","code":"c"}`, "already_exists"},
	} {
		create, err := command.NewCreate(by(c.user), c.entity, jsontext.Value(c.in), c.id)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := c.given.decide(create); got != c.decision {
			t.Errorf("%s: got %q, want %q", name, got, c.decision)
		}
	}
}

// A run that was under way when its trigger was deleted goes on, and gets no other attempt, also if the trigger has come
// back. Until it ends, the trigger starts no run beside it.
func TestARunOfAFormerLife(t *testing.T) {
	fired := &eventlog.TriggerFired{Run: runID, ScheduledFor: hour - 5, Name: "t", Function: eventlog.Ref{ID: functionID}, RunningUser: "admin", Retry: &eventlog.Retry{MaxAttempts: 5}}
	claimed := &eventlog.Claimed{RunAttempt: eventlog.RunAttempt{Run: runID, Attempt: 1, Executor: "local"}, Incarnation: "i1", Pool: "default"}
	end := command.FinishAttempt{By: command.BySystem(hour), ID: runID, Attempt: 1, Executor: "local", Incarnation: "i1", Ending: command.EndedFailed}

	s := given(functionID, function(), triggerID, hourly(), fired, runID, claimed)
	if got := s.decide(end); got != "run.retry_scheduled" {
		t.Fatalf("before the deletion, the run that fails gets %q, want another attempt", got)
	}
	s = given(functionID, function(), triggerID, hourly(), fired, runID, claimed, triggerID, &eventlog.Deleted{}, hourly())
	if got := s.decide(end); got != "run.failed" {
		t.Errorf("after the trigger has come back, the run that fails gets %q, want run.failed", got)
	}
	if got := s.decide(fire(hour)); got != "trigger.skipped" {
		t.Errorf("an occurrence beside that run is decided as %q, want trigger.skipped", got)
	}
}
