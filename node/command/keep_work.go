package command

import (
	"cmp"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// KeepWork is KeepSteps with the calls of unfinished steps, and the answers of valstorm.schedule.
// It fails if history has lost some of that work, or if a call is still open.
func (c *Call) KeepWork(state *projection.State, of *projection.Job, journal eventlog.Journal) error {
	if hasLostCallRerun(state, of) {
		return api.BeforeHistory("keep_steps", "the rerun of a call of "+of.RunID()+" is", state.History().First.Time, api.StepsRunAgain)
	}

	c.KeepSteps(of, journal)

	err := keepWork(state, &c.New, of, journal)
	if err != nil {
		return err
	}

	for n, kept := range c.New.KeptCalls {
		c.New.KeptCalls[n].List, err = updateCalls(state, kept.List)
		if err != nil {
			return err
		}
	}
	return nil
}

// hasLostCallRerun reports whether a pruned rerun may have completed one of the calls in which a run has ended.
func hasLostCallRerun(state *projection.State, of *projection.Job) bool {
	have := of.Progress()
	return have.CallRerun != "" && (have.Calls != nil || have.FailedCalls != nil) && state.Run(have.CallRerun) == nil
}

// keepWork gives a new run the finished work of a run that has ended. It serves reruns and their calls alike.
func keepWork(state *projection.State, created *eventlog.RunCreated, of *projection.Job, journal eventlog.Journal) error {
	err := gatherWork(state, created, of, journal)
	if needsCopy(of) {
		return cmp.Or(err, deferToCopy(state, created, of))
	}
	return err
}

// gatherWork is keepWork without regard to the size of the event.
func gatherWork(state *projection.State, created *eventlog.RunCreated, of *projection.Job, journal eventlog.Journal) error {
	have := of.Progress()
	journal.Partial = nil // keptCallsOf has it

	// The code has handled a failure if calls have followed it, or if the run has only kept it.
	kept := keptSteps(journal, have.Calls == nil && have.Last != 0)

	created.Steps = kept.Steps
	created.Partial = nil
	created.Answers = of.Live.Answers

	last, known := lastCalls(state, of, kept.Partial)
	if !known {
		return api.BeforeHistory("keep_steps", "the data of the calls of "+of.RunID()+" is", state.History().First.Time, api.StepsRunAgain)
	}

	if last != nil {
		created.KeptCalls = append(created.KeptCalls, renewMarks(state, of, *last))
	}
	for _, calls := range keptCallsOf(have) { // the run has not come to these steps
		if last == nil || calls.Step != last.Step {
			created.KeptCalls = append(created.KeptCalls, calls)
		}
	}
	return nil
}

// lastCalls returns the calls in which a run was canceled or has failed; nil if it has ended elsewhere. failed is what its
// journal says of them. Only rows that an earlier release has restated need that, or the called runs.
func lastCalls(state *projection.State, of *projection.Job, failed *eventlog.Partial) (calls *eventlog.KeptCalls, known bool) {
	switch have := of.Progress(); {
	case have.Calls != nil:
		calls = have.Calls.Kept(have.Wait.Step)
		if calls == nil {
			calls = callsOfRuns(state, of, have.Wait.Step, have.Calls.Next)
		}
	case have.FailedCalls != nil:
		calls = have.FailedCalls
	case failed == nil:
		return nil, true
	case len(failed.Marks) > 0:
		calls = callsOfPartial(failed)
	default:
		calls = callsOfRuns(state, of, failed.Name, len(resultsOf(failed)))
	}
	return calls, calls != nil
}

// continueCall gives a called run the finished work of the run that did the same call before. of may be nil.
// It returns at least the size of that work in the event.
func continueCall(state *projection.State, created *eventlog.RunCreated, of *projection.Job) (size int) {
	if of == nil || !state.HasJournal(of) {
		return 0
	}

	created.Continues = of.ID
	created.Work = state.Work(of).ID
	_ = keepWork(state, created, of, state.Journal(of)) // calls that history has lost run again, as does a lost run

	for n := range created.Steps { // only people read these, and keptBytes does not count them
		created.Steps[n].Condition = ""
		created.Steps[n].Signal = ""
		created.Steps[n].FromRule = eventlog.Ref{}
	}

	// Reruns of its calls may be pruned before the new run needs them. Its step looks again, and reports an open rerun.
	size = keptBytes(of)
	for n, kept := range created.KeptCalls {
		calls, err := updateCalls(state, kept.List)
		grown := size + resultBytes(calls) + maskBytes(calls) - resultBytes(kept.List) - maskBytes(kept.List)
		if err == nil && len(created.Data)+inheritedBytes(created.InheritedUser)+grown <= keptBytesMax {
			created.KeptCalls[n].List = calls
			size = grown
		}
	}
	return size
}

// keptBytesMax bounds the data and the kept work of a called run. The rest of its event is for names and ids.
const keptBytesMax = eventlog.EventBytesMax - 16<<10

// keptBytes is at least the size of a run's finished work in an event; 0 for nil. It reads no steps.
func keptBytes(job *projection.Job) int {
	if job == nil {
		return 0
	}

	const stepBytes, callBytes = 201, 80 // in JSON, beside names and results
	have := job.Progress()

	if needsCopy(job) {
		return have.Bytes + have.MaskBytes + have.ChecksumBytes + have.Steps*(stepBytes+len(`"fan_out":{"first":9999999,"calls":10000},`))
	}

	rest, _ := json.Marshal([]any{job.Live.Answers, keptCallsOf(have), have.FailedCalls}) // they were read from JSON
	size := len(rest) + have.Bytes + have.MaskBytes + have.ChecksumBytes + have.Steps*stepBytes
	if have.Calls != nil {
		size += min(have.Calls.Bytes, projection.CallBytesMax) + have.Calls.Masks.StoredSize() + len(have.Calls.Results)*callBytes
	}
	return size
}
