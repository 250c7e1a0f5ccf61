package service

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// usesNamedMax bounds the records that the note of new code or new steps names.
const usesNamedMax = 10

// dataUse is a record that gives data to a function or an automation.
type dataUse struct {
	target  string
	data    jsontext.Value
	applied *eventlog.Applied
	note    *string // of its response
	name    string  // for the note of the function
}

// useOf is the zero value for other records, and for a rule that passes on the messages of senders.
func useOf(rec record.Record) dataUse {
	switch r := rec.(type) {
	case *api.Trigger:
		return dataUse{target: r.Function.ID + r.Automation.ID, data: r.Data, applied: r.Applied, note: &r.Note}
	case *api.Rule:
		if data := command.KnownData(&r.RuleSpec); data != nil {
			return dataUse{target: r.Function.ID + r.Automation.ID, data: data, applied: r.Applied, note: &r.Note}
		}
	case *api.Item:
		if !r.Status.Final() {
			return dataUse{target: r.Function.ID + r.Automation.ID, data: r.Data, note: &r.Note}
		}
	}
	return dataUse{}
}

// targetOf returns the function or the automation to which a record gives data, or nil.
func targetOf(st *projection.State, rec record.Record) projection.Record {
	return targetByID(st, useOf(rec).target)
}

// noteMissingData warns in a record's note if its data is missing required parameters. target may be nil.
func (s *signatures) noteMissingData(rec record.Record, target projection.Record) {
	use := useOf(rec)
	if missing := s.missing(target, use.data); missing != "" {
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

	lines := h.changer.brokenUses(r, f.ID, f.Applied, func(data jsontext.Value) string { return record.MissingData(f.Name, f.DataFields, data) })
	return strings.Join(append(lines, h.brokenItemsNote(ctx, r, f)), "\n")
}

// brokenUses has a line for each trigger, rule and step in whose data for a target missingIn finds a gap.
func (ch *changer) brokenUses(r *request, target string, applied *eventlog.Applied, missingIn func(jsontext.Value) string) []string {
	var uses []dataUse
	_ = ch.scheduler.Look(func(st *projection.State) { uses = usesOf(st, target) }) // it is stored, with or without a note

	var lines []string
	for _, use := range uses {
		missing := missingIn(use.data)
		isApplied := r.body.Has("applied") && inSameProject(applied, use.applied)
		if missing != "" && !isApplied {
			lines = append(lines, fmt.Sprintf("%s: add that to the data of %s, or its runs fail", missing, use.name))
		}
	}

	slices.Sort(lines)
	if more := len(lines) - usesNamedMax; more > 0 {
		lines = append(lines[:usesNamedMax], fmt.Sprintf("further schedules, rules and steps that are missing data: %d", more))
	}
	return lines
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

// scheduleInNote adds the id of a schedule with a key, since many of those share their name.
func scheduleInNote(t *projection.Trigger) string {
	if t.Key != "" {
		return fmt.Sprintf("the schedule %q (%s)", t.Name, t.ID)
	}
	return fmt.Sprintf("the schedule %q", t.Name)
}

// usesOf lists the triggers, rules and steps that give data to a function or an automation.
func usesOf(st *projection.State, target string) (uses []dataUse) {
	st.Triggers(func(t *projection.Trigger) bool {
		if t.Target() == target {
			uses = append(uses, dataUse{name: scheduleInNote(t), data: t.Data, applied: t.Applied})
		}
		return true
	})

	for _, r := range st.Rules() {
		if r.Target() != target {
			continue
		}
		if data := command.KnownData(&r.RuleSpec); data != nil {
			uses = append(uses, dataUse{name: fmt.Sprintf("the rule %q", r.Name), data: data, applied: r.Applied})
		}
	}

	for _, rec := range st.Records(eventlog.EntityAutomation) {
		a := rec.(*projection.Automation)
		for _, step := range a.Spec.Steps {
			if step.Target() == target {
				name := fmt.Sprintf("the step %q of the automation %q", step.Name, a.Name)
				uses = append(uses, dataUse{name: name, data: step.Template(), applied: a.Spec.Applied})
			}
		}
	}
	return uses
}
