package sheet

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestCellsOfAnAutomationTakeTheTypeOfItsSteps(t *testing.T) {
	const (
		converted = `{"back":false}`
		warning   = `the cells of "back" stay strings`
	)

	refund := func(data, when string) eventlog.Step {
		return eventlog.Step{Function: eventlog.Ref{ID: "refund"}, Data: []byte(data), When: when}
	}
	nested := func(id string) eventlog.Step {
		return eventlog.Step{Automation: eventlog.Ref{ID: id}, Data: []byte(`{"back":"{{ data.back }}"}`)}
	}
	whole := refund(`{"refund":"{{ data.back }}"}`, "")

	for name, c := range map[string]struct {
		step       eventlog.Step
		cell, want string
	}{
		"passed whole":                        {whole, "false", converted},
		"with a default":                      {refund(`{"refund":"{{ data.back ?? true }}"}`, ""), "no", converted},
		"through an automation":               {nested("inner"), "false", converted},
		"also in a text":                      {refund(`{"refund":"{{ data.back }}","email":"Refund: {{ data.back }}"}`, ""), "FALSE", converted},
		"only in a text":                      {refund(`{"email":"Refund: {{ data.back }}"}`, ""), "false", warning},
		"as a condition":                      {refund(`{"refund":"{{ data.back }}"}`, "data.back"), "FALSE", converted},
		"only as a condition":                 {refund(`{}`, "not data.back"), "FALSE", converted},
		"a misfit":                            {whole, "maybe", "is not a bool"},
		"missing":                             {whole, "", `the automation outer needs "back"`},
		"compared as a string":                {refund(`{"refund":"{{ data.back }}"}`, `data.back == "yes"`), "yes", warning},
		"two types":                           {refund(`{"refund":"{{ data.back }}","email":"{{ data.back }}"}`, ""), "yes", warning},
		"two types, and a cell that means no": {refund(`{"refund":"{{ data.back }}","email":"{{ data.back }}"}`, ""), "false", "would count as true"},
		"a default of False":                  {refund(`{"dry":"{{ data.back }}"}`, ""), "false", "would count as true"},
		"no annotation":                       {refund(`{"zip":"{{ data.back }}"}`, ""), "false", warning},
		"to a typed task, and in a text":      {eventlog.Step{Function: eventlog.Ref{ID: "bill"}, Data: []byte(`{"amount":"{{ data.back }}","text":"Pay {{ data.back }}"}`)}, `"12,50"`, `{"back":"12.50"}`},
		"to a typed task, and compared":       {eventlog.Step{Function: eventlog.Ref{ID: "bill"}, Data: []byte(`{"n":"{{ data.back }}"}`), When: `data.back == "1"`}, "1", "other steps use them too"},
		"in a circle":                         {nested("outer"), "false", warning},
	} {
		steps := map[string][]eventlog.Step{"outer": {c.step}, "inner": {whole}}
		in := Import{User: "admin", Name: "Refund", Automation: "outer", File: []byte("after,Back\n1d," + c.cell)}

		preview, err := in.preview(context.Background(), today, func(runs target) (definition, error) {
			if runs.kind == kindFunction {
				return lookUpRefund(runs)
			}

			fields := []api.Parameter{{Name: "back", Required: true}}
			return definition{fields: fields, steps: steps[runs.name], found: true}, nil
		})

		got := fmt.Sprint(string(encode(preview.Accepted)), preview.Refused, preview.Notes, err)
		if !strings.Contains(got, c.want) || c.want != warning && strings.Contains(got, warning) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
