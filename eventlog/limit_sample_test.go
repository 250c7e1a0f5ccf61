package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// limitSamples are about limits, snoozes, start_within and one_at_a_time.
func limitSamples(function eventlog.Ref, head eventlog.RunAttempt, end eventlog.Ended) []payloadOf {
	const limit, hour = "lim_01jxs7e8000000000000000016", eventlog.Duration(3600e9)
	end.Sandbox, end.Stopped = eventlog.SandboxRestricted, eventlog.StopAsked
	all := []payloadOf{
		{eventlog.EntityLimit, &eventlog.LimitCreated{Name: "shops", Spec: eventlog.LimitSpec{
			Description: "their API", Functions: []eventlog.Ref{function}, Concurrency: new(20), Rate: "100/1m", Burst: 5,
			GroupBy: "data.shop", GroupConcurrency: new(2), GroupRate: "10/1s", GroupBurst: 1,
		}}},
		{eventlog.EntityLimit, &eventlog.Updated{Changes: jsontext.Value(`{"concurrency":null,"rate":"10/1s","burst":0}`)}},
		{eventlog.EntityLimit, &eventlog.LimitPaused{Group: new("acme"), Until: later, Reason: "their maintenance"}},
		{eventlog.EntityLimit, &eventlog.LimitPaused{Group: new("")}}, // the runs without the value, not the whole limit
		{eventlog.EntityLimit, &eventlog.LimitResumed{Group: new("acme"), Reason: "back"}},
		{eventlog.EntityLimit, &eventlog.Deleted{Name: "shops"}},
	}
	limited := eventlog.Limited{Limit: limit, Group: "acme", NextStart: 1_750_000_000_600_200, GroupNextStart: 1_750_000_000_102_000}
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		all = append(all,
			payloadOf{entity, &eventlog.Claimed{RunAttempt: head, Incarnation: "01JXS7E8000000000000000003", Pool: "default", Limited: limited}},
			payloadOf{entity, &eventlog.Snoozed{RunAttempt: head, Ended: end, Until: later, Reason: "too many requests", Holds: limit, Group: new("acme")}})
	}
	return append(all,
		payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "remind", ItemSpec: eventlog.ItemSpec{RunDateTime: later, Function: function, StartWithin: hour}}},
		payloadOf{eventlog.EntityItem, &eventlog.Canceled{RunAttempt: head, Reason: eventlog.ReasonExpired}},
		payloadOf{eventlog.EntityRule, &eventlog.RuleCreated{Name: "sync", Spec: eventlog.RuleSpec{
			Subject: eventlog.Subjects{"changed"}, Function: function, CancelOn: []eventlog.CancelOn{}, OneAtATime: true, StartWithin: hour,
		}}})
}

// calendarSamples are about calendars, backfills and the policies of triggers.
func calendarSamples(function eventlog.Ref) []payloadOf {
	const hour = eventlog.Duration(3600e9)
	span := eventlog.Span{From: noon, To: later, Count: 2}
	return []payloadOf{
		{eventlog.EntityCalendar, &eventlog.CalendarCreated{Name: "bank", Spec: eventlog.CalendarSpec{Description: "holidays", Closed: []string{"sat", "sun"}, Dates: []string{"2026-12-25"}}}},
		{eventlog.EntityCalendar, &eventlog.Updated{Changes: jsontext.Value(`{"closed":[],"dates":["2026-12-25","2027-01-01"]}`)}},
		{eventlog.EntityCalendar, &eventlog.Deleted{Name: "bank"}},
		{eventlog.EntityTrigger, &eventlog.BackfillStarted{Span: span}},
		{eventlog.EntityTrigger, &eventlog.BackfillEnded{Reason: "canceled"}},
		{eventlog.EntityTrigger, &eventlog.TriggerRescheduled{NextRun: later}},
		{eventlog.EntityTrigger, &eventlog.TriggerCreated{Name: "report", TriggerSpec: eventlog.TriggerSpec{
			CronSchedule: "0 18 L * *", Function: function, Overlap: eventlog.OverlapQueue, CatchUp: eventlog.CatchUpAll, Priority: 3, StartWithin: hour,
			Calendar: eventlog.Ref{ID: "cal_01jxs7e8000000000000000017", Name: "bank"}, OnClosed: eventlog.OnClosedSkip,
		}}},
		{eventlog.EntityTrigger, &eventlog.TriggerPaused{Until: later}},
		{eventlog.EntityTrigger, &eventlog.TriggerResumed{Since: later, NextRun: later}},
		{eventlog.EntityTrigger, &eventlog.TriggerFired{Run: "run_11", ScheduledFor: later, Function: function, Priority: 3, StartWithin: hour, MovedFrom: noon}},
		{eventlog.EntityTrigger, &eventlog.TriggerFired{Run: "run_12", ScheduledFor: noon, Function: function, Manual: true, Backfill: &eventlog.BackfillStep{Next: later}}},
		{eventlog.EntityTrigger, &eventlog.TriggerFired{Run: "run_13", ScheduledFor: later, Function: function, Manual: true, Backfill: &eventlog.BackfillStep{}}}, // its last run
		{eventlog.EntityTrigger, &eventlog.TriggerSkipped{Span: span, Reason: eventlog.SkipChanged}},
		{eventlog.EntityTrigger, &eventlog.TriggerSkipped{Span: span, Reason: eventlog.SkipRepeated}},
	}
}
