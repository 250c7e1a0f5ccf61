package projection

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/work"
)

// succeed makes a new item a part of the work of an earlier run.
func (job *Job) succeed(s eventlog.Succession) {
	job.Live.PartOf = s.PartOf
	if s.FirstRun == "" {
		return
	}

	l := job.Live
	l.Continues = s.FirstRun
	l.Work = s.Work
	l.OtherUser = s.OtherUser
	l.FirstTrigger = s.FirstTrigger
	l.WorkID = work.UUID(job.RunID()) // another task must not get the idempotency key of the first
}

// noteSuccessor tells a run of the first item to which its attempt hands its work on.
func (s *State) noteSuccessor(e *eventlog.Event) {
	d, ok := e.Data.(*eventlog.ItemCreated)
	if !ok || !d.Succeeds {
		return
	}

	if sender := s.Run(d.ScheduledBy); sender != nil && sender.Live.Successor == "" {
		s.jobs.edit(sender.ID).Live.Successor = e.Subject
	}
}

// SucceededTrigger is the trigger for whose run an item decides the outcome; else "". Live must be set.
func (job *Job) SucceededTrigger() string {
	if job.Kind != KindItem {
		return ""
	}
	return job.Live.FirstTrigger
}

func (job *Job) failedFor() string {
	if job.Kind != KindItem || job.Status != Failed {
		return ""
	}

	ofDueTime, _ := work.DueTime(job.Live.Work)
	return cmp.Or(ofDueTime, job.Live.FirstTrigger)
}

// endOfWork follows the end of a job. It returns the run that has begun its work, and the job whose end decides about that.
// Both are nil if the work goes on. A successor may end before the run that has sent it.
func (s *State) endOfWork(job *Job) (first, last *Job) {
	switch {
	case job.Kind != KindItem:
		first = job
	case job.Live.Continues != "":
		first = s.Run(job.Live.Continues)
	}

	switch {
	case first == nil || !first.HandsOn && first != job:
		return nil, nil
	case !job.HandsOn:
		return first, job
	}

	runs := s.Work(job).Runs
	last = s.JobOf(runs[len(runs)-1].ID)
	if last == nil || last.HandsOn || !last.Status.Final() {
		return nil, nil
	}
	return first, last
}

// StatusOfLast returns the status of the trigger's last run, or of the successors to which that has handed its work on.
// last is nil if the run was pruned.
func (t *Trigger) StatusOfLast(last *Job) Status {
	switch {
	case last == nil:
		return t.LastStatus
	case !last.HandsOn:
		return last.Status
	case t.LastStatus.Final():
		return t.LastStatus
	}
	return Processing
}
