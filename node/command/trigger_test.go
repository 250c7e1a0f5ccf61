package command_test

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

const (
	triggerID    = "sts_0000000000000001"
	runID        = "run_0000000000000001" // in the partition of the trigger
	automationID = "aut_0000000000000001"
)

// hourly returns an active trigger that is due each hour, next at hour.
func hourly(more ...func(*eventlog.TriggerCreated)) *eventlog.TriggerCreated {
	c := &eventlog.TriggerCreated{Name: "t", TriggerSpec: eventlog.TriggerSpec{
		CronSchedule: "0 * * * *", Function: eventlog.Ref{ID: functionID}, Active: true,
		Overlap: eventlog.OverlapSkip, CatchUp: eventlog.CatchUpLatest, CatchUpWindow: api.DefaultCatchUpWindow,
		Anchor: hour - 1, NextRun: hour,
	}}
	for _, change := range more {
		change(c)
	}
	return c
}

// hour is the first full hour after the given events.
const hour = (at/3_600_000 + 1) * 3_600_000

// byAt returns a caller whose command is decided at a given time.
func byAt(user string, now eventlog.Time) command.By {
	return command.By{User: user, Now: now, CauseIndex: -1}
}

// fire returns the command by which a due trigger fires.
func fire(now eventlog.Time) command.FireTrigger {
	return command.FireTrigger{By: command.BySystem(now), ID: triggerID, Run: runID}
}

// update returns a command that updates the trigger.
func update(now eventlog.Time, in api.TriggerInput) command.Update {
	in.ID = triggerID
	c, err := command.NewUpdate(byAt("admin", now), eventlog.EntityTrigger, command.ReadBody(request(in)), runID)
	if err != nil {
		panic(err)
	}
	return c
}

