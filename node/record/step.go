package record

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Waiting says what a job waits for. It is nil for a job that does not wait.
func Waiting(job *projection.Job) *api.Wait {
	if job.Waiting() == nil {
		return nil
	}
	have := job.Progress()
	w := &api.Wait{Wait: *have.Wait, Since: have.Since}
	if calls := have.Calls; calls != nil {
		w.Calls = calls.Count()
		w.CallsLeft = calls.Open + len(calls.Unstarted) + max(0, len(calls.Asked.List)-calls.Next)
	}
	return w
}

// keptSignals names the signals that a job has got and not taken.
func keptSignals(job *projection.Job) (names []string) {
	for _, signal := range job.Progress().Signals {
		names = append(names, signal.Name)
	}
	return names
}

// stepDetailsMax bounds the output and the tracebacks of all steps in an answer, in bytes. The latest steps keep theirs.
const stepDetailsMax = 64 << 10

// RunWithSteps is Run with the steps that have ended, and the wait that has not.
func RunWithSteps(job *projection.Job, state *projection.State) *api.Run {
	run := Run(job, state)
	if job.Live.Progress != nil {
		ended := state.Steps(job)
		if run.Steps = Steps(job, ended); len(ended) < job.Progress().Steps {
			run.HistorySince = state.History().First.Time
		}
		nameRules(run.Steps, state)

		if slices.ContainsFunc(ended, func(step projection.Step) bool { return len(step.Masks) > 0 || encrypted.In(step.Result) }) {
			run.Masked = append(run.Masked, "steps")
		}

		for _, step := range ended {
			if step.Choices && step.Result != nil {
				run.Choices = append(run.Choices, step.Result)
			}
		}
	}
	return run
}

// nameRules adds the names of the rules that have ended waits. A deleted rule has only its id.
func nameRules(steps []api.RunStep, state *projection.State) {
	for n := range steps {
		if r := state.Rule(steps[n].FromRule.ID); r != nil {
			steps[n].FromRule.Name = r.Name
		}
	}
}

// Steps lists the steps of a job that have ended, and then its wait.
func Steps(job *projection.Job, ended []projection.Step) (steps []api.RunStep) {
	for _, step := range ended {
		if step.Choices {
			continue
		}

		step.Fingerprint = 0 // only replays need it, and the checksums
		step.Checksums = nil
		step.Masks = nil
		steps = append(steps, api.RunStep{Status: StatusOf(&step.RunStep), Attempt: step.Attempt, RunStep: step.RunStep})
	}
	for n, size := len(steps)-1, 0; n >= 0; n-- {
		step := &steps[n]
		for _, line := range step.Logs {
			size += len(line.Text) + len(line.ExtraJSON()) + len(`{"time":"2026-01-01T00:00:00.000Z","stream":"stdout","text":""},`)
		}
		if step.Error != nil {
			size += len(step.Error.Traceback)
		}
		if size > stepDetailsMax {
			if step.Logs = nil; step.Error != nil {
				step.Error = &eventlog.Error{Type: step.Error.Type, Message: step.Error.Message}
			}
		}
	}
	have := job.Progress()
	if have.Wait == nil {
		return steps
	}
	wait := api.RunStep{Status: api.Waiting, Attempt: job.Live.Run.Attempts(), RunStep: eventlog.RunStep{Name: have.Wait.Step, Kind: have.Wait.Kind, Started: have.Since}}
	if job.Status == projection.Canceled {
		wait.Status, wait.Finished = api.Canceled, job.Live.Modified
	}
	return append(steps, wait)
}

// StatusOf is the status of a step that has ended.
func StatusOf(step *eventlog.RunStep) api.Status {
	switch {
	case step.Canceled():
		return api.Canceled
	case step.Error != nil, projection.IsTaskRetry(step):
		return api.Failed
	case step.Skipped:
		return api.Skipped
	}
	return api.Completed
}
