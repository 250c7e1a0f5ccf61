package scheduler_test

import (
	"encoding/json/jsontext"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/projection"
)

// A script has a word for each question of a run: STEP schedules the item "mail" in that step, "-" does so outside of steps or
// on an executor of d5bd543, STEP+ in a step after the code outside has done so, and "." ends a step. The answers are letters,
// one for each item.
func TestTheNameOfAnItemCountsWithinItsStep(t *testing.T) {
	for name, c := range map[string]struct{ script, want string }{
		"each step has its own item":                      {"ann . bob . cyd", "ABC"},
		"a repeated step finds its item":                  {"ann . bob bob", "ABB"},
		"the code outside finds its item after steps":     {"- . ann . -", "ABA"},
		"a step does not take the item of that code":      {"- ann+ ann+", "ABB"},
		"a step finds the item of its try in the release": {"ann . - bob bob . cyd", "ABBBC"},
		"a later step does not":                           {"- . bob", "AB"},
	} {
		t.Run(name, func(t *testing.T) {
			withRun(t, func(_ *harness, client *scheduleClient, _ *executor, r wire.Run) {
				got, letters, steps := "", map[string]string{}, 0
				for word := range strings.FieldsSeq(c.script) {
					if word == "." {
						steps++
						client.endStep(r, steps)
						continue
					}
					item := scheduledItem("mail", "1h")
					item.Step, item.AlsoOutside = strings.CutSuffix(strings.Trim(word, "-"), "+")
					id := client.idOf(r, item)
					if letters[id] == "" {
						letters[id] = string(rune('A' + len(letters)))
					}
					got += letters[id]
				}
				if got != c.want {
					client.h.t.Errorf("%s gives the items %s, want %s", c.script, got, c.want)
				}
			})
		})
	}
}

func TestALaterStepReplacesTheItemOfAKey(t *testing.T) {
	withRun(t, func(h *harness, client *scheduleClient, _ *executor, r wire.Run) {
		item := scheduledItem("lead/7", "1h")
		item.Key, item.Again, item.Step = "lead/7", "replace", "plan"
		first := client.idOf(r, item)
		client.endStep(r, 1)
		item.After, item.Step = "2h", "move"
		second, repeated := client.idOf(r, item), client.idOf(r, item)
		if was, is := h.job(first).Status, h.job(second).Status; was != projection.Canceled || is != projection.Queued || repeated != second {
			h.t.Errorf("the first item is %s, and the second %s; the repeated step gets %s, want %s", was, is, repeated, second)
		}
	})
}

func (client *scheduleClient) idOf(r wire.Run, item wire.Item) string {
	client.h.t.Helper()
	m := client.schedule(r, "local", item)
	if m == nil || m.Answer.ID == "" {
		client.h.t.Fatalf("%+v was answered %+v, want an id", item, m)
	}
	return m.Answer.ID
}

func (client *scheduleClient) endStep(r wire.Run, number int) {
	client.h.t.Helper()
	step := &wire.Step{Number: number, Name: strings.Repeat("s", number), Result: jsontext.Value("null")}
	if m := client.schedule(r, "local", wire.Item{}, func(m *wire.CallbackRequest) { m.Step = step }); m == nil || m.Answer.Step == nil {
		client.h.t.Fatalf("step %d was answered %+v, want it stored", number, m)
	}
}
