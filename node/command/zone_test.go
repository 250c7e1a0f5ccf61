package command_test

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
)

// zones returns a database with one zone, Test/City, whose clocks are some hours ahead of UTC.
func zones(ahead int) command.Zones {
	zone := time.FixedZone("Test/City", ahead*3600)
	return func(name string) *time.Location {
		if name == zone.String() {
			return zone
		}
		return nil
	}
}

// atNine returns a trigger that runs at 9:00 in Test/City. Its next run is at 7:00 UTC, as computed by a database in
// which the clocks of Test/City are two hours ahead.
func atNine(next eventlog.Time) *eventlog.TriggerCreated {
	return hourly(func(c *eventlog.TriggerCreated) {
		c.CronSchedule, c.TimeZone, c.NextRun = "0 9 * * *", "Test/City", next
	})
}

// An occurrence runs when the log says, also if the node has another zone database than the one that computed it. It
// runs once, and later ones follow the database of the node.
func TestAnotherZoneDatabase(t *testing.T) {
	const h = eventlog.Time(3_600_000)
	due := eventlog.TimeOf(time.Date(2027, 6, 1, 7, 0, 0, 0, time.UTC))
	for _, test := range []struct {
		what    string
		ahead   int
		now     eventlog.Time
		skipped eventlog.Span
		fired   eventlog.Time
		next    eventlog.Time
	}{
		{"the same database", 2, due, eventlog.Span{}, due, due + 24*h},
		{"clocks that show less", 1, due, eventlog.Span{}, due, due + 25*h},
		{"clocks that show more", 3, due, eventlog.Span{}, due, due + 23*h},
		{"clocks that show less, two hours late", 1, due + 2*h, eventlog.Span{}, due, due + 25*h},
		{"the same database, two days late", 2, due + 50*h, eventlog.Span{From: due, To: due + 24*h, Count: 2}, due + 48*h, due + 72*h},
		{"clocks that show less, two days late", 1, due + 50*h, eventlog.Span{From: due, To: due + 25*h, Count: 2}, due + 49*h, due + 73*h},
		{"clocks that show more, two days late", 3, due + 50*h, eventlog.Span{From: due, To: due + 23*h, Count: 2}, due + 47*h, due + 71*h},
	} {
		s, c := given(functionID, function(), triggerID, atNine(due)), fire(test.now)
		c.Zones = zones(test.ahead)
		events, err := command.Decide(s.State, c)
		if err != nil {
			t.Fatal(err)
		}
		var skipped eventlog.Span
		if d, ok := events[0].Data.(*eventlog.TriggerSkipped); ok {
			skipped = d.Span
		}
		d, ok := events[len(events)-1].Data.(*eventlog.TriggerFired)
		if !ok || skipped != test.skipped || d.ScheduledFor != test.fired || d.NextRun != test.next {
			t.Errorf("%s: skipped %v, then %+v, want %v, then a run for %v and the next at %v", test.what, skipped, events[len(events)-1].Data, test.skipped, test.fired, test.next)
		}
	}
}

// A node whose database lacks the zone of a trigger pauses the trigger, and says why. That node refuses to
// resume the trigger until somebody gives it another zone.
func TestAMissingZonePausesTheTrigger(t *testing.T) {
	s := given(functionID, function(), triggerID, atNine(hour))
	c := fire(hour)
	events, err := command.Decide(s.State, c)
	if err != nil || len(events) != 2 {
		t.Fatalf("got %d events and the error %v, want a skipped occurrence and a pause", len(events), err)
	}
	if d, ok := events[0].Data.(*eventlog.TriggerSkipped); !ok || d.Span != (eventlog.Span{From: hour, To: hour, Count: 1}) || d.Reason != eventlog.SkipPaused {
		t.Errorf("got %+v, want the occurrence to be skipped", events[0].Data)
	}
	if d, ok := events[1].Data.(*eventlog.TriggerPaused); !ok || !strings.Contains(d.Reason, "has no Test/City: update its package tzdata") {
		t.Errorf("got %+v, want a pause with the reason", events[1].Data)
	}
	if words, _ := command.Describe(&s.Trigger(triggerID).TriggerSpec, nil, hour, nil); words != "at 09:00 City time every day" {
		t.Errorf("the schedule in words is %q, want it with the zone", words)
	}
	s.add(triggerID, &eventlog.TriggerPaused{})
	for what, c := range map[string]struct {
		when command.Command
		then string
	}{
		"a resume":                        {command.ResumeTrigger{By: byAt("admin", hour), ID: triggerID}, "invalid"},
		"an update that resumes":          {update(hour, api.TriggerInput{Active: new(true)}), "invalid"},
		"an update with another zone":     {update(hour, api.TriggerInput{Active: new(true), TimeZone: new("UTC")}), "trigger.updated trigger.resumed"},
		"a deletion":                      {command.Delete{By: byAt("admin", hour), Entity: eventlog.EntityTrigger, ID: triggerID}, "trigger.deleted"},
		"a run by hand beside a schedule": {command.RunTrigger{By: byAt("admin", hour), ID: triggerID, Run: runID}, "trigger.fired"},
	} {
		if got := s.decide(c.when); got != c.then {
			t.Errorf("%s: got %s, want %s", what, got, c.then)
		}
	}
}

