package service

import (
	"context"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// automationVerbs returns the verbs in which automations differ from other definitions.
func automationVerbs(h *records) map[string]verb {
	withNote := func(save verb) verb {
		return func(ctx context.Context, r *request) (any, error) {
			answer, err := save(ctx, r)
			if a, ok := answer.(*api.Automation); ok && err == nil {
				a.Note = automationNote(ctx, h.scheduler, h.reader, r, a)
			}
			return answer, err
		}
	}
	return map[string]verb{"create": withNote(h.create), "update": withNote(h.update), "run": decoded(h.reader, h.run)}
}

// automationNote says what the author of an automation should know after storing it.
func automationNote(ctx context.Context, sched *scheduler.Scheduler, rd *query.Reader, r *request, a *api.Automation) (note string) {
	_ = sched.Look(func(st *projection.State) { note = lackingData(a.Steps, st) }) // it is stored, with or without a note
	if a.Revision == 1 {
		return note
	}

	return strings.TrimSpace(note + "\n" + oldCodeNote(ctx, rd, r, a.ID, int(a.Revision)))
}

// lackingData has a line for each step whose data lacks a required parameter of its function.
func lackingData(steps []eventlog.Step, st *projection.State) string {
	var lines []string
	for n, step := range steps {
		f := st.FunctionByRef(step.Function.ID, true)
		if f == nil {
			continue
		}
		if missing := record.MissingData(f.Name, record.DataFields(f.Code), step.Template()); missing != "" {
			lines = append(lines, fmt.Sprintf("step %d, %q: %s: add that to the step's data", n+1, step.Name, missing))
		}
	}
	return strings.Join(lines, "\n")
}
