package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/projection"
)

// renewMarks returns the calls of a step with the marks that their data has now. A rekey changes the references in the data of
// the called runs, and cannot change a mark. The unfinished calls show whether there was one.
func renewMarks(state *projection.State, caller *projection.Job, kept eventlog.KeptCalls) eventlog.KeptCalls {
	kept.List = slices.Clone(kept.List)

	isRekeyed := false
	for n, call := range kept.List {
		if job := state.Run(call.Run); job != nil {
			kept.List[n].Kept = presentMark(call, job)
			isRekeyed = isRekeyed || kept.List[n].Kept != call.Kept
		}
	}
	if !isRekeyed {
		return kept
	}

	for _, job := range state.CalledBy(caller.RunID()) {
		if by := job.Live.CalledBy; by.Step == kept.Step && by.Index < len(kept.List) {
			kept.List[by.Index].Kept = presentMark(kept.List[by.Index], job)
		}
	}
	return kept
}

func presentMark(call eventlog.Call, called *projection.Job) string {
	if !encrypted.In(called.Live.Data) {
		return call.Kept
	}
	return eventlog.Call{Data: called.Live.Data}.Mark()
}
