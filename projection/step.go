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

// mayRestateStep says that a sweep restates a step. The copy must not outlast the job, so the job is open or has ended since
// the last mark.
func (s *State) mayRestateStep(key string, _ Step, _ eventlog.Time) bool {
	id, _, _ := strings.Cut(key, "/")
	job := s.jobs.peek(id)
	return job != nil && !s.history.LastMark().Ended(job)
}

// JournalRestatements returns the steps from before the last mark, of the jobs that some events end. With them, the end of a
// job and all its steps follow the same mark. So a cut keeps all of them, or none.
func (s *State) JournalRestatements(events []eventlog.Event) (all []*eventlog.HistoryRestated) {
	mark := s.history.LastMark().Seq
	if mark == 0 {
		return nil
	}

	for n := range events {
		switch events[n].Data.(type) {
		case *eventlog.Completed, *eventlog.Failed, *eventlog.Canceled:
		default:
			continue
		}

		job := s.Job(events[n].Subject)
		if job == nil { // the same events create it
			continue
		}

		for step := range job.Progress().Steps {
			key := numberedKey(job.ID, step+1)
			if stated := s.steps.statedAt(key); stated != 0 && stated < mark {
				all = append(all, s.steps.restate(key))
			}
		}
	}
	return all
}

// HasJournal is false if a cut has removed the first steps of a job. Jobs that ended under an earlier release may lose them.
func (s *State) HasJournal(job *Job) bool {
	return job.Progress().Steps == 0 || s.steps.statedAt(numberedKey(job.ID, 1)) != 0
}

// keepSteps makes a row of each step that an event brings.
func (s *State) keepSteps(job *Job, e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.RunCreated:
		s.insertKeptSteps(job, d.Steps)
	case *eventlog.StepEnded:
		s.steps.insert(numberedKey(job.ID, d.Number), Step{d.Attempts(), d.RunStep})
	}
}

func (s *State) insertKeptSteps(job *Job, steps []eventlog.RunStep) {
	for n, kept := range steps {
		s.steps.insert(numberedKey(job.ID, n+1), Step{RunStep: kept})
	}
}

// Steps lists the steps that a job has ended, in their order. Their contents are read-only. See also HasJournal.
func (s *State) Steps(job *Job) []Step {
	steps := make([]Step, job.Progress().Steps)
	inMemory := make([]bool, len(steps))
	for n := range steps {
		if r := s.steps.cached(numberedKey(job.ID, n+1)); r != nil {
			steps[n] = r.value
			inMemory[n] = true
		}
	}

	if slices.Contains(inMemory, false) {
		prefix := prefixStep + job.ID + "/"
		for key, encoded := range scan(s.backing.rows, prefix, prefixStep+numberedKey(job.ID, len(steps)+1)) {
			if n, _ := strconv.Atoi(string(key[len(prefix):])); !inMemory[n-1] { // else a cut may have deleted it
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
