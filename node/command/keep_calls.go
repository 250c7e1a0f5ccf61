package command

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// keptCallsOf returns what a run has kept of the calls of the run that it repeats. Earlier releases store that as a Partial.
func keptCallsOf(have projection.Progress) []eventlog.KeptCalls {
	if have.Partial == nil {
		return have.KeptCalls
	}
	return append(slices.Clip(have.KeptCalls), *callsOfPartial(have.Partial))
}

func resultsOf(partial *eventlog.Partial) (results []jsontext.Value) {
	_ = json.Unmarshal(partial.Result, &results) // calledStep has written it
	return results
}

func callsOfPartial(partial *eventlog.Partial) *eventlog.KeptCalls {
	results := resultsOf(partial)
	masks := partial.Masks.ByElement()

	failed := map[int]bool{}
	for _, f := range partial.Failures {
		failed[f.Index] = true
	}

	kept := &eventlog.KeptCalls{Step: partial.Name}
	for n, mark := range partial.Marks[:min(len(partial.Marks), len(results))] {
		call := eventlog.Call{Kept: mark}
		if !failed[n] {
			call.Result = orNull(results[n])
			call.Masks = masks[n]
		}
		kept.List = append(kept.List, call)
	}
	return kept
}

// callsOfRuns reads the calls of a step from the called runs, for a caller that an earlier release has restated. It returns
// nil unless it finds all that were started.
func callsOfRuns(state *projection.State, caller *projection.Job, step string, started int) *eventlog.KeptCalls {
	kept := &eventlog.KeptCalls{Step: step}
	for _, job := range state.CalledBy(caller.RunID()) {
		if job.Live.CalledBy.Step == step {
			kept.Target = job.Target
			kept.List = append(kept.List, eventlog.Call{Kept: eventlog.Call{Data: job.Live.Data}.Mark(), Run: job.ID})
		}
	}

	if len(kept.List) < started {
		return nil
	}
	return kept
}

// updateCalls returns kept calls with what has become of their runs. A run may complete after its caller has ended, and a user
// may rerun it by itself. The result of such a run counts as that of the call.
func updateCalls(state *projection.State, calls []eventlog.Call) ([]eventlog.Call, error) {
	calls = slices.Clone(calls)
	size := resultBytes(calls)

	for n, call := range calls {
		if call.Run == "" {
			continue
		}

		first := state.Run(call.Run)
		isHandedOn := first != nil && first.HandsOn
		if isHandedOn && state.Work(first).Success().ID == "" {
			if err := checkCallAgain(state, first); err != nil {
				return nil, err
			}

			calls[n].Run = ""
			continue
		}

		job := runOfCall(state, call.Run)
		switch {
		case job == nil: // history has lost it
		case !job.Status.Final():
			return nil, api.Errorf(api.IllegalTransition, "keep_steps",
				"%s does the work of a call and is %s: wait until it has ended, or cancel it, then retry its caller", job.ID, job.Status)
		case job.Status == projection.Completed && size+len(job.Live.Run.Result)+job.Live.Run.Masks.Size() <= projection.CallBytesMax:
			calls[n] = eventlog.Call{Kept: call.Kept, Result: orNull(job.Live.Run.Result), Masks: job.Live.Run.Masks}
			size += len(job.Live.Run.Result) + job.Live.Run.Masks.Size()
		case !isHandedOn: // a successor has another target, so keepCall would start the call again
			calls[n].Run = job.ID
		}
	}
	return calls, nil
}

// workOfCall returns the work of a called run. If that run is pruned, only its reruns know the work.
func workOfCall(state *projection.State, run string) work.Row {
	if job := state.Run(run); job != nil {
		return state.Work(job)
	}
	if reruns := state.Reruns()(run); len(reruns) > 0 {
		return state.Work(reruns[0])
	}
	return work.Row{}
}

// runOfCall chooses among the runs of a call: the last completed one, else an open one, else the one to continue.
func runOfCall(state *projection.State, run string) *projection.Job {
	row := workOfCall(state, run)
	if row.NeedsRun() {
		return cmp.Or(samework.In(state).ToContinue(row), state.Run(row.Deciding().ID))
	}
	return state.Run(cmp.Or(row.LastSuccess(), row.Open()).ID)
}

