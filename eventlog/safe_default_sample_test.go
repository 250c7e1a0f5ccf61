package eventlog_test

import "github.com/belfryhq/belfry/eventlog"

// safeDefaultSamples have fields that keep work from running twice.
func safeDefaultSamples(head eventlog.RunAttempt) []payloadOf {
	approval := &eventlog.StepEnded{RunAttempt: head, RunStep: eventlog.RunStep{Name: "ask", Approval: true}}

	return []payloadOf{
		{eventlog.EntityTrigger, &eventlog.TriggerCreated{Name: "report", TriggerSpec: eventlog.TriggerSpec{CronSchedule: "@daily", ServedUntil: later}}},
		{eventlog.EntityTrigger, &eventlog.BackfillStarted{OnlyNeeded: &eventlog.OnlyNeeded{LeftOut: 2, Restart: true}}},
		{eventlog.EntityItem, &eventlog.ItemCreated{Name: "report", Succession: eventlog.Succession{PartOf: &eventlog.PartOf{Run: head.Run, Decides: true}}}},
		{eventlog.EntityItem, approval},
		{eventlog.EntityRun, approval},
	}
}

func triggerKeySamples() []payloadOf {
	return []payloadOf{{eventlog.EntityTrigger, &eventlog.TriggerCreated{Name: "digest", TriggerSpec: eventlog.TriggerSpec{CronSchedule: "@daily", Key: "customer/42/digest"}}}}
}

// strictSamples are the first step and the first wait of a run.
func strictSamples(head eventlog.RunAttempt) []payloadOf {
	step := &eventlog.StepEnded{RunAttempt: head, Strict: true, RunStep: eventlog.RunStep{Name: "order"}}
	wait := &eventlog.Suspended{RunAttempt: head, Strict: true, Wait: eventlog.Wait{Step: "sleep", Kind: eventlog.StepSleep}}

	return []payloadOf{{eventlog.EntityItem, step}, {eventlog.EntityRun, step}, {eventlog.EntityItem, wait}, {eventlog.EntityRun, wait}}
}
