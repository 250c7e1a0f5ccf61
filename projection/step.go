package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Step is a step that has ended.
type Step struct {
	Attempt int `json:"attempt"` // 0 for a step that the run has kept of the one that it repeats
	eventlog.RunStep
}

func stepKey(job string, number int) string { return job + "/" + numberKey(uint64(number)) }

// keepSteps makes a row of each step that an event brings.
func (s *State) keepSteps(job *Job, e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.RunCreated:
		for n, kept := range d.Steps {
			s.steps.insert(stepKey(job.ID, n+1), Step{RunStep: kept})
		}
	case *eventlog.StepEnded:
		s.steps.insert(stepKey(job.ID, d.Number), Step{d.Attempt, d.RunStep})
	}
}

// Steps lists the steps that a job has ended, in their order. Their contents are read-only.
func (s *State) Steps(job *Job) []Step {
	count := job.Progress().Steps
	steps := make([]Step, 0, count)
	saved := count // steps never change, and the unsaved ones are the last
	for saved > 0 && s.steps.byKey[stepKey(job.ID, saved)] != nil {
		saved--
	}
	if saved > 0 {
		for _, encoded := range scan(s.backing.rows, prefixStep+stepKey(job.ID, 1), prefixStep+stepKey(job.ID, saved+1)) {
			steps = append(steps, s.steps.decode(encoded))
		}
	}
	for n := saved + 1; n <= count; n++ {
		steps = append(steps, s.steps.get(stepKey(job.ID, n)))
	}
	return slices.Clip(steps)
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
