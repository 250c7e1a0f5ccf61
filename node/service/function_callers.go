package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// callerWarningsMax bounds the callers that a note names.
const callerWarningsMax = 10

// callers answers function.callers.
func (h *functions) callers(ctx context.Context, r *request, in api.CallersInput) (any, error) {
	var targets []projection.Record
	err := h.reader.Read(ctx, r.caller(), func(st *projection.State) {
		targets = callableRecords(st)
		if in.Function != "" {
			targets = []projection.Record{cmp.Or(st.Record(eventlog.EntityFunction, in.Function, false), st.Record(eventlog.EntityAutomation, in.Function, false))}
		}
	})
	if err != nil {
		return nil, err
	}

	names := map[string][]string{}
	for _, target := range targets {
		if target == nil {
			return nil, api.Errorf(api.NotFound, "function", "there is no function or automation %q: see function.list", api.Cut(in.Function, api.NameLengthMax))
		}
		names[target.Header().ID] = namesInCode(target)
	}

	found, err := findCallers(ctx, h.scheduler, names)

	var response api.FunctionCallers
	for _, c := range withoutRecursion(found) {
		if len(response.Callers) < api.PageMax {
			response.Callers = append(response.Callers, c.FunctionCaller)
		} else {
			response.More++
		}
	}
	return response, err
}

func callableRecords(st *projection.State) []projection.Record {
	return slices.Concat(st.Records(eventlog.EntityFunction), st.Records(eventlog.EntityAutomation))
}

// onlyCalls leaves out mere uses as a failure handler. Those follow a rename, and prevent a deletion.
func onlyCalls(callers []*codeCaller) []*codeCaller {
	return slices.DeleteFunc(callers, func(c *codeCaller) bool { return !c.InCode && !c.InUnfinishedRuns && c.LastCall == 0 })
}

func withoutRecursion(callers []*codeCaller) []*codeCaller {
	return slices.DeleteFunc(callers, func(c *codeCaller) bool { return c.Function.ID == c.Target })
}

// addCallerWarnings wraps the verbs that give a function or an automation its name, or take it away.
func (ch *changer) addCallerWarnings(entity eventlog.Entity, verbs map[string]verb) {
	if entity != eventlog.EntityFunction && entity != eventlog.EntityAutomation {
		return
	}

	for _, action := range []string{"create", "update", "delete"} {
		verbs[action] = ch.warningOfCallers(entity, verbs[action])
	}
}

// warningOfCallers adds a warning to the response for each caller that no longer reaches the same record.
func (ch *changer) warningOfCallers(entity eventlog.Entity, do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		id, _ := r.body.Text("id") // do refuses another value

		var before projection.Record
		_ = ch.scheduler.Look(func(st *projection.State) { before = st.Record(entity, id, true) }) // do reports a failure

		response, err := do(ctx, r)
		if err != nil {
			return response, err
		}

		switch after := response.(type) {
		case api.Deleted:
			if before != nil {
				after.Note = ch.callersNote(ctx, id, namesInCode(before), "it", "such a call fails after the deletion")
			}
			return after, nil
		case *api.Function:
			after.Note = strings.TrimSpace(after.Note + "\n" + ch.newNameNote(ctx, r, before, after.Name))
			after.Note = strings.TrimSpace(after.Note + "\n" + ch.handlerNote(r, after))
		case *api.Automation:
			after.Note = strings.TrimSpace(after.Note + "\n" + ch.newNameNote(ctx, r, before, after.Name))
		}
		return response, nil
	}
}

// newNameNote warns of the calls that a record loses or takes over with a name. before is nil for a new record.
func (ch *changer) newNameNote(ctx context.Context, r *request, before projection.Record, name string) string {
	if before != nil && before.Header().Name == name {
		return ""
	}

	var others []projection.Record
	_ = ch.scheduler.Look(func(st *projection.State) { // it is stored, with or without a note
		others = st.FormerlyNamed(name, eventlog.EntityFunction, eventlog.EntityAutomation)
	})

	var lines []string
	for _, other := range others {
		isSame := before != nil && before.Header().ID == other.Header().ID
		if !isSame && other.Header().Name != name {
			lines = append(lines, fmt.Sprintf("%q is a former name of %q, which new runs no longer reach by it: check belfry function callers %s",
				name, other.Header().Name, other.Header().ID))
		}
	}

	if before != nil && !r.body.Has("applied") { // calls follow the rename of a project
		old := before.Header()
		lines = append(lines, ch.callersNote(ctx, old.ID, []string{old.Name}, fmt.Sprintf("it as %q", old.Name), "give that code the new name"))
	}
	return strings.Join(lines, "\n")
}

// callersNote has a line for each function that uses a target by some names.
func (ch *changer) callersNote(ctx context.Context, target string, names []string, object, advice string) string {
	found, err := findCallers(ctx, ch.scheduler, map[string][]string{target: names})
	if err != nil {
		return "its callers could not be checked: " + api.AsError(err).Message
	}

	var lines []string
	for _, c := range withoutRecursion(onlyCalls(found)) {
		subject := "the function"
		if c.InUnfinishedRuns && !c.InCode {
			subject = "unfinished runs of the function"
		}
		lines = append(lines, fmt.Sprintf("%s %q may still call %s: %s", subject, c.Function.Name, object, advice))
	}

	if more := len(lines) - callerWarningsMax; more > 0 {
		lines = append(lines[:callerWarningsMax], fmt.Sprintf("further functions that may call it: %d", more))
	}
	return strings.Join(lines, "\n")
}
