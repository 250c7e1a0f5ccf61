package service

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

const (
	// signaturesMax bounds the versions whose parameters a node remembers.
	signaturesMax = 10_000
	// usesNamedMax bounds the records that the note of new code names.
	usesNamedMax = 10
)

// signatures remembers the parameters of versions, so that each new item does not read its function's code again.
// The zero value is ready, and safe for concurrent use.
type signatures struct {
	mu    sync.Mutex
	known map[versionID][]api.Parameter
}

// versionID has the date, since a version that a failover has lost leaves its number to other code.
type versionID struct {
	function string
	version  int
	date     eventlog.Time
}

func (s *signatures) of(f *projection.Function) []api.Parameter {
	s.mu.Lock()
	defer s.mu.Unlock()

	id := versionID{f.ID, f.Version, f.VersionDate}
	parameters, found := s.known[id]
	if found {
		return parameters
	}

	if s.known == nil || len(s.known) >= signaturesMax {
		s.known = map[versionID][]api.Parameter{}
	}
	s.known[id] = record.DataFields(f.Code)
	return s.known[id]
}

// dataUse is a record that gives data to a function.
type dataUse struct {
	function string
	data     jsontext.Value
	applied  *eventlog.Applied
	note     *string // of its response
	name     string  // for the note of the function
}

// useOf is the zero value for other records, and for a rule that passes on its messages.
func useOf(rec record.Record) dataUse {
	switch r := rec.(type) {
	case *api.Trigger:
		return dataUse{function: r.Function.ID, data: r.Data, applied: r.Applied, note: &r.Note}
	case *api.Rule:
		if r.Data != nil {
			return dataUse{function: r.Function.ID, data: *r.Data, applied: r.Applied, note: &r.Note}
		}
	case *api.Item:
		if !r.Status.Final() {
			return dataUse{function: r.Function.ID, data: r.Data, note: &r.Note}
		}
	}
	return dataUse{}
}

// functionOf returns the function to which a record gives data, or nil.
func functionOf(st *projection.State, rec record.Record) *projection.Function {
	return st.FunctionByRef(useOf(rec).function, true)
}

// noteMissingData warns in a record's note if its data is missing required parameters. f may be nil.
func (s *signatures) noteMissingData(rec record.Record, f *projection.Function) {
	if f == nil {
		return
	}

	use := useOf(rec)
	if missing := record.MissingData(f.Name, s.of(f), use.data); missing != "" {
		*use.note = strings.TrimSpace(*use.note + "\n" + missing + ": add that to the data, or runs fail")
	}
}

// inSameProject says that one apply writes both records. It stores them one after the other, so only its files tell whether
// they will fit.
func inSameProject(a, b *eventlog.Applied) bool {
	return a != nil && b != nil && a.Project == b.Project
}

// brokenUsesNote names the triggers, rules, steps and queued items whose data is missing a required parameter of new code.
func (h *functions) brokenUsesNote(ctx context.Context, r *request, f *api.Function) string {
	if !slices.ContainsFunc(f.DataFields, func(p api.Parameter) bool { return p.Required }) {
		return ""
	}

	var uses []dataUse
	_ = h.scheduler.Look(func(st *projection.State) { uses = usesOf(st, f.ID) }) // it is stored, with or without a note

	var lines []string
	for _, use := range uses {
		missing := record.MissingData(f.Name, f.DataFields, use.data)
		isApplied := r.body.Has("applied") && inSameProject(f.Applied, use.applied)
		if missing != "" && !isApplied {
			lines = append(lines, fmt.Sprintf("%s: add that to the data of %s, or its runs fail", missing, use.name))
		}
	}

	slices.Sort(lines)
	if more := len(lines) - usesNamedMax; more > 0 {
		lines = append(lines[:usesNamedMax], fmt.Sprintf("further schedules, rules and steps that are missing data: %d", more))
	}
	return strings.Join(append(lines, h.brokenItemsNote(ctx, r, f)), "\n")
}

func (h *functions) brokenItemsNote(ctx context.Context, r *request, f *api.Function) string {
	var broken int
	var example string
	read, complete, _ := h.reader.QueuedData(ctx, r.caller(), f.ID, func(id string, data jsontext.Value) { // as in brokenUsesNote
		if missing := record.MissingData(f.Name, f.DataFields, data); missing != "" {
			broken++
			example = fmt.Sprintf("%s: add that to the data of the item %s, or it fails", missing, id)
		}
	})

	switch {
	case broken == 0 && !complete:
		return fmt.Sprintf("only the newest %d queued items were checked for required parameters", read)
	case !complete:
		return fmt.Sprintf("%s; %d of the newest %d queued items are missing data", example, broken, read)
	case broken > 1:
		return fmt.Sprintf("%s; %d queued items are missing data", example, broken)
	}
	return example
}

// usesOf lists the triggers, rules and steps that give data to a function.
func usesOf(st *projection.State, function string) (uses []dataUse) {
	st.Triggers(func(t *projection.Trigger) bool {
		if t.Target() == function {
			uses = append(uses, dataUse{name: fmt.Sprintf("the schedule %q", t.Name), data: t.Data, applied: t.Applied})
		}
		return true
	})

	for _, r := range st.Rules() {
		if r.Target() == function && r.Data != nil {
			uses = append(uses, dataUse{name: fmt.Sprintf("the rule %q", r.Name), data: *r.Data, applied: r.Applied})
		}
	}

	for _, rec := range st.Records(eventlog.EntityAutomation) {
		a := rec.(*projection.Automation)
		for _, step := range a.Spec.Steps {
			if step.Function.ID == function {
				name := fmt.Sprintf("the step %q of the automation %q", step.Name, a.Name)
				uses = append(uses, dataUse{name: name, data: step.Template(), applied: a.Spec.Applied})
			}
		}
	}
	return uses
}
