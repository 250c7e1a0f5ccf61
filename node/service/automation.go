package service

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// automationVerbs returns the verbs in which automations differ from other definitions.
func automationVerbs(h *records) map[string]verb {
	withNote := func(save verb) verb {
		return func(ctx context.Context, r *request) (any, error) {
			answer, err := save(ctx, r)
			if a, ok := answer.(*api.Automation); ok && err == nil {
				a.DataFields = dataFieldsOf(a.Steps) // not remembered: a dry run leaves its revision to other steps
				missingIn := func(data jsontext.Value) string {
					return signature.Missing("the automation "+a.Name, a.DataFields, data)
				}

				lines := append(h.changer.brokenUses(r, a.ID, a.Applied, missingIn), h.changer.automationNote(ctx, r, a))
				a.Note = strings.TrimSpace(strings.Join(lines, "\n"))
			}
			return answer, err
		}
	}
	return map[string]verb{"create": withNote(h.create), "update": withNote(h.update), "get": h.getAutomation, "run": decoded(h.reader, h.run)}
}

func (h *records) getAutomation(ctx context.Context, r *request) (any, error) {
	answer, err := decoded(h.reader, h.get)(ctx, r)
	if a, ok := answer.(*api.Automation); ok && err == nil {
		a.DataFields = h.changer.signatures.ofAutomation(&a.Meta, a.Steps)
	}
	return answer, err
}

// automationNote says what the author of an automation should know after storing it.
func (ch *changer) automationNote(ctx context.Context, r *request, a *api.Automation) string {
	note := ch.stepsMissingData(a.Steps)
	if a.Revision == 1 {
		return note
	}

	return strings.TrimSpace(note + "\n" + oldCodeNote(ctx, ch.reader, r, a.ID, int(a.Revision)))
}

// stepsMissingData has a line for each step whose data is missing a required parameter.
func (ch *changer) stepsMissingData(steps []eventlog.Step) string {
	targets := make([]projection.Record, len(steps))
	_ = ch.scheduler.Look(func(st *projection.State) { // it is stored, with or without a note
		for n := range steps {
			targets[n] = targetByID(st, steps[n].Target())
		}
	})

	var lines []string
	for n, step := range steps {
		if missing := ch.signatures.missing(targets[n], step.Template()); missing != "" {
			lines = append(lines, fmt.Sprintf("step %d, %q: %s: add that to the step's data", n+1, step.Name, missing))
		}
	}
	return strings.Join(lines, "\n")
}
