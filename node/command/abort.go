package command

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// abort is the data of an abort report. It has a copy of the job's data, since the job may be pruned while the report waits.
type abort struct {
	Task     string         `json:"task"`
	Run      string         `json:"run"`
	WorkID   string         `json:"work_id"`
	Cause    string         `json:"cause"` // failed, canceled, expired, or stopped for a cancel during an attempt
	Error    string         `json:"error,omitzero"`
	Reason   string         `json:"reason"`
	Pool     string         `json:"pool,omitzero"`
	Priority int            `json:"priority,omitzero"`
	Timeout  float64        `json:"timeout,omitzero"` // in seconds
	Data     jsontext.Value `json:"data,omitzero"`
	DataFrom string         `json:"data_from,omitzero"`
	Steps    jsontext.Value `json:"steps,omitzero"` // of a failed run
	Final    bool           `json:"final,omitzero"` // a failure handler runs, so the task must not be sent again

	Unstarted bool `json:"unstarted,omitzero"` // the item has no run, so it cannot be rerun
}

// AbortReports returns an item of eventlog.Task.OnAbort for each job that the events of one command abort, and one of
// eventlog.FunctionSpec.OnFailure for each that they fail. Call it before the events are folded, and store the items in their commit.
func AbortReports(state *projection.State, events []eventlog.Event) (reports []eventlog.Event) {
	for n := range events {
		e := &events[n]
		failed, isFailure := e.Data.(*eventlog.Failed)
		canceled, isCancel := e.Data.(*eventlog.Canceled)
		isAbort := isFailure || isCancel && !canceled.Moved
		if !isAbort {
			continue
		}

		job := state.Job(e.Subject)
		if job == nil {
			continue
		}

		f := state.FunctionOf(job)
		if f == nil {
			continue
		}

		isRecorded := isFailure && failed.Recorded
		if handler := abortHandler(state, job, f); handler != nil && !isRecorded {
			reports = append(reports, abortReport(state, e, job, handler))
		}
		if handler := failureHandler(state, job, f); handler != nil && isFailure {
			reports = append(reports, failureReport(state, e, job, handler))
		}
	}
	return reports
}

// abortHandler returns the function that hears of the abort of a job of f, or nil.
func abortHandler(state *projection.State, job *projection.Job, f *projection.Function) *projection.Function {
	if f.Task.OnAbort == "" || !needsReport(job) {
		return nil
	}
	return state.FunctionByRef(f.Task.OnAbort, false)
}

func needsReport(job *projection.Job) bool {
	// No sender waits for the queued jobs of a schedule or a rule. One command cancels hundreds, whose reports would not fit.
	if job.Kind == projection.KindTrigger || job.Rule != "" {
		return job.Status == projection.Processing
	}

	isReport := job.Kind == projection.KindItem && job.Live.CreatedBy == eventlog.System
	return !isReport && job.Live.Handles == nil
}

// newReport returns an item that tells a handler of the end of a job, without its name and its data.
func newReport(state *projection.State, end *eventlog.Event, job *projection.Job, handler *projection.Function) *eventlog.ItemCreated {
	item := &eventlog.ItemCreated{AbortOf: job.ID}
	item.Function, _ = record.Target(state, handler.ID)
	item.RunDateTime = end.Time
	item.RunningUser = eventlog.UserID(job.Live.Runner())
	item.LedBy = job.Live.LedBy
	item.Trace = job.Live.Trace
	return item
}

func abortReport(state *projection.State, end *eventlog.Event, job *projection.Job, handler *projection.Function) eventlog.Event {
	item := newReport(state, end, job, handler)
	item.Name = "Abort report"
	item.Data, _ = json.Marshal(describeAbort(state, end, job), jsontext.AllowInvalidUTF8(true)) // stored data is valid

	id := derivedID(eventlog.PrefixItem, end.Time, "abort", job.ID)
	return BySystem(end.Time).event(eventlog.EntityItem, id, 1, item)
}

func describeAbort(state *projection.State, end *eventlog.Event, job *projection.Job) abort {
	f := state.FunctionOf(job)
	a := abort{
		Task: f.Task.Name, Run: job.RunID(), WorkID: state.WorkID(job), Data: job.Live.Data, DataFrom: job.Live.DataFrom,
		Pool: job.Live.Pool, Priority: job.Live.Priority, Timeout: time.Duration(job.Live.TimeoutOr(f.Timeout)).Seconds(),
	}

	if failed, ok := end.Data.(*eventlog.Failed); ok {
		a.Cause = "failed"
		a.Error = failed.Error.Type
		a.Reason = failed.Error.Message
		a.Steps = stepResults(state, job)
		a.Final = failureHandler(state, job, f) != nil
		return a
	}

	a.Reason = end.Data.(*eventlog.Canceled).Reason
	a.Unstarted = job.Kind == projection.KindItem && job.Live.Run == nil

	switch {
	case end.Actor == eventlog.System && a.Reason == eventlog.ReasonExpired:
		a.Cause = "expired"
	case job.Status == projection.Processing:
		a.Cause = "stopped"
	default:
		a.Cause = "canceled"
	}
	return a
}

// stepResults tells how far a run has come. It returns nil unless they fit beside the data, since the commit must have room.
func stepResults(state *projection.State, job *projection.Job) jsontext.Value {
	var steps []eventlog.RunStep
	for _, step := range state.Steps(job) {
		if hasHugeReferences(step.Result, step.Masks) {
			return nil
		}
		steps = append(steps, eventlog.RunStep{Name: step.Name, Kind: step.Kind, Result: stepAsData(&step.RunStep)})
	}

	encoded, err := json.Marshal(steps, jsontext.AllowInvalidUTF8(true))
	if err != nil || len(steps) == 0 || len(job.Live.Data)+len(encoded) > api.DataBytesMax {
		return nil
	}
	return encoded
}

// stepAsData returns the result of a step with references to its secrets. Only a signal brings references of its own.
func stepAsData(step *eventlog.RunStep) jsontext.Value {
	if step.Kind == eventlog.StepWaitFor {
		return step.Result
	}

	result := encrypted.Mask(step.Result)
	if slices.ContainsFunc(step.Masks, func(m eventlog.Mask) bool { return m.Ciphertext == "" }) { // the report must still run
		return result
	}
	return step.Masks.AsData(result)
}
