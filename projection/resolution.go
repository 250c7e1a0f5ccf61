package projection

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// resolutionsMax bounds the resolutions of a function. When it has more, the oldest failure shows again.
const resolutionsMax = 100

// Resolution says that somebody is done with a failure of a function.
type Resolution struct {
	eventlog.Resolution
	By   string        `json:"by"`
	Date eventlog.Time `json:"date"`
}

// Resolutions are part of a function or an automation.
type Resolutions struct {
	// Resolved has one entry for each failure, the latest at the end.
	Resolved []Resolution `json:"resolved" cbor:"resolutions,omitempty"`
	// SetRevision is that of the last event that changed a field callers set.
	SetRevision uint64 `json:"set_revision" cbor:"set_revision"`
}

// runnable is a *Function or an *Automation.
type runnable interface{ resolutions() *Resolutions }

func (r *Resolutions) resolutions() *Resolutions { return r }

// apply reports whether the event is only about failures.
func (r *Resolutions) apply(e *eventlog.Event) bool {
	d, updated := e.Data.(*eventlog.Updated)
	if !updated || !d.Has(eventlog.FieldResolved) {
		r.SetRevision = e.Revision
		return false
	}
	next := d.Resolution()
	// A new list, because readers may keep the old one.
	list := slices.DeleteFunc(slices.Clone(r.Resolved), func(old Resolution) bool { return old.Failure == next.Failure })
	if next.UntilSeq > 0 {
		list = append(list, Resolution{Resolution: next, By: e.Actor, Date: e.Time})
	}
	r.Resolved = list[max(0, len(list)-resolutionsMax):]
	return true
}

// editResolutions changes those of all functions and automations. edit gets a copy of a list.
func (s *State) editResolutions(edit func([]Resolution) []Resolution) {
	for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityAutomation} {
		records := s.definitions[entity].byID
		for id, r := range records.inMemory() {
			if old := ResolutionsOf(r).Resolved; len(old) > 0 {
				r = r.clone()
				ResolutionsOf(r).Resolved = edit(slices.Clone(old))
				records.put(id, r)
			}
		}
	}
}

// dropResolutions follows a cut: the runs that they cover have ended with history. A resolution that names a trigger
// in place of a run stays, as the trigger keeps what it dismisses.
func (s *State) dropResolutions(first uint64) {
	s.editResolutions(func(list []Resolution) []Resolution {
		return slices.DeleteFunc(list, func(r Resolution) bool { return r.UntilSeq < first && !strings.Contains(r.Run, eventlog.PrefixTrigger) })
	})
}

// eraseResolutions follows the mark of an erasure. The sweep would carry their errors, which may quote data, over that mark.
func (s *State) eraseResolutions() {
	s.editResolutions(func(list []Resolution) []Resolution {
		for n := range list {
			list[n].Error = ""
		}
		return list
	})
}

// Of returns what somebody has said of a failure; zero if nobody has.
func (r *Resolutions) Of(failure uint32) Resolution {
	for _, said := range r.Resolved {
		if said.Failure == failure {
			return said
		}
	}
	return Resolution{}
}

// ResolutionsOf returns what people have said of the failures of a function or an automation. It is empty for other records.
func ResolutionsOf(r Record) *Resolutions {
	if r, ok := r.(runnable); ok {
		return r.resolutions()
	}
	return new(Resolutions)
}

// SetRevision returns the revision of the last event that changed a field callers set.
func SetRevision(r Record) uint64 {
	switch r := r.(type) {
	case runnable:
		return r.resolutions().SetRevision
	case *Rule:
		return r.SetRevision
	case *Trigger:
		return r.SetRevision
	default:
		return r.Header().Revision
	}
}