// keepCalls gives the calls of a step the results that they had in the run that the caller repeats. The other calls get the
// runs whose finished work they keep.
func keepCalls(state *projection.State, caller *projection.Job, step string, calls *eventlog.Calls) error {
	taken, err := takeKept(state, caller, step, calls)
	if err != nil {
		return err
	}

	taken, err = updateCalls(state, taken)
	if err != nil {
		return err
	}

	for n, kept := range taken {
		calls.List[n], err = keepCall(state, caller, calls, n, calls.List[n], kept)
		if err != nil {
			return err
		}
	}
	return nil
}

// takeKept finds a kept call for each call of a step. It returns nil if the caller keeps none.
func takeKept(state *projection.State, caller *projection.Job, step string, calls *eventlog.Calls) ([]eventlog.Call, error) {
	if !caller.KeepsCalls() {
		return nil, nil
	}

	taken, rest := projection.TakeCalls(keptCallsOf(caller.Progress()), step, calls)
	if hasNewData(calls.List, taken) {
		return taken, checkNoneLeft(state, rest, step)
	}
	return taken, nil
}

// keepCall returns call n of a step with the result of a kept call, or else with the run whose finished work it keeps.
func keepCall(state *projection.State, caller *projection.Job, calls *eventlog.Calls, n int, call, kept eventlog.Call) (eventlog.Call, error) {
	if kept.Row != 0 {
		return state.CallRow(caller, kept.Row).Call, nil
	}
	if kept.Result != nil {
		return kept, nil
	}

	target := calls.Function.ID + calls.Automation.ID
	switch job := state.Run(kept.Run); {
	case job == nil && kept.Run != "" && state.UsesSteps(target):
		return call, fmt.Errorf("retention has removed %s with the finished steps of call %d: leave that call out, or change its data to run it from its beginning", kept.Run, n)
	case job == nil || job.Target != target:
		return call, nil
	case job.Status == projection.Completed:
		return call, fmt.Errorf("call %d has completed as %s, and the results are too large to keep: rerun that run by itself with repeat and a smaller result, or its caller with restart", n, job.ID)
	case len(call.Data)+keptBytes(job)+inheritedBytes(state.DepartedUser(job)) > keptBytesMax || !state.HasJournal(job) || hasLostCallRerun(state, job):
		return call, fmt.Errorf("the finished steps of call %d are too large or too old to keep: retry %s by itself, then retry its caller", n, job.ID)
	}

	call.Run = kept.Run
	return call, nil
}

func hasNewData(calls, taken []eventlog.Call) bool {
	known := map[string]bool{}
	for _, call := range taken {
		known[call.Kept] = true
	}
	return slices.ContainsFunc(calls, func(call eventlog.Call) bool { return !known[call.Mark()] })
}

// checkNoneLeft refuses a step with new data that leaves out one of its completed calls. The new call may be the same work.
func checkNoneLeft(state *projection.State, rest []eventlog.KeptCalls, step string) error {
	n := slices.IndexFunc(rest, func(k eventlog.KeptCalls) bool { return k.Step == step })
	if n < 0 {
		return nil
	}

	calls, err := updateCalls(state, rest[n].List)
	if err != nil {
		return err
	}

	if left := countResults(calls); left > 0 {
		return fmt.Errorf("%d of the calls that had completed may come with other data now, and would run twice: "+
			"give them the same data, or rerun it with restart", left)
	}
	return nil
}

func countResults(calls []eventlog.Call) (count int) {
	for _, call := range calls {
		if call.Result != nil {
			count++
		}
	}
	return count
}

func resultBytes(calls []eventlog.Call) (size int) {
	for _, call := range calls {
		size += len(call.Result) + call.Masks.Size()
	}
	return size
}

// maskBytes is what the masks of calls take in an event.
func maskBytes(calls []eventlog.Call) (size int) {
	for _, call := range calls {
		size += call.Masks.StoredSize()
	}
	return size
}
