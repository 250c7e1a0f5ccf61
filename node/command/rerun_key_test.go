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