// Decide turns commands about triggers into events, or refuses them. The events are written in short: "fired@2" is
// the occurrence two hours after hour, and "skipped@0-7:8:missed" are the 8 missed ones from hour to 7 hours
// later.
func TestDecideTriggers(t *testing.T) {
	fired := &eventlog.TriggerFired{Run: runID, ScheduledFor: hour, Name: "t", Function: eventlog.Ref{ID: functionID}, RunningUser: "admin", NextRun: hour + 3_600_000}
	byHand := &eventlog.TriggerFired{Run: runID, ScheduledFor: hour - 5, Manual: true, Name: "t", Function: eventlog.Ref{ID: functionID}, RunningUser: "admin", NextRun: hour}
	no, yes := false, true
	weekly, every := "0 12 * * 5", "@every 90s"
	name, ann := "u", &eventlog.UserCreated{Name: "ann"}
	paused := &eventlog.TriggerPaused{}
	long, longer := "*/90 * * * *", "*/91 * * * *"
	old := func(c *eventlog.TriggerCreated) { c.CronSchedule = long } // earlier versions accepted it
	allow := func(c *eventlog.TriggerCreated) { c.Overlap = eventlog.OverlapAllow }
	byHandWith := func(overlap eventlog.Overlap) command.Command {
		return command.RunTrigger{By: byAt("admin", hour+7), ID: triggerID, Run: "run_x", Overlap: overlap}
	}
	h := eventlog.Time(3_600_000)
	for what, c := range map[string]struct {
		given *state
		when  command.Command
		then  string
	}{
		"an occurrence that is due fires":                               {given(functionID, function(), triggerID, hourly()), fire(hour), "fired@0"},
		"an occurrence does not fire before it is due":                  {given(functionID, function(), triggerID, hourly()), fire(hour - 1), ""},
		"a paused trigger does not fire":                                {given(functionID, function(), triggerID, hourly(), paused), fire(hour), ""},
		"an unknown trigger does not fire":                              {given(functionID, function()), fire(hour), ""},
		"an occurrence fires once":                                      {given(functionID, function(), triggerID, hourly(), fired), fire(hour), ""},
		"an occurrence does not fire again after the clock jumped back": {given(functionID, function(), triggerID, hourly(), fired), fire(hour - h), ""},
		"an occurrence is skipped while a run is open":                  {given(functionID, function(), triggerID, hourly(), fired), fire(hour + h), "skipped@1-1:1:overlap"},
		"an occurrence is skipped while a run by hand is open":          {given(functionID, function(), triggerID, hourly(), byHand), fire(hour), "skipped@0-0:1:overlap"},
		"with overlap allow, an occurrence fires while a run is open":   {given(functionID, function(), triggerID, hourly(allow), fired), command.FireTrigger{By: command.BySystem(hour + h), ID: triggerID, Run: "run_x"}, "fired@1"},
		"the latest of several missed occurrences fires":                {given(functionID, function(), triggerID, hourly()), fire(hour + 8*h + 5), "skipped@0-7:8:missed fired@8"},
		"with catch_up none, all missed occurrences are skipped":        {given(functionID, function(), triggerID, hourly(func(c *eventlog.TriggerCreated) { c.CatchUp = eventlog.CatchUpNone })), fire(hour + 8*h + 60_000), "skipped@0-8:9:missed"},
		"an occurrence before the catch-up window is skipped":           {given(functionID, function(), triggerID, hourly(func(c *eventlog.TriggerCreated) { c.CronSchedule = "0 0 1 1 *"; c.NextRun = hour })), fire(hour + 400*24*h), "skipped"},
		"an update fires a due occurrence first":                        {given(functionID, function(), triggerID, hourly()), update(hour, api.TriggerInput{Name: &name}), "fired@0 updated@1"},
		"a new cron expression fires a due occurrence first":            {given(functionID, function(), triggerID, hourly()), update(hour+5, api.TriggerInput{CronSchedule: &weekly}), "fired@0 updated"},
		"an update fires nothing before an occurrence is due":           {given(functionID, function(), triggerID, hourly()), update(hour-1, api.TriggerInput{Name: &name}), "updated@0"},
		"an update with the present values changes nothing":             {given(functionID, function(), triggerID, hourly()), update(hour-1, api.TriggerInput{Active: &yes}), ""},
		"a stored expression fires although it is invalid today":        {given(functionID, function(), triggerID, hourly(old)), fire(hour + h), "skipped@0-0:1:missed fired@1"},
		"a trigger with an invalid stored expression can be updated":    {given(functionID, function(), triggerID, hourly(old)), update(hour-1, api.TriggerInput{Name: &name, CronSchedule: &long}), "updated@0"},
		"a trigger cannot get another invalid expression":               {given(functionID, function(), triggerID, hourly(old)), update(hour-1, api.TriggerInput{CronSchedule: &longer}), "invalid_cron"},
		"an update with active false pauses the trigger":                {given(functionID, function(), triggerID, hourly()), update(hour-1, api.TriggerInput{Active: &no}), "paused"},
		"an update with active false skips a due occurrence":            {given(functionID, function(), triggerID, hourly()), update(hour, api.TriggerInput{Active: &no, Name: &name}), "skipped@0-0:1:paused updated paused"},
		"an update with active true resumes the trigger":                {given(functionID, function(), triggerID, hourly(), paused), update(hour+5, api.TriggerInput{Active: &yes, CronSchedule: &every}), "updated resumed"},
		"a pause before an occurrence is due skips nothing":             {given(functionID, function(), triggerID, hourly()), command.PauseTrigger{By: byAt("admin", hour-1), ID: triggerID}, "paused"},
		"a pause skips a due occurrence":                                {given(functionID, function(), triggerID, hourly()), command.PauseTrigger{By: byAt("admin", hour), ID: triggerID}, "skipped@0-0:1:paused paused"},
		"a pause cancels a waiting run":                                 {given(functionID, function(), triggerID, hourly(), fired), command.PauseTrigger{By: byAt("admin", hour+1), ID: triggerID}, "paused run.canceled"},
		"a pause does not cancel a run by hand":                         {given(functionID, function(), triggerID, hourly(), byHand), command.PauseTrigger{By: byAt("admin", hour-1), ID: triggerID}, "paused"},
		"a pause does not cancel a claimed run":                         {given(functionID, function(), triggerID, hourly(), fired, runID, &eventlog.Claimed{RunAttempt: eventlog.RunAttempt{Run: runID, Attempt: 1}}), command.PauseTrigger{By: byAt("admin", hour+1), ID: triggerID}, "paused"},
		"a second pause changes nothing":                                {given(functionID, function(), triggerID, hourly(), paused), command.PauseTrigger{By: byAt("admin", hour), ID: triggerID}, ""},
		"a resume computes the next occurrence":                         {given(functionID, function(), triggerID, hourly(), paused), command.ResumeTrigger{By: byAt("admin", hour), ID: triggerID}, "resumed@1"},
		"a trigger without its function cannot be resumed":              {given(triggerID, hourly(), paused), command.ResumeTrigger{By: byAt("admin", hour), ID: triggerID}, "not_found"},
		"a deletion cancels a waiting run by hand":                      {given(functionID, function(), triggerID, hourly(), byHand), command.Delete{Entity: eventlog.EntityTrigger, By: byAt("admin", hour-1), ID: triggerID}, "deleted run.canceled"},
		"a paused trigger can be run by hand":                           {given(functionID, function(), triggerID, hourly(), paused), command.RunTrigger{By: byAt("admin", hour+7), ID: triggerID, Run: runID}, "fired"},
		"a run by hand conflicts with an open run":                      {given(functionID, function(), triggerID, hourly(), fired), byHandWith(""), "conflict"},
		"a run by hand conflicts with another run by hand":              {given(functionID, function(), triggerID, hourly(), byHand), byHandWith(""), "conflict"},
		"a run by hand may overlap if the request allows it":            {given(functionID, function(), triggerID, hourly(), fired), byHandWith("allow"), "fired"},
		"a run by hand may overlap if the trigger allows it":            {given(functionID, function(), triggerID, hourly(allow), fired), byHandWith(""), "fired"},
		"a request can forbid the overlap that the trigger allows":      {given(functionID, function(), triggerID, hourly(allow), fired), byHandWith("skip"), "conflict"},
		"a user may not run the trigger of another user":                {given("ann", ann, functionID, function(), triggerID, hourly()), command.RunTrigger{By: byAt("ann", hour+7), ID: triggerID, Run: runID}, "forbidden"},
		"a function with an active trigger cannot be deleted":           {given(functionID, function(), triggerID, hourly()), command.Delete{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID}, "in_use"},
		"a function with a paused trigger can be deleted":               {given(functionID, function(), triggerID, hourly(), paused), command.Delete{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID}, "function.deleted"},
		"a function of an automation cannot be deleted":                 {given(functionID, function(), automationID, &eventlog.AutomationCreated{Name: "a", Spec: eventlog.AutomationSpec{Steps: []eventlog.Step{{Name: "s", Function: eventlog.Ref{ID: functionID}}}}}), command.Delete{Entity: eventlog.EntityFunction, By: by("admin"), ID: functionID}, "in_use"},
		"an automation with an active trigger cannot be deleted": {given(automationID, &eventlog.AutomationCreated{Name: "a"}, triggerID, hourly(func(c *eventlog.TriggerCreated) {
			c.Function, c.Automation = eventlog.Ref{}, eventlog.Ref{ID: automationID}
		})), command.Delete{Entity: eventlog.EntityAutomation, By: by("admin"), ID: automationID}, "in_use"},
		"the run of an automation is claimed": {given(automationID, &eventlog.AutomationCreated{Name: "a"}, triggerID, hourly(func(c *eventlog.TriggerCreated) {
			c.Function, c.Automation = eventlog.Ref{}, eventlog.Ref{ID: automationID}
		}), &eventlog.TriggerFired{Run: runID, ScheduledFor: hour, Automation: eventlog.Ref{ID: automationID}, RunningUser: "admin"}), command.ClaimJob{By: command.BySystem(hour), ID: runID}, "run.claimed"},
		"a failed attempt is not retried after the trigger was deleted": {given(functionID, function(), triggerID, hourly(), &eventlog.TriggerFired{
			Run: runID, ScheduledFor: hour, Function: eventlog.Ref{ID: functionID}, RunningUser: "admin", Retry: &eventlog.Retry{MaxAttempts: 9, Multiplier: 1},
		}, runID, &eventlog.Claimed{RunAttempt: eventlog.RunAttempt{Run: runID, Attempt: 1, Executor: "local"}, Incarnation: "i1"}, triggerID, &eventlog.Deleted{}),
			command.FinishAttempt{By: command.BySystem(hour), ID: runID, Attempt: 1, Executor: "local", Incarnation: "i1", Ending: command.EndedFailed}, "run.failed"},
		"a failed attempt is retried while the trigger exists": {given(functionID, function(), triggerID, hourly(), &eventlog.TriggerFired{
			Run: runID, ScheduledFor: hour, Function: eventlog.Ref{ID: functionID}, RunningUser: "admin", Retry: &eventlog.Retry{MaxAttempts: 9, Multiplier: 1},
		}, runID, &eventlog.Claimed{RunAttempt: eventlog.RunAttempt{Run: runID, Attempt: 1, Executor: "local"}, Incarnation: "i1"}),
			command.FinishAttempt{By: command.BySystem(hour), ID: runID, Attempt: 1, Executor: "local", Incarnation: "i1", Ending: command.EndedFailed}, "run.retry_scheduled"},
	} {
		if got := c.given.decideWithTimes(c.when); !strings.HasPrefix(got, c.then) || c.then == "" && got != "" {
			t.Errorf("%s: got %s, want %s", what, got, c.then)
		}
	}
}

