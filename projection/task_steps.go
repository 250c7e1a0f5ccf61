package projection

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// celeryRetry begins the name of the journal entry in which valstorm.celery stores a retry.
const celeryRetry = "Celery retry "

// IsTaskRetry says that a step is no step of the code, but the message of a Celery retry.
func IsTaskRetry(step *eventlog.RunStep) bool {
	return step.Thread && strings.HasPrefix(step.Name, celeryRetry)
}

// HasStepsOfCode is HasSteps without the retries of a Celery task.
func (job *Job) HasStepsOfCode() bool {
	have := job.Progress()
	return job.HasSteps() && (have.Wait != nil || have.Steps > have.Choices+have.TaskRetries)
}

// noteTaskSteps sets Function.TaskUsedSteps. It changes the function only in passing: see Restatements.
func (s *State) noteTaskSteps(job *Job, e *eventlog.Event) {
	if !isStepOfCode(e) {
		return
	}

	f := s.FunctionByRef(job.Target, true)
	if f == nil || !f.IsTask() || f.TaskUsedSteps {
		return
	}

	changed := *f
	changed.TaskUsedSteps = true
	s.definitions[eventlog.EntityFunction].byID.put(f.ID, &changed)
}

func isStepOfCode(e *eventlog.Event) bool {
	switch d := e.Data.(type) {
	case *eventlog.Suspended:
		return true
	case *eventlog.StepEnded:
		return !d.Choices && !IsTaskRetry(&d.RunStep)
	}
	return false
}

// SignalReceiver is ByKey for a signal. A task's rerun has no key if it was created before the task's first step. While the key
// is free, that rerun gets the signals in place of its original.
func (s *State) SignalReceiver(key string) *Job {
	job := s.ByKey(key, Processing)
	if job == nil || !job.Status.Final() || !job.Repeated {
		return job
	}

	f := s.FunctionByRef(job.Target, true)
	rerun := s.Run(s.Work(job).Open().ID)
	if f == nil || !f.IsTask() || rerun == nil {
		return job
	}
	return rerun
}
