package samework

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// doubtsOfCalls is Doubts for the calls that a continued run makes again.
func (r Runs) doubtsOfCalls(caller *projection.Job) (doubts []api.Doubt) {
	isCompleted := func(call eventlog.Call) bool { return call.Result != nil }

	for _, step := range openCalls(caller) {
		for n := range step.FanOut.Calls {
			call := r.callRow(caller, step.FanOut.First+n).Call
			step.List = append(step.List, eventlog.Call{Run: call.Run, Result: slices.Clone(call.Result[:0])}) // only whether it has one
		}

		replaced := r.replacedCallee(caller, step.Target)
		if replaced != "" && slices.ContainsFunc(step.List, isCompleted) {
			reason := fmt.Sprintf("has completed calls of %q, which another function may get again", replaced)
			doubts = append(doubts, api.Doubt{Run: caller.RunID(), Reason: reason})
		}

		for _, call := range step.List {
			if call.Run != "" {
				doubts = append(doubts, r.doubtsOfCall(caller, call.Run, replaced != "")...)
			}
		}
	}
	return doubts
}

func (r Runs) doubtsOfCall(caller *projection.Job, run string, isReplaced bool) []api.Doubt {
	job := r.Get(run)
	if job == nil {
		return []api.Doubt{{Run: caller.RunID(), Reason: fmt.Sprintf("has called %s, which retention has pruned", run)}}
	}

	row := r.Row(job)
	switch {
	case isReplaced:
		return r.Doubts(row, nil)
	case row.NeedsRun():
		return r.Doubts(row, r.ToContinue(row))
	}
	return nil
}

// replacedCallee returns the name of a callee that is deleted, or that the caller's new code does not name; else "". A call is
// known by its callee, so one that takes its place keeps none of its work. Code may compute the name: this only causes a question.
func (r Runs) replacedCallee(caller *projection.Job, id string) string {
	deleted := cmp.Or(r.deletion(eventlog.EntityFunction, id), r.deletion(eventlog.EntityAutomation, id))
	if deleted.Seq != 0 {
		return deleted.Name
	}

	newest := r.code(caller.Target)
	if newest.changed <= r.Row(caller).Runs[0].Created {
		return ""
	}

	name := r.code(id).name
	if newest.literals[name] || newest.literals[id] {
		return ""
	}
	return name
}

// newestCode describes a function. It is zero for an automation or a deleted function.
type newestCode struct {
	name     string
	changed  eventlog.Time
	literals map[string]bool
}

// cachedCode reads each function once, since thousands of runs may ask about it.
func cachedCode(find func(id string) *projection.Function) func(id string) newestCode {
	known := map[string]newestCode{}

	return func(id string) newestCode {
		if code, found := known[id]; found {
			return code
		}

		if f := find(id); f != nil {
			known[id] = newestCode{name: f.Name, changed: f.VersionDate, literals: script.Literals(f.Code, f.Files)}
		}
		return known[id]
	}
}
