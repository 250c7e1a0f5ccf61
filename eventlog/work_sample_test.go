package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// workSamples are settlements, and runs that inherit a piece of work.
func workSamples() []payloadOf {
	missing := &eventlog.MissingTimes{Seq: 7, Times: []eventlog.MissingTime{{ScheduledFor: noon, TimeZone: "Asia/Tokyo", Restart: true}}}
	continued := &eventlog.TriggerFired{
		Run: "run_3", ScheduledFor: noon, Manual: true, Backfill: &eventlog.BackfillStep{}, Continues: "run_1",
		Steps:         []eventlog.RunStep{{Name: "fund", Result: jsontext.Value("1")}},
		KeptCalls:     []eventlog.KeptCalls{{Step: "wages", List: []eventlog.Call{{Kept: "a", Run: "run_4"}}}},
		Answers:       []eventlog.ScheduleAnswer{{Name: "b", Item: "sci_1"}},
		InheritedUser: &eventlog.FormerUser{Meta: eventlog.Meta{ID: "ada", CreatedDate: noon, ModifiedDate: noon}, Fields: eventlog.UserFields{}},
	}

	return []payloadOf{
		{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_2", ScheduledFor: noon, RetryOf: "run_1", Work: "run_1", OtherUser: true}},
		{eventlog.EntityTrigger, &eventlog.BackfillStarted{Span: missing.Span(), Missing: missing}},
		{eventlog.EntityTrigger, continued},
		{eventlog.EntityTrigger, &eventlog.TriggerSettled{ScheduledFor: noon, Run: "run_2", Reason: "checked with the bank"}},
		{eventlog.EntityTrigger, &eventlog.TriggerSettled{ScheduledFor: noon, Undone: true}},
	}
}

func workIDSample() payloadOf {
	return payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_5", ScheduledFor: noon, WorkID: "0b1f6c1e-52a7-8d3c-9e41-7a6f0c2d9b58"}}
}
