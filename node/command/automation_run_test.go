package command_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func TestAnAutomationThatBeganUnderAnEarlierReleaseKeepsItsNumberedKey(t *testing.T) {
	step := eventlog.Step{Name: "unlock", When: `run.key == "k~2"`, Wait: &eventlog.StepWait{Signal: []string{"go"}}}
	job := projection.JobFromLog([]eventlog.Event{
		{Subject: "run_1", Data: &eventlog.RunCreated{Automation: eventlog.Ref{ID: "aut_1"}, Key: "k~2"}},
		{Subject: "run_1", Data: &eventlog.Suspended{Ended: eventlog.Ended{FunctionVersion: 1}}},
	}, []uint64{1, 2})
	automation := &projection.Automation{Spec: eventlog.AutomationSpec{Steps: []eventlog.Step{step}}}

	ending, what := command.AutomationRun{Automation: automation, Job: job, User: new(projection.User)}.Execute()

	if ending != command.EndedWaiting {
		t.Errorf("the step has not begun: %+v", what.Done)
	}
}
