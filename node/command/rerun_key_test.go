package command_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func TestNoRerunOfABulkOvertakesOneThatFoundTheQueueFull(t *testing.T) {
	s := given("rul_1", &eventlog.RuleCreated{Name: "r", Spec: eventlog.RuleSpec{OneAtATime: true}})
	for n := range api.RuleCancelsMax {
		s.add(fmt.Sprint("sci_", n), &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{Key: fmt.Sprint("k~", n), Rule: "rul_1"}})
	}
	s.add("sci_0", &eventlog.Canceled{})
	of := s.Job("sci_0")

	room := command.RerunRoom{}
	first := room.Reserve(s.State, of)
	second := room.Reserve(s.State, of)
	s.add("sci_1", &eventlog.Canceled{})
	third := room.Reserve(s.State, of)

	if first != nil || !api.Is(second, api.TooLarge) || !api.Is(third, api.TooLarge) {
		t.Errorf("the reruns get %v, %v and %v; want room only for the first", first, second, third)
	}
}

func TestTheRerunOfATaskInheritsItsKeyOnceTheTaskHasUsedSteps(t *testing.T) {
	for name, c := range map[string]struct {
		ofOtherRun eventlog.Payload
		want       string
	}{
		"no step":           {&eventlog.Completed{}, ""},
		"a step":            {&eventlog.StepEnded{Number: 1, RunStep: eventlog.RunStep{Name: "pay"}}, "k"},
		"a wait":            {&eventlog.Suspended{}, "k"},
		"a retry of Celery": {&eventlog.StepEnded{Number: 1, RunStep: eventlog.RunStep{Name: "Celery retry 1", Thread: true}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			task := function()
			task.Task.Name = "shop.pay"
			keyed := item(func(i *eventlog.ItemCreated) { i.Key = "k" })
			s := given(keyed.Function.ID, task, "sci_other", item(), claimed(1), c.ofOtherRun, itemID, keyed, claimed(1), &eventlog.Failed{})

			rerun, err := command.NewRetry(by("admin"), api.Call{Repeat: true}, s.Job(itemID), "run_again")
			if err != nil {
				t.Fatal(err)
			}
			events, err := command.Decide(s.State, rerun)
			if err != nil {
				t.Fatal(err)
			}

			if got := events[0].Data.(*eventlog.RunCreated).Key; got != c.want {
				t.Errorf("the rerun has the key %q, want %q", got, c.want)
			}
		})
	}
}