// Data of a run by hand replaces the trigger's data.
func TestDataOfARunByHandReplacesTheTriggers(t *testing.T) {
	s := given(functionID, function(), triggerID, hourly(func(c *eventlog.TriggerCreated) { c.Data = jsontext.Value(`{"a":1}`) }))
	for data, want := range map[string]string{"": `{"a":1}`, `{"b":2}`: `{"b":2}`, `{}`: `{}`} {
		c, err := command.NewRunTrigger(byAt("admin", hour+7), api.TriggerRun{ID: triggerID, Data: jsontext.Value(data)}, runID)
		if err != nil {
			t.Fatal(err)
		}
		events, err := command.Decide(s.State, c)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(events[0].Data.(*eventlog.TriggerFired).Data); got != want {
			t.Errorf("a run by hand with the data %q: got %s, want %s", data, got, want)
		}
	}
	if _, err := command.NewRunTrigger(byAt("admin", hour+7), api.TriggerRun{ID: triggerID, Data: jsontext.Value(`[1]`)}, runID); err == nil || api.FieldOf(err) != "data" {
		t.Errorf("a list as data: got the error %v, want one about the field data", err)
	}
}

// decideWithTimes is decide with the times in the events, as hours after hour.
func (s *state) decideWithTimes(c command.Command) string {
	events, err := command.Decide(s.State, c)
	if err != nil {
		return string(api.AsError(err).Code)
	}
	in := func(at eventlog.Time) string {
		if (at-hour)%3_600_000 != 0 || at < hour || at > hour+20*3_600_000 {
			return ""
		}
		return fmt.Sprint(int64(at-hour) / 3_600_000)
	}
	var list []string
	for n := range events {
		text := strings.TrimPrefix(strings.TrimPrefix(string(events[n].Type()), "belfry."), "trigger.")
		switch d := events[n].Data.(type) {
		case *eventlog.TriggerFired:
			if at := in(d.ScheduledFor); at != "" {
				text += "@" + at
			}
		case *eventlog.TriggerSkipped:
			if in(d.From) != "" && in(d.To) != "" {
				text += fmt.Sprintf("@%s-%s:%d:%s", in(d.From), in(d.To), d.Count, d.Reason)
			}
		case *eventlog.Updated:
			var next eventlog.TriggerSpec
			if err := d.Apply(&next); err != nil {
				panic(err)
			}
			if at := in(next.NextRun); at != "" {
				text += "@" + at
			}
		case *eventlog.TriggerResumed:
			if at := in(d.NextRun); at != "" {
				text += "@" + at
			}
		}
		list = append(list, text)
	}
	return strings.Join(list, " ")
}

