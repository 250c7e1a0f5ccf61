package record

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// taskAliases is projection.State.TaskAliases for the target of a job. If the new name of a task was sent before its apply,
// a later apply deletes the old function, whose jobs then have the names of the new one.
func taskAliases(state *projection.State, target string) []string {
	deleted := state.Deletion(eventlog.EntityFunction, target)
	if deleted.Name == "" {
		return state.TaskAliases(state.FunctionByRef(target, true))
	}

	for _, r := range state.FormerlyNamed(deleted.Name, eventlog.EntityFunction) {
		if f := r.(*projection.Function); f.IsTask() {
			return append(state.TaskAliases(f), f.Name)
		}
	}
	return nil
}
