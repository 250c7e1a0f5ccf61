package check_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
)

// january returns a time in UTC, such as "2 09:00". The 1st is a Thursday.
func january(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse("2006-01-2 15:04", "2026-01-"+text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// createdInZone returns a log with a calendar that closes Fridays, and a trigger from noon of 1 January.
func createdInZone(zone, expression string, next time.Time, more ...any) *logBuilder {
	fields := []any{"name", "t", "cron_schedule", expression, "time_zone", zone, "function", function, "active", true,
		"overlap", "allow", "catch_up", "latest", "catch_up_window", "24h", "anchor", at(0), "next_run", next}

	return newLog().write("calendar.created", "cal_1", 0, with("name", "c", "closed", []string{"fri"})).
		write("trigger.created", triggerID, 0, with(append(fields, more...)...))
}

func onClosed(policy string) []any {
	return []any{"calendar", with("id", "cal_1", "name", "c"), "on_closed", policy}
}

// Berlin has +1 in January. The node's database has +2.
func TestAnotherDatabaseWithACalendar(t *testing.T) {
	for name, c := range map[string]struct{ expression, policy, next, want string }{
		"a closed day is skipped":      {"0 9 * * *", "skip", "3 07:00", ""},
		"a run moves to the next day":  {"0 9 * * 5", "next", "3 07:00", ""},
		"a run moves to the day ahead": {"0 20 * * 5", "previous", "1 18:00", ""},
		"the date is that of the node": {"0 0 * * *", "skip", "2 22:00", ""},
		"a closed day is ignored":      {"0 9 * * *", "skip", "2 07:00", "C4"},
		"an open day is skipped":       {"0 9 * * *", "skip", "4 07:00", "C4"},
		"a run does not move":          {"0 9 * * 5", "next", "2 07:00", "C4"},
	} {
		t.Run(name, func(t *testing.T) {
			v := check.New()
			v.OtherZones = true

			judge(v, createdInZone(berlin, c.expression, january(t, c.next), onClosed(c.policy)...), january(t, "1 13:00"))

			wantViolation(t, v, c.want)
		})
	}
}

// The verifier's database has only +2. A leader with a newer one states the next run again.
func TestNewZoneRulesUnderAnOlderDatabase(t *testing.T) {
	const amman, daily = "Asia/Amman", "0 9 * * *"
	stated := func(b *logBuilder, now, next string) *logBuilder {
		return b.write("trigger.rescheduled", triggerID, secondsTo(january(t, now)), with("next_run", january(t, next)))
	}
	ran := func(b *logBuilder, due, next string) *logBuilder {
		second := secondsTo(january(t, due))
		return b.fire(0, second, second, "time_zone", amman, "next_run", january(t, next))
	}
	created := func() *logBuilder { return createdInZone(amman, daily, january(t, "2 07:00")) }
	onCalendar := func() *logBuilder { return createdInZone(amman, daily, january(t, "3 07:00"), onClosed("skip")...) }
	reopened := func() *logBuilder {
		return onCalendar().write("calendar.updated", "cal_1", 60, with("closed", []string{}))
	}
	ahead := func() *logBuilder { return stated(created(), "1 13:00", "2 06:00") }

	for name, c := range map[string]struct {
		log  *logBuilder
		want string
	}{
		"the clocks go ahead":              {ahead(), ""},
		"they go back by half an hour":     {stated(created(), "1 13:00", "2 07:30"), ""},
		"with a calendar":                  {stated(onCalendar(), "1 13:00", "3 06:00"), ""},
		"the old rules return":             {stated(ahead(), "1 14:00", "2 07:00"), ""},
		"a run follows the new rules":      {ran(ahead(), "2 06:00", "3 06:00"), ""},
		"the old rules return after a run": {stated(ran(ahead(), "2 06:00", "3 06:00"), "2 06:30", "3 07:00"), ""},
		"no zone has that offset":          {stated(created(), "1 13:00", "2 07:07"), "C4"},
		"no zone changes so much":          {stated(created(), "1 13:00", "2 02:00"), "C4"},
		"a day is left out":                {stated(created(), "1 13:00", "3 06:00"), "C4"},
		"a run that is near is left out":   {stated(createdInZone(amman, "30 14 * * *", january(t, "1 12:30")), "1 12:10", "2 12:30"), "C4"},
		"a closed day is ignored":          {stated(onCalendar(), "1 13:00", "2 06:00"), "C4"},
		"the event is about the calendar":  {stated(reopened(), "1 12:01", "2 06:00"), "C4"},
		"UTC has no other rules":           {stated(createdInZone("UTC", daily, january(t, "2 09:00")), "1 13:00", "2 08:00"), "C4"},
		"a run has a third offset":         {ran(ahead(), "2 06:00", "3 05:00"), "C4"},
	} {
		t.Run(name, func(t *testing.T) {
			for otherZones, want := range map[bool]string{true: c.want, false: "C4"} {
				v := check.New()
				v.OtherZones = otherZones
				v.LoadZone = func(name string) (*time.Location, error) {
					if name == amman {
						return time.FixedZone(name, 2*3600), nil
					}
					return time.UTC, nil
				}

				judge(v, c.log, time.Time{})

				wantViolation(t, v, want)
			}
		})
	}
}