// A trigger fires between starts_at and ends_at, both inclusive.
func TestStartsAtAndEndsAtAreInclusive(t *testing.T) {
	s := given(functionID, function())
	now := eventlog.TimeOf(time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC))
	for bounds, want := range map[[2]string]string{
		{"", ""}:                                         "2026-11-24T13:00:00.000Z",
		{"2026-12-01T00:00:00Z", ""}:                     "2026-12-01T00:00:00.000Z",
		{"", "2026-11-24T13:00:00Z"}:                     "2026-11-24T13:00:00.000Z",
		{"", "2026-11-24T12:59:59Z"}:                     "",
		{"2026-12-01T00:00:01Z", "2026-12-01T00:59:59Z"}: "",
	} {
		in := api.TriggerInput{Name: new("t"), CronSchedule: new("0 * * * *"), Function: &api.RefInput{IDOrName: functionID}, StartsAt: &bounds[0], EndsAt: &bounds[1]}
		c, err := command.NewCreate(byAt("admin", now), eventlog.EntityTrigger, request(in), triggerID)
		if err != nil {
			t.Fatal(err)
		}
		events, err := command.Decide(s.State, c)
		if err != nil {
			t.Fatal(err)
		}
		if got := events[0].Data.(*eventlog.TriggerCreated).NextRun.String(); got != want {
			t.Errorf("between %v, the first occurrence is %s, want %s", bounds, got, want)
		}
	}
}

