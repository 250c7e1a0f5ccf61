package projection

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/work"
)

// workTables say which runs do the same work. Work with a single run has no row in them.
//
// runs and ids follow from the jobs, and lose each job when it is pruned. The hash of the state leaves them out: a rerun of
// an earlier release names only its original, so the id of its work depends on where a fold began.
type workTables struct {
	runs        table[[]work.Run]       // by the id of the work
	ids         table[string]           // by each run that has an Original
	settlements table[*work.Settlement] // by the id of the work

	// unsaved has the fired runs that the index of the store may be missing.
	unsaved map[dueTime][]string
}

type dueTime struct {
	trigger string
	at      eventlog.Time
}

// Work returns the work of a job.
func (s *State) Work(job *Job) work.Row {
	return s.storedWork(s.workRowID(job)).With(job.Entry().WorkRun())
}

// WorkID returns the valstorm.run.work_id of a job.
func (s *State) WorkID(job *Job) string {
	if job.Live.WorkID != "" {
		return job.Live.WorkID
	}
	return work.UUID(s.workRowID(job))
}

// Restored is Snapshot.Restored.
func (s *State) Restored() eventlog.Time { return s.local.Restored }

// DueWork returns the work of a due time, which may have no run.
func (s *State) DueWork(trigger string, at eventlog.Time) work.Row {
	row := s.storedWork(work.DueID(trigger, at))
	if len(row.Runs) > 0 {
		return row
	}

	var stored []string
	for _, e := range scanFired(s.backing.rows, firedPrefix(trigger, false), Cursor{Time: at}, at) {
		stored = append(stored, e.ID)
	}

	for _, id := range slices.Concat(stored, s.work.unsaved[dueTime{trigger, at}]) {
		if job := s.Job(id); job != nil {
			row = row.With(job.Entry().WorkRun())
		}
	}
	return row
}

func (s *State) storedWork(id string) work.Row {
	return work.Row{ID: id, Runs: s.work.runs.peek(id), Settlement: s.work.settlements.peek(id)}
}

func (s *State) workRowID(job *Job) string {
	switch {
	case job.dueTime() != 0:
		return work.DueID(job.Trigger, job.dueTime())
	case job.Original() != "":
		return s.work.ids.peek(job.ID)
	}
	return job.RunID()
}

// joinWork adds a new or restated job to its work.
func (s *State) joinWork(job *Job) {
	switch {
	case job.dueTime() != 0:
		s.joinDueWork(job)
	case job.Original() != "":
		row := s.inheritedWork(job)
		s.work.ids.put(job.ID, row.ID)
		s.putWork(row, job)
	}
}

func (s *State) joinDueWork(job *Job) {
	due := dueTime{job.Trigger, job.dueTime()}
	s.work.unsaved[due] = append(s.work.unsaved[due], job.ID)

	isFirst := !job.Backfill && job.Fired == s.backing.seq // it saves a search for each scheduled run
	if isFirst {
		s.updateWork(job)
		return
	}

	row := s.DueWork(due.trigger, due.at)
	if slices.ContainsFunc(row.Runs, func(r work.Run) bool { return r.ID != job.ID }) {
		s.putWork(row, job)
	}
}

// inheritedWork returns the work of a job's Original, which may be pruned.
func (s *State) inheritedWork(job *Job) work.Row {
	l := job.Live
	known := s.work.ids.peek(job.ID)
	original := s.JobOf(job.Original())

	switch {
	case known != "":
		return s.storedWork(known)
	case original != nil:
		return s.Work(original)
	case l.Work == "" && l.FirstTrigger != "":
		return s.DueWork(l.FirstTrigger, l.FirstDue)
	}

	id := cmp.Or(l.Work, job.Original())
	if trigger, at := work.DueTime(id); trigger != "" {
		return s.DueWork(trigger, at)
	}
	return s.storedWork(id)
}

// rowOfWork returns the runs that a job shares a row with. Most jobs need no read to know that they have none.
func (s *State) rowOfWork(job *Job) work.Row {
	if !job.Repeated && job.Original() == "" && job.dueTime() == 0 {
		return work.Row{}
	}

	id := s.workRowID(job)
	return work.Row{ID: id, Runs: s.work.runs.peek(id)}
}

// updateWork notes a job in the row of its work, if that has one.
func (s *State) updateWork(job *Job) {
	if row := s.rowOfWork(job); len(row.Runs) > 0 {
		s.putWork(row, job)
	}
}

func (s *State) putWork(row work.Row, job *Job) {
	s.work.runs.put(row.ID, row.With(job.Entry().WorkRun()).Trimmed().Runs)
}

// leaveWork follows the pruning of a job. Runs are pruned in the order of their ends, so no failure outlasts a later success.
func (s *State) leaveWork(job *Job) {
	s.work.noteSaved(job)

	row := s.rowOfWork(job)
	rest := row.Without(func(r work.Run) bool { return r.ID == job.RunID() })
	switch {
	case len(rest.Runs) > 0:
		s.work.runs.put(row.ID, rest.Runs)
	case len(row.Runs) > 0:
		s.work.runs.delete(row.ID)
	}

	if job.Original() != "" {
		s.work.ids.delete(job.ID)
	}
}

func (t *workTables) noteSaved(job *Job) {
	if job.dueTime() == 0 {
		return
	}

	due := dueTime{job.Trigger, job.dueTime()}
	t.unsaved[due] = slices.DeleteFunc(t.unsaved[due], func(id string) bool { return id == job.ID })
	if len(t.unsaved[due]) == 0 {
		delete(t.unsaved, due)
	}
}

func (t *workTables) settle(e *eventlog.Event, d *eventlog.TriggerSettled, seq uint64) {
	id := work.DueID(e.Subject, d.ScheduledFor)
	t.settlements.delete(id) // so this event states the row, and it is pruned after the runs that it settles

	if !d.Undone {
		t.settlements.put(id, &work.Settlement{Run: d.Run, Reason: d.Reason, By: e.Actor, Time: e.Time, Seq: seq})
	}
}

// noteError keeps Execution.DoubtfulError. failure may be nil.
func (r *Execution) noteError(failure *eventlog.Error) {
	if failure != nil {
		r.DoubtfulError = cmp.Or(work.DoubtfulType(failure), r.DoubtfulError)
	}
}

// noteStep is noteError for the end of a step. A call has a run of its own, which keeps its errors.
func (r *Execution) noteStep(step *eventlog.RunStep) {
	switch {
	case step.Error == nil && !step.Thread:
		r.DoubtfulError = ""
	case step.Error != nil && step.Kind == eventlog.StepWork:
		r.noteError(step.Error)
		r.DoubtfulStepError = cmp.Or(r.DoubtfulError, r.DoubtfulStepError)
	}
}
