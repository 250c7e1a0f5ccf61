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

// keepsStep says that the job of a step outlasts a cut.
func (s *State) keepsStep(key string, _ Step, at sweepPoint) bool {
	id, _, _ := strings.Cut(key, "/")
	job := s.jobs.peek(id)
	return job != nil && (!job.Status.Final() || job.Seq >= at.mark)
}

// keepSteps makes a row of each step that an event brings.
func (s *State) keepSteps(job *Job, e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.RunCreated:
		for n, kept := range d.Steps {
			s.steps.insert(numberedKey(job.ID, n+1), Step{RunStep: kept})
		}
	case *eventlog.StepEnded:
		s.steps.insert(numberedKey(job.ID, d.Number), Step{d.Attempt, d.RunStep})
	}
}

// Steps lists the steps that a job has ended, in their order. Their contents are read-only.
func (s *State) Steps(job *Job) []Step {
	steps := make([]Step, job.Progress().Steps)
	stored := false
	for n := range steps {
		r := s.steps.byKey[numberedKey(job.ID, n+1)]
		if stored = stored || r == nil; r != nil {
			steps[n] = r.value
		}
	}
	if stored { // steps never change, so memory and the store agree on those that both have
		prefix := prefixStep + job.ID + "/"
		for key, encoded := range scan(s.backing.rows, prefix, prefixStep+numberedKey(job.ID, len(steps)+1)) {
			n, _ := strconv.Atoi(string(key[len(prefix):]))
			steps[n-1] = s.steps.decode(encoded)
		}
	}
	return slices.DeleteFunc(steps, func(step Step) bool { return step.Kind == "" && step.Name == "" }) // a cut is clearing its run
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
