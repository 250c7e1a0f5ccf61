package projection

import (
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Step is a step that has ended.
type Step struct {
	Attempt int `json:"attempt"` // 0 for a step that the run has kept of the one that it repeats
	eventlog.RunStep
}

// ofOpenJob says that a sweep restates a step. If it restated that of a job that has ended, the step's result would outlast
// the job.
func (s *State) ofOpenJob(key string, _ Step, _ eventlog.Time) bool {
	id, _, _ := strings.Cut(key, "/")
	return !hasEnded(s.jobs.peek(id))
}

// keepSteps makes a row of each step that an event brings.
func (s *State) keepSteps(job *Job, e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.RunCreated:
		for n, kept := range d.Steps {
			s.steps.insert(numberedKey(job.ID, n+1), Step{RunStep: kept})
		}
	case *eventlog.StepEnded:
		s.steps.insert(numberedKey(job.ID, d.Number), Step{d.Attempts(), d.RunStep})
	}
}

// Steps lists the steps that a job has ended, in their order. Their contents are read-only. Once the job has ended, its
// first steps may end with history before it does.
func (s *State) Steps(job *Job) []Step {
	steps := make([]Step, job.Progress().Steps)
	stored := false
	for n := range steps {
		r := s.steps.byKey[numberedKey(job.ID, n+1)]
		if stored = stored || r == nil; r != nil {
			steps[n] = r.value
		}
	}
	if stored {
		prefix := prefixStep + job.ID + "/"
		for key, encoded := range scan(s.backing.rows, prefix, prefixStep+numberedKey(job.ID, len(steps)+1)) {
			if n, _ := strconv.Atoi(string(key[len(prefix):])); s.steps.byKey[numberedKey(job.ID, n)] == nil { // else a cut may have deleted it
				steps[n-1] = s.steps.decode(encoded)
			}
		}
	}
	return slices.DeleteFunc(steps, func(step Step) bool { return step.Kind == "" && step.Name == "" })
}

// Journal has what the next attempt of a job needs to go on.
func (s *State) Journal(job *Job) eventlog.Journal {
	steps := s.Steps(job)
	journal := eventlog.Journal{Steps: make([]eventlog.RunStep, len(steps)), Partial: job.Progress().Partial}
	for n := range steps {
		journal.Steps[n] = steps[n].RunStep
	}
	return journal
}
