package projection

import "github.com/belfryhq/belfry/eventlog"

// Hold lasts from a restore until an operator resumes. It is zero at other times.
type Hold struct {
	Since  eventlog.Time `cbor:"1,keyasint"`
	Reason string        `cbor:"2,keyasint"` // of the restore
}

// Held says that the leader starts nothing, as an operator has yet to resume after a restore.
func (c *Cluster) Held() bool { return c.Hold != Hold{} }

// Cutoff is the last resume that skips overdue work; zero if there was none. It needs no end: a skip is an event, and an
// event takes its job or trigger past Seq. So work that callers add later runs, whatever its time.
type Cutoff struct {
	Time eventlog.Time `cbor:"1,keyasint"`
	Seq  uint64        `cbor:"2,keyasint"` // Invariant: the resume is the last event of its commit
}

// SkipsJob says that a job, which may be nil, must be canceled instead of claimed.
func (c Cutoff) SkipsJob(job *Job) bool {
	return job != nil && job.Seq <= c.Seq && job.overdue(c.Time)
}

// SkipsTrigger says that a trigger, which may be nil, has occurrences to skip.
func (c Cutoff) SkipsTrigger(t *Trigger) bool {
	return t != nil && t.Seq <= c.Seq && t.NextRun != 0 && t.NextRun <= c.Time
}

// overdue says that a job should have started by a time. A run that waits in a step is never overdue, nor is one that has
// just ended a step and has had no failure or loss since.
func (job *Job) overdue(at eventlog.Time) bool {
	if job.Status != Queued || job.Live.Due > at || job.Waiting() != nil {
		return false
	}
	r := job.Live.Run
	return r == nil || !job.Lasts() || r.Failures+r.Losses > 0
}

// CountOverdue counts the jobs and the triggers that a resume at this time would skip. It looks at all that is queued, and is
// complete only during a hold: see TakeDue.
func (s *State) CountOverdue(at eventlog.Time) (jobs, triggers int) {
	for _, job := range s.due {
		if job.overdue(at) {
			jobs++
		}
	}
	for _, t := range s.schedules {
		if t.NextRun <= at {
			triggers++
		}
	}
	return jobs, triggers
}
