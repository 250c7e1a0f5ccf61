package record

import (
	"github.com/belfryhq/belfry/eventlog"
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
		w.Calls, w.CallsLeft = len(calls.Results), calls.Open+max(0, len(calls.Asked.List)-calls.Next)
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

// Steps lists the steps among the events of an item or a run.
func Steps(life []eventlog.Event) (steps []api.RunStep) {
	var wait []api.RunStep // the one that has not ended
	for n := range life {
		switch d := life[n].Data.(type) {
		case *eventlog.RunCreated:
			for _, kept := range d.Steps {
				steps = append(steps, api.RunStep{Status: StatusOf(&kept), RunStep: kept})
			}
		case *eventlog.Suspended:
			wait = []api.RunStep{{Status: api.Waiting, Attempt: d.Attempt, RunStep: eventlog.RunStep{Name: d.Wait.Step, Kind: d.Wait.Kind, Started: life[n].Time}}}
		case *eventlog.StepEnded:
			steps, wait = append(steps, api.RunStep{Status: StatusOf(&d.RunStep), Attempt: d.Attempt, RunStep: d.RunStep}), nil
		case *eventlog.Canceled:
			if wait != nil {
				wait[0].Status, wait[0].Finished = api.Canceled, life[n].Time
			}
		}
	}
	for n, size := len(steps)-1, 0; n >= 0; n-- {
		step := &steps[n]
		for _, line := range step.Logs {
			size += len(line.Text) + len(`{"time":"2026-01-01T00:00:00.000Z","stream":"stdout","text":""},`)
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
	return append(steps, wait...)
}

// StatusOf is the status of a step that has ended.
func StatusOf(step *eventlog.RunStep) api.Status {
	switch {
	case step.Error != nil:
		return api.Failed
	case step.Skipped:
		return api.Skipped
	}
	return api.Completed
}
