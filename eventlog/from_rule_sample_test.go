package eventlog_test

import "github.com/belfryhq/belfry/eventlog"

func fromRuleSamples(head eventlog.RunAttempt) []payloadOf {
	rule := eventlog.Ref{ID: "rul_1"}
	step := eventlog.RunStep{Name: "reply", Kind: eventlog.StepWaitFor, Signal: "replied", FromRule: rule}

	all := []payloadOf{{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_14", Steps: []eventlog.RunStep{step}}}}
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		all = append(all,
			payloadOf{entity, &eventlog.Signaled{Name: step.Signal, FromRule: rule}},
			payloadOf{entity, &eventlog.StepEnded{RunAttempt: head, RunStep: step}})
	}
	return all
}
