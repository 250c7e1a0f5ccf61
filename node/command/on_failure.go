package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// resolveOnFailure finds the function's failure handler. was is the function before an update.
func (f *functionDraft) resolveOnFailure(state *projection.State, was *functionDraft) error {
	if f.OnFailure == nil || *f.OnFailure == (eventlog.Ref{}) {
		f.OnFailure = nil
		return nil
	}

	if f.OnFailure == was.OnFailure { // the request leaves it alone
		return nil
	}

	handler, err := functionRef(state, "on_failure", *f.OnFailure)
	switch {
	case handler.Name == cmp.Or(was.Name, f.Name):
		return api.Errorf(api.Invalid, "on_failure", "a function cannot handle its own failures: name another function, or raise max_attempts of retry")
	case err != nil:
		return err
	case was.OnFailure != nil && was.OnFailure.ID == handler.ID:
		f.OnFailure = was.OnFailure // so that no event has a new name as its only change
	default:
		f.OnFailure = &handler
	}
	return nil
}

// failureHandler returns the function that runs after a job of f has failed, or nil. A test run starts no other work, and
// the job of a handler has no handler, so no loop can form.
func failureHandler(state *projection.State, job *projection.Job, f *projection.Function) *projection.Function {
	if f.OnFailure == nil || job.Try || job.Live.Handles != nil {
		return nil
	}
	return state.FunctionByRef(f.OnFailure.ID, true)
}

// withHandlerAdvice adds a caution to ReplayDiffers, whose remedy keeps steps that the failure handler may undo.
func withHandlerAdvice(state *projection.State, job *projection.Job, failure eventlog.Error) eventlog.Error {
	if failure.Type != ErrorReplayDiffers {
		return failure
	}

	f := state.FunctionOf(job)
	if f == nil {
		return failure
	}

	if handler := failureHandler(state, job, f); handler != nil {
		failure.Message += " (before a rerun, check what the failure handler " + handler.Name + " has undone)"
	}
	return failure
}

// MayRedeliver says whether a crash of the open attempt may get a retry beyond max_attempts. Usually the abort report sends a
// crashed task again, as a new item. But a failure handler would have run by then, and a handler itself has no abort report.
func MayRedeliver(state *projection.State, job *projection.Job) bool {
	f := state.FunctionOf(job)
	if f == nil || !isCeleryTask(f) || job.Live.Handles == nil && failureHandler(state, job, f) == nil {
		return false
	}
	return job.Live.Run.Failures+1 < retryOf(job, state).MaxAttempts+LossesMax
}

// failureReport returns the item of a failure handler. end is the job's eventlog.Failed.
func failureReport(state *projection.State, end *eventlog.Event, job *projection.Job, handler *projection.Function) eventlog.Event {
	f := state.FunctionOf(job)

	item := newReport(state, end, job, handler)
	item.Name = "Failure of " + job.RunID()
	item.Handles = describeJobFailure(state, job, f, end.Data.(*eventlog.Failed))
	item.Data = handlerData(job.Live.Data, f, handler)
	item.Priority = job.Live.Priority
	item.TimeZone = job.Live.TimeZone
	item.StartedBy = StartedBy(job)

	// As for a call: the successor of a departed user is responsible, and the code still sees that user.
	item.RunningUser = cmp.Or(eventlog.UserID(state.UserOrSuccessor(job.Runner)), item.RunningUser)
	item.InheritedUser = state.DepartedUser(job)

	item.DataFrom = job.Live.DataFrom
	if !isCeleryTask(f) && item.DataFrom != "message" { // Celery must not take other data for a message of its own
		item.DataFrom = cmp.Or(dataFromCode(state, handler.ID), item.DataFrom)
	}

	return BySystem(end.Time).event(eventlog.EntityItem, handlerItemID(job, end.Time), 1, item)
}

func handlerItemID(job *projection.Job, failed eventlog.Time) string {
	return derivedID(eventlog.PrefixItem, failed, "failure", job.ID)
}

// HandlerJob returns the item that handles the failure of a job, or nil. get finds a job by its id.
func HandlerJob(get func(id string) *projection.Job, job *projection.Job) *projection.Job {
	if job.Status != projection.Failed {
		return nil
	}
	return get(handlerItemID(job, job.Live.Modified))
}

// doubtOfWork says why a job that fails now, or another run of its work, may have done that work; else "".
func doubtOfWork(state *projection.State, job *projection.Job, failed *eventlog.Failed) string {
	doubtful := work.DoubtfulType(&failed.Error)
	if earlier := job.Live.Run; earlier != nil {
		doubtful = cmp.Or(doubtful, earlier.DoubtfulError, earlier.DoubtfulStepError)
	}
	if doubtful != "" {
		return work.DoubtOf(doubtful)
	}

	return samework.In(state).DoubtBefore(job, state.Restored())
}

func describeJobFailure(state *projection.State, job *projection.Job, f *projection.Function, failed *eventlog.Failed) *eventlog.JobFailure {
	failure := &eventlog.JobFailure{
		Run: job.RunID(), Function: f.Name, Attempts: failed.Attempts(), Key: projection.FamilyOf(job.Live.Key), Error: failed.Error,
		FirstScheduledFor: cmp.Or(job.Live.FirstDue, job.RunDateTime), WorkID: state.WorkID(job), Doubt: doubtOfWork(state, job, failed),
		Title: title.Of(job, state),
	}

	if isCeleryTask(f) { // a retry may be a new message: see valstorm/celery/_retries.py
		if id := stringIn(job.Live.Data, signature.Envelope, "properties", "belfry_work_id"); len(id) == len(failure.WorkID) {
			failure.WorkID = id
			failure.Doubt = cmp.Or(failure.Doubt, "it retries an earlier run of the task")
		}
	}

	// Control characters grow sixfold in JSON. The commit must have room for this item beside an abort report.
	if len(api.JSON(failure.Error)) > tracebackMax {
		failure.Error.Traceback = ""
	}
	return failure
}
