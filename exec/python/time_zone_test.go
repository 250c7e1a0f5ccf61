package python_test

import (
	"testing"
	"time"
)

// Code that runs again learns when the first run was due. For other runs, this is when they are due themselves.
func TestCodeKnowsWhenTheFirstRunWasDue(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for first, want := range map[time.Time]string{
		{}: "2026-03-01 12:00",
		time.Date(2026, 2, 27, 0, 5, 0, 0, time.UTC): "2026-02-27 00:05",
	} {
		j := jobFor(`import valstorm
return valstorm.run.first_scheduled_for.strftime("%Y-%m-%d %H:%M")`)
		j.FirstScheduledFor = first
		var got string
		if completed(t, r, j, &got); got != want {
			t.Errorf("first due %v: got %s, want %s", first, got, want)
		}
	}
}

// Code can read the time zone of its trigger, and use it with zoneinfo. Its own clocks stay in UTC. Other runs, and the
// nodes of earlier releases, send no zone.
func TestCodeKnowsTheTimeZoneOfItsTrigger(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for zone, want := range map[string][3]string{
		"":                 {"UTC", "2026-03-01 12:00", "UTC"},
		"Asia/Kolkata":     {"Asia/Kolkata", "2026-03-01 17:30", "UTC"},
		"America/New_York": {"America/New_York", "2026-03-01 07:00", "UTC"},
	} {
		j := jobFor(`import time, valstorm
from zoneinfo import ZoneInfo
run = valstorm.run
local = run.scheduled_for.astimezone(ZoneInfo(run.time_zone))
return [run.time_zone, local.strftime("%Y-%m-%d %H:%M"), time.tzname[0]]`)
		j.TimeZone = zone
		var got [3]string
		if completed(t, r, j, &got); got != want {
			t.Errorf("a run of a trigger in %q: got %v, want %v", zone, got, want)
		}
	}
}
