package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

func fanOutSamples(head eventlog.RunAttempt) []payloadOf {
	head.UnstartedClaims = 1
	rows := eventlog.FanOut{First: 1, Calls: 2}
	step := eventlog.RunStep{Name: "bill", Kind: eventlog.StepCallEach, FanOut: rows}
	call := eventlog.Call{Data: jsontext.Value(`{"n":1}`), Result: jsontext.Value(`7`), Kept: "LCa0a2j_xo_5", Run: "run_2", Row: 3}

	staged := &eventlog.CallsStaged{RunAttempt: head, Offset: 1, List: []eventlog.Call{call}}
	suspended := &eventlog.Suspended{RunAttempt: head, Calls: &eventlog.Calls{List: []eventlog.Call{}, Spills: true, Staged: 2}}
	copied := &eventlog.WorkCopied{
		Rows:      []eventlog.CallRow{{Number: 1, Call: call, Failure: &eventlog.CallFailure{Index: 1, Type: "KeyError", Message: "n"}}},
		KeptCalls: []eventlog.KeptCalls{{Step: "bill", List: []eventlog.Call{call}, FanOut: rows}},
		Answers:   []eventlog.ScheduleAnswer{{Name: "LCa0a2j_xo_5", Item: "sci_1"}},
		Copied:    3, Done: true, Pruned: true,
	}

	return []payloadOf{
		{eventlog.EntityItem, staged},
		{eventlog.EntityRun, staged},
		{eventlog.EntityRun, suspended},
		{eventlog.EntityItem, &eventlog.StepEnded{RunAttempt: head, Number: 1, RunStep: step}},
		{eventlog.EntityRun, &eventlog.StepEnded{RunAttempt: head, Number: 1, RunStep: step}},
		{eventlog.EntityRun, &eventlog.RunCreated{Run: head.Run, CopyFrom: "run_1"}},
		{eventlog.EntityTrigger, &eventlog.TriggerFired{Run: head.Run, CopyFrom: "run_1"}},
		{eventlog.EntityRun, copied},
		{eventlog.EntityCluster, &eventlog.ClusterRekeyed{Values: []eventlog.RekeyedValue{{Record: "run_1", Call: 2}}}},
	}
}