// A pasted schedule may begin with its time zone, as in a crontab.
func TestAPastedScheduleSetsTheZone(t *testing.T) {
	for _, test := range []struct {
		schedule, zone string
		want           string // the stored zone and schedule, or a part of the error
	}{
		{"CRON_TZ=Test/City 0 9 * * 1-5", "", "Test/City 0 9 * * 1-5"},
		{" TZ=Test/City\t0 9 * * *", "", "Test/City 0 9 * * *"},
		{`CRON_TZ="Test/City" @daily`, "", "Test/City @daily"},
		{"CRON_TZ=UTC 0 9 * * *", "", " 0 9 * * *"},
		{"CRON_TZ=Test/City 0 9 * * *", "Test/City", "Test/City 0 9 * * *"},
		{"CRON_TZ=Test/City 0 9 * * *", "UTC", `cron_schedule names the time zone "Test/City", and time_zone is "UTC": keep one`},
		{"CRON_TZ=Test/Town 0 9 * * *", "", `there is no time zone "Test/Town"`},
		{"CRON_TZ=Test/Town 0 9 * * *", "Test/City", `there is no time zone "Test/Town"`},
		{"CRON_TZ=Test/City 0 25 * * *", "", "25 is out of range: use 0 to 23 (position 20)"},
		{"CRON_TZ=Test/City", "", "the schedule has 0 fields"},
	} {
		by := byAt("admin", hour)
		by.Zones = zones(1)
		in := api.TriggerInput{CronSchedule: &test.schedule}
		if test.zone != "" {
			in.TimeZone = &test.zone
		}
		_, failed := command.NewPreview(by, api.Preview{CronSchedule: test.schedule, TimeZone: test.zone})

		in.Name, in.Function = new("t"), &api.RefInput{IDOrName: functionID}
		create, err := command.NewCreate(by, eventlog.EntityTrigger, request(in), triggerID)
		if (err == nil) != (failed == nil) || err != nil && api.AsError(err).Message != api.AsError(failed).Message {
			t.Errorf("%q in %q: a preview answers with the error %v, and a create with %v", test.schedule, test.zone, failed, err)
		}
		if err != nil {
			if !strings.Contains(api.AsError(err).Message, test.want) {
				t.Errorf("%q in %q: got the error %v, want %s", test.schedule, test.zone, err, test.want)
			}
			continue
		}
		s := given(functionID, function())
		events, err := command.Decide(s.State, create)
		if err != nil {
			t.Fatal(err)
		}
		if d := events[0].Data.(*eventlog.TriggerCreated); d.TimeZone+" "+d.CronSchedule != test.want {
			t.Errorf("%q in %q: stored are %q and %q, want %s", test.schedule, test.zone, d.TimeZone, d.CronSchedule, test.want)
		}
	}
}

// Callers cannot choose a zone whose name also means the summer time of a place, where it is an hour off. Triggers that
// have it go on.
func TestATriggerKeepsItsZone(t *testing.T) {
	var database zone.Database
	by := byAt("admin", hour)
	by.Zones = database.Load
	s := given(functionID, function(), triggerID, hourly(func(c *eventlog.TriggerCreated) { c.TimeZone = "EST" }))
	for _, test := range []struct {
		what   string
		change api.TriggerInput
		then   string
	}{
		{"another name", api.TriggerInput{Name: new("u")}, "trigger.fired trigger.updated"},
		{"another name, and the same zone", api.TriggerInput{Name: new("u"), TimeZone: new("EST")}, "trigger.fired trigger.updated"},
		{"another such zone", api.TriggerInput{TimeZone: new("MST")}, "invalid"},
		{"the zone of the place", api.TriggerInput{TimeZone: new("America/New_York")}, "trigger.fired trigger.updated"},
	} {
		test.change.ID = triggerID
		c, err := command.NewUpdate(by, eventlog.EntityTrigger, command.ReadBody(request(test.change)), runID)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.decide(c); got != test.then {
			t.Errorf("%s: got %s, want %s", test.what, got, test.then)
		}
	}
}
