package command

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// A deploy cannot rename a function and change its callers at the same moment, and waiting runs keep their code. So
// valstorm.call and valstorm.schedule also find a record by a name that its project has given it before.

// callee finds the function or the automation that code calls; nil if there is none.
func callee(state *projection.State, name string) projection.Record {
	found := cmp.Or( // ids first: anybody may give a function the id of an automation as its name
		state.Record(eventlog.EntityAutomation, name, true), state.Record(eventlog.EntityFunction, name, false), state.Record(eventlog.EntityAutomation, name, false))
	if found != nil {
		return found
	}

	return formerlyNamed(state, name, eventlog.EntityFunction, eventlog.EntityAutomation)
}

// calleeOf is callee for the code of a run.
func calleeOf(state *projection.State, job *projection.Job, name string) projection.Record {
	return reservedFor(state, job, name, callee(state, name), eventlog.EntityFunction, eventlog.EntityAutomation)
}

// reservedFor returns the record that a name means to a run. holder has the name now, and may be nil. A former name stays
// reserved for the runs that began before its new holder existed.
func reservedFor(state *projection.State, job *projection.Job, name string, holder projection.Record, kinds ...eventlog.Entity) projection.Record {
	if holder == nil || holder.Header().ID == name || holder.Header().CreatedDate <= job.FirstClaimed {
		return holder
	}

	code := state.Version(job.Target, cmp.Or(job.Pinned(), job.Live.Run.Version))
	if code.Date >= holder.Header().CreatedDate { // a retry has taken newer code
		return holder
	}
	return cmp.Or(formerlyNamed(state, name, kinds...), holder)
}

// scheduledFunction replaces a former name by the function's id.
func scheduledFunction(state *projection.State, job *projection.Job, ref eventlog.Ref) eventlog.Ref {
	if ref.ID != "" {
		return ref
	}

	holder := state.Record(eventlog.EntityFunction, ref.Name, false)
	meant := reservedFor(state, job, ref.Name, holder, eventlog.EntityFunction)
	if holder == nil {
		meant = formerlyNamed(state, ref.Name, eventlog.EntityFunction)
	}

	if meant == holder {
		return ref
	}
	return eventlog.Ref{ID: meant.Header().ID}
}

// formerlyNamed returns nil unless exactly one record has had the name.
func formerlyNamed(state *projection.State, name string, kinds ...eventlog.Entity) projection.Record {
	found := state.FormerlyNamed(name, kinds...)
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// FormerNames lists the names that a project has given a function or an automation before.
func FormerNames(r projection.Record) []string { return projection.FormerNames(r) }

// sentFunction finds the function of new work, or nil. A renamed task keeps its former names, since a deploy reaches the
// programs that send it one by one.
func sentFunction(state *projection.State, ref eventlog.Ref) *projection.Function {
	if f := state.FunctionByRef(ref.ID+ref.Name, ref.ID != ""); f != nil || ref.ID != "" {
		return f
	}

	if f, found := formerlyNamed(state, ref.Name, eventlog.EntityFunction).(*projection.Function); found && f.IsTask() {
		return f
	}
	return nil
}

// followRename gives an item the function and the name of another one, as far as only the rename of a task separates them.
func (i *itemDraft) followRename(state *projection.State, other *itemDraft) {
	f := state.FunctionByRef(i.Function.ID, true)
	if f == nil {
		return
	}

	names := append(state.TaskAliases(f), f.Name)
	if slices.Contains(names, other.Function.Name) {
		i.Function = other.Function
	}
	if slices.Contains(names, i.Name) && slices.Contains(names, other.Name) {
		i.Name = other.Name
	}
}
