package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// successorSamples follow the due time of a task that retries, and then hands its work on.
func successorSamples(head eventlog.RunAttempt) []payloadOf {
	succession := eventlog.Succession{
		Succeeds: true, FirstRun: head.Run, Work: "0c1e5a52-7d0b-8f43-9a6e-3b1f2c4d5e6f", FirstTrigger: "trg_01", OtherUser: true,
	}

	all := []payloadOf{
		{eventlog.EntityTrigger, &eventlog.TriggerCreated{
			Name: "report", TriggerSpec: eventlog.TriggerSpec{CronSchedule: "@daily", Pool: "slow", Timeout: 90e9},
		}},
		{eventlog.EntityTrigger, &eventlog.TriggerFired{Run: head.Run, Name: "report", Pool: "slow", Timeout: 90e9}},
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "report", Succession: succession}},
	}
	for _, entity := range []eventlog.Entity{eventlog.EntityRun, eventlog.EntityItem} {
		all = append(all,
			payloadOf{entity, &eventlog.RetryScheduled{RunAttempt: head, RetryAt: later, ByTask: true}},
			payloadOf{entity, &eventlog.Completed{RunAttempt: head, Result: jsontext.Value(`null`), Successor: "sci_01"}})
	}
	return all
}

// partOfSample is a successor for which a schedule and a caller wait.
func partOfSample(head eventlog.RunAttempt) payloadOf {
	part := &eventlog.PartOf{Run: head.Run, Trigger: "trg_01", CalledBy: &eventlog.CalledBy{Run: "run_02", Step: "report", Index: 1, Depth: 1}, Decides: true}
	return payloadOf{eventlog.EntityItem, &eventlog.ItemCreated{Name: "report", Succession: eventlog.Succession{PartOf: part}}}
}
