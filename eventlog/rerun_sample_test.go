package eventlog_test

import "github.com/belfryhq/belfry/eventlog"

// rerunSamples have the fields that keep reruns and backfills from repeating finished work.
func rerunSamples(head eventlog.RunAttempt) []payloadOf {
	approval := eventlog.RunStep{Name: "manager", Kind: eventlog.StepWaitFor, Approval: true}
	only := &eventlog.OnlyNeeded{LeftOut: 1, Restart: true, SameDay: []eventlog.MissingTime{{ScheduledFor: noon, Also: []eventlog.Time{later}}}}

	return []payloadOf{
		{eventlog.EntityRun, &eventlog.StepEnded{RunAttempt: head, RunStep: approval}},
		{eventlog.EntityItem, &eventlog.StepEnded{RunAttempt: head, RunStep: approval}},
		{eventlog.EntityTrigger, &eventlog.BackfillStarted{Span: eventlog.Span{From: noon, To: later, Count: 3}, OnlyNeeded: only}},
	}
}
