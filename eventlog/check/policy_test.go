package check_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
)

// onCalendar returns a log with a calendar, and a trigger that is due on Thursdays at 12:00:01. Today is a Thursday.
func onCalendar(onClosed string, next float64, dates ...string) *logBuilder {
	return newLog().write("calendar.created", "cal_1", 0.1, with("name", "bank", "closed", []string{"sat", "sun"}, "dates", dates)).
		write("trigger.created", triggerID, 0.5, with("name", "t", "cron_schedule", "1 0 12 * * thu", "function", function, "active", true, "overlap", "skip",
			"catch_up", "latest", "catch_up_window", "24h", "anchor", at(0.5), "next_run", at(next), "calendar", with("id", "cal_1"), "on_closed", onClosed))
}

// backfilling returns a log in which a backfill of three occurrences has fired the first. Live ones begin at 13:00.
func backfilling() *logBuilder {
	return trigger("cron_schedule", "@hourly", "next_run", at(3600)).write("trigger.backfill_started", triggerID, 1, with("from", at(-7200), "to", at(0), "count", 3)).
		backfill(0, -7200, 1, with("next", at(-3600)))
}

func (b *logBuilder) backfill(n int, second, now float64, step map[string]any) *logBuilder {
	return b.write("trigger.fired", triggerID, now, without(fired(n, second, "manual", true, "due", at(now), "overlap", "skip", "backfill", step), "next_run"))
}

func TestTheJudgeOfPolicies(t *testing.T) {
	const day, today = 86400, "2026-01-01"
	queued := func() *logBuilder { return trigger("overlap", "queue").fire(0, 1, 1.001) }
	all := func() *logBuilder { return trigger("catch_up", "all").fire(0, 1, 2.5) }
	until := func() *logBuilder { return trigger().write("trigger.paused", triggerID, 0.6, with("until", at(5))) }
	first := func() *logBuilder { return backfilling().runs(0, -7200, 1, 2) }
	closing := func() *logBuilder {
		return onCalendar("skip", 1).write("calendar.updated", "cal_1", 0.6, with("dates", []string{today}))
	}
	reopened := func() *logBuilder { // next Thursday's run has moved to Wednesday
		return onCalendar("previous", 6*day+1, today, "2026-01-08").fire(0, 6*day+1, 6*day+1, "moved_from", at(7*day+1), "next_run", at(14*day+1)).
			runs(0, 6*day+1, 6*day+2, 6*day+3).write("calendar.updated", "cal_1", 6*day+4, with("dates", []string{today})).
			write("trigger.rescheduled", triggerID, 6*day+4, with("next_run", at(7*day+1)))
	}
	retimed := func(until float64) *logBuilder {
		return trigger().write("trigger.updated", triggerID, 0.6, with("time_zone", "Etc/GMT", "served_until", at(until), "next_run", at(1)))
	}
	for name, c := range map[string]triggerCase{
		"a served day is skipped": {retimed(1.5).write("trigger.skipped", triggerID, 1.001, skip(1, 1, 1, "repeated", 2)), ""},
		"a served day runs again": {retimed(1.5).fire(0, 1, 1.001), "C2"},
		"a later day is skipped":  {retimed(0.9).write("trigger.skipped", triggerID, 1.001, skip(1, 1, 1, "repeated", 2)), "C2"},

		"queue runs the newest after the run": {queued().runs(0, 1, 1.1, 3.5).write("trigger.skipped", triggerID, 3.5, skip(2, 2, 1, "overlap", 3)).
			sameCommit("trigger.fired", triggerID, 3.5, fired(1, 3)), ""},
		"queue fires beside a run":     {queued().fire(1, 2, 2.001), "C9"},
		"queue skips instead of waits": {queued().write("trigger.skipped", triggerID, 2.001, skip(2, 2, 1, "overlap", 3)), "C9"},
		"queue skips the newest":       {queued().runs(0, 1, 1.1, 2.5).write("trigger.skipped", triggerID, 2.5, skip(2, 2, 1, "overlap", 3)), "C9"},
		"all runs each in turn":        {all().runs(0, 1, 2.5, 2.6).fire(1, 2, 2.6), ""},
		"all skips one as missed":      {all().runs(0, 1, 2.5, 2.6).write("trigger.skipped", triggerID, 2.6, skip(2, 2, 1, "missed", 3)), "C8"},
		"an update drops what waits":   {all().write("trigger.updated", triggerID, 2.6, with("name", "u", "next_run", at(3))), "C4"},
		"a skip without a change":      {all().write("trigger.skipped", triggerID, 2.6, skip(2, 2, 1, "changed", 3)), "C2"},

		"a pause ends at its time": {until().write("trigger.resumed", triggerID, 5.001, with("since", at(5), "next_run", at(5))).fire(0, 5, 5.001), ""},
		"a pause ends early":       {until().write("trigger.resumed", triggerID, 4, with("since", at(5), "next_run", at(5))), "C5"},
		"a pause does not end":     {until().write("node.opened", "local", 9, with()), "C2"},

		"a backfill runs each in turn":   {first().backfill(1, -3600, 2, with("next", at(0))).runs(1, -3600, 2, 3).backfill(2, 0, 3, with()).write("trigger.backfill_ended", triggerID, 4, with()), ""},
		"a backfill has two runs":        {backfilling().backfill(1, -3600, 2, with("next", at(0))), "C9"},
		"a backfill leaves one out":      {first().backfill(1, 0, 2, with()), "C8"},
		"a backfill ends without reason": {first().write("trigger.backfill_ended", triggerID, 2, with()), "C8"},
		"a backfill goes before live":    {first().backfill(1, -3600, 3601, with("next", at(0))), "C9"},
		"a backfill skips a live one":    {backfilling().write("trigger.skipped", triggerID, 3600, skip(3600, 3600, 1, "overlap", 7200)), "C9"},

		"a closed day is skipped":        {onCalendar("skip", 7*day+1, today), ""},
		"a closed day is ignored":        {onCalendar("skip", 1, today), "C4"},
		"an occurrence moves to Monday":  {onCalendar("next", 4*day+1, today, "2026-01-02"), ""},
		"an occurrence does not move":    {onCalendar("next", 7*day+1, today), "C4"},
		"an occurrence moves forward":    {onCalendar("previous", day+1, today), "C4"},
		"a reopened day is skipped":      {reopened().write("trigger.skipped", triggerID, 7*day+1, skip(7*day+1, 7*day+1, 1, "repeated", 14*day+1)), ""},
		"a reopened day runs again":      {reopened().fire(1, 7*day+1, 7*day+1, "next_run", at(14*day+1)), "C2"},
		"a trigger follows its calendar": {closing().write("trigger.rescheduled", triggerID, 0.6, with("next_run", at(7*day+1))), ""},
		"a trigger keeps its next run":   {closing().fire(0, 1, 1.001, "next_run", at(7*day+1)), "C4"},
		"a calendar in use is deleted":   {onCalendar("skip", 1).write("calendar.deleted", "cal_1", 0.6, with()), "C7"},
	} {
		t.Run(name, func(t *testing.T) {
			v := check.Log(c.log.render())
			v.AllDecided(time.Time{})
			wantViolation(t, v, c.want)
		})
	}
}