// A preview describes the schedule in words and lists its next times.
func TestPreview(t *testing.T) {
	for expression, want := range map[string]string{
		"0 12 * * 5":  "at 12:00 UTC on Fridays; ",
		"0 8 * * 1 0": `at minute 8 of every hour on Sundays in January; six fields begin with the seconds: if you put them last, write "0 8 * * 1"`,
	} {
		p, err := command.NewPreview(byAt("admin", hour), api.Preview{CronSchedule: expression})
		if err != nil {
			t.Fatal(err)
		}
		if a := p.Answer(); a.Words+"; "+a.Note != want || len(a.Times) != api.PreviewDefault {
			t.Errorf("%q: got %+v, want %s", expression, a, want)
		}
	}
}

// The long error for a crontab line with a condition is not cut, because its end says what to do.
func TestALongCronErrorIsNotCut(t *testing.T) {
	schedule := `0 4 28-31 * * [ "$(date -d tomorrow +\%d)" = 01 ] && /usr/bin/close`
	_, err := command.NewCreate(by("admin"), eventlog.EntityTrigger, request(api.TriggerInput{Name: new("t"), CronSchedule: &schedule, Function: &api.RefInput{IDOrName: functionID}}), triggerID)
	if !api.Is(err, api.InvalidCron) || !strings.HasSuffix(api.AsError(err).Message, "check the condition in the function (position 14)") {
		t.Errorf("got the error %v, want invalid_cron with the whole advice", err)
	}
}

func TestOccurrencesOfAnOutageAfterTheEndOfARunAreMissed(t *testing.T) {
	s := given(functionID, function(), triggerID, hourly(func(c *eventlog.TriggerCreated) {
		c.Overlap, c.CatchUp = eventlog.OverlapQueue, eventlog.CatchUpNone
	}), &eventlog.TriggerFired{Run: runID, Name: "t", Function: eventlog.Ref{ID: functionID}, NextRun: hour - 2*3_600_000}, runID, &eventlog.Canceled{})
	events, err := command.Decide(s.State, fire(hour+3_600_000))
	if err != nil || len(events) != 2 {
		t.Fatalf("the decision is %v, %v; want a skip and a run", events, err)
	}
	if skipped, ok := events[0].Data.(*eventlog.TriggerSkipped); !ok || skipped.Reason != eventlog.SkipMissed {
		t.Errorf("the first event is %+v, want a skip as missed", events[0].Data)
	}
}
