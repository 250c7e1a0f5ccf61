package ledger

import (
	"maps"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// fieldApplied has the project of a record, and the hashes by which apply compares it. Readers need only the project.
const fieldApplied = "applied"

// isChangeIn says that a ledger of a period lists the step.
func (s step) isChangeIn(period api.LedgerPeriod) bool {
	if s.Verb == verbUpdated && len(s.Fields) == 1 && s.Fields[fieldApplied] != nil && s.projectChange() == nil {
		return false
	}
	return s.Verb != verbRestated && s.Verb != verbRescheduled && s.Time >= period.From && s.Time <= period.To
}

func (s step) change() api.LedgerChange {
	change := api.LedgerChange{
		Time: s.Time, Seq: s.Seq, By: s.By, Entity: s.of.entity, ID: s.of.id, Name: field[string](s.after, "name"), Verb: s.Verb,
	}
	if s.Verb == verbDeleted {
		return change
	}

	var before fields
	if s.Verb == verbUpdated {
		before = s.before
	}

	names := slices.Collect(maps.Keys(s.Fields))
	for name := range before {
		if _, stays := s.after[name]; !stays { // the event does not name a reference that it removes
			names = append(names, name)
		}
	}
	slices.Sort(names)

	for _, name := range slices.Compact(names) {
		if name == "anchor" || name == "served_until" { // they follow from the other fields
			continue
		}
		if name == fieldApplied {
			change.Fields = append(change.Fields, s.projectChange()...)
			continue
		}

		old, hasOld := before[name]
		value, hasNew := s.Fields[name]
		if len(old)+len(value) > changeBytesMax { // the response must fit one message
			old = nil
			value = nil
		}

		omitted := hasOld && old == nil || hasNew && value == nil
		change.Fields = append(change.Fields, api.LedgerField{Field: name, Old: old, New: value, Omitted: omitted})
	}
	return change
}

// projectChange returns a field if the step gives its record another project, or else nil.
func (s step) projectChange() []api.LedgerField {
	project := api.LedgerField{Field: "project", New: field[fields](s.after, fieldApplied)["project"]}
	if s.Verb == verbUpdated {
		project.Old = field[fields](s.before, fieldApplied)["project"]
	}

	if slices.Equal(project.Old, project.New) {
		return nil
	}
	return []api.LedgerField{project}
}
