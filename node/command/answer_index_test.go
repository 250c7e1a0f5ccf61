package command_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func TestAnIndexFollowsTheAnswersOfItsRun(t *testing.T) {
	c, err := command.NewScheduleItem(1, command.RunningAttempt{}, command.ItemRequest{Name: "mail", After: "1d", Function: []byte(`"f"`), Data: []byte("{}")})
	if err != nil {
		t.Fatal(err)
	}
	c.Index = new(command.AnswerIndex)

	answer := func(step, name, item string) eventlog.ScheduleAnswer {
		return eventlog.ScheduleAnswer{Step: eventlog.AnswerHash(step), Name: eventlog.AnswerHash(name), Item: item}
	}
	growing := []eventlog.ScheduleAnswer{answer("step", "mail", "sci_1"), answer("", "mail", "sci_2")}
	replaced := []eventlog.ScheduleAnswer{answer("", "mail", "sci_3"), answer("", "other", "sci_4")}

	for _, state := range []struct {
		name    string
		answers []eventlog.ScheduleAnswer
		want    string
	}{
		{"only a step has the name", growing[:1], ""},
		{"the answer is appended", growing, "sci_2"},
		{"a list of the same length replaces it", replaced, "sci_3"},
		{"all answers are dropped", nil, ""},
	} {
		got := ""
		if found := c.Answer(&projection.Job{Live: &projection.LiveJob{Answers: state.answers}}); found != nil {
			got = found.Item
		}

		if got != state.want {
			t.Errorf("%s: the item is %q, want %q", state.name, got, state.want)
		}
	}
}
