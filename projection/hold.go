package projection

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Hold lasts from a restore until an operator resumes. It is zero at other times.
type Hold struct {
	Since  eventlog.Time `json:"since" cbor:"1,keyasint"`
	Reason string        `json:"reason" cbor:"2,keyasint"` // of the restore
}

// Held says that the leader starts nothing, as an operator has yet to resume after a restore.
func (c *Cluster) Held() bool { return c.Hold != Hold{} }

// Cutoff is the last resume that skips overdue work; zero if there was none. It needs no end: a skip is an event, and an
// event takes its job or trigger past Seq. So work that callers add later runs, whatever its time.
type Cutoff struct {
	Time eventlog.Time `json:"time" cbor:"1,keyasint"`
	Seq  uint64        `json:"seq" cbor:"2,keyasint"` // Invariant: the resume is the last command of its commit
	// HoldSince names the hold that the resume has ended: see LiveJob.ArrivedInHold.
	HoldSince eventlog.Time `json:"hold_since" cbor:"50,keyasint,omitempty"`
	// Waits says that the skip also covers the runs whose wait is over, and the callers of the runs that it cancels.
	Waits bool `json:"waits,omitzero" cbor:"80,keyasint,omitempty"`
}

// SkipsJob says that a job, which may be nil, must be canceled instead of claimed.
func (c Cutoff) SkipsJob(job *Job) bool {
	return job != nil && job.Seq <= c.Seq && job.Status == Queued && c.covers(dueOf(job))
}

// covers says that a queued job is overdue, and may have run before the restore.
func (c Cutoff) covers(d *Due) bool {
	isNew := d.hold != 0 && d.hold == uint32(c.HoldSince)

	switch {
	case isNew:
		return false
	case d.skippable:
		return d.At <= c.Time
	}

	// Each call that the skip cancels may move its caller's due time to Time or later. A caller with further calls to
	// start was due before that.
	return c.Waits && (d.At < c.Time || d.StartsCalls)
}

// noteArrival follows an event of a job. It marks work that the backup of a restore cannot contain.
func (s *State) noteArrival(job *Job, e *eventlog.Event) {
	if !s.cluster.Held() {
		return
	}

	switch d := e.Data.(type) {
	case *eventlog.ItemCreated, *eventlog.RunCreated, *eventlog.TriggerFired:
		job.Live.ArrivedInHold = s.cluster.Hold.Since
	case *eventlog.StepEnded:
		if d.Signal != "" || d.Skipped { // a user has asked the run to continue
			job.Live.ArrivedInHold = s.cluster.Hold.Since
		}
	case *eventlog.Updated:
		if d.Has("count") { // the item stands for a new message, too
			job.Live.ArrivedInHold = s.cluster.Hold.Since
		}
	}
}

// SkipsTrigger says that a trigger, which may be nil, has occurrences to skip.
func (c Cutoff) SkipsTrigger(t *Trigger) bool {
	return t != nil && t.Seq <= c.Seq && t.overdue(c.Time)
}

// overdue says that an occurrence, or the end of a pause, has come by a time.
func (t *Trigger) overdue(at eventlog.Time) bool {
	next := cmp.Or(t.NextRun, t.PausedUntil)
	return next != 0 && next <= at
}

// skippable says that a queued job counts as overdue after its time, even without Cutoff.Waits. That leaves out a run
// that waits in a step, or has just ended one.
func (job *Job) skippable() bool {
	return job.WaitsForRetry() || job.Waiting() == nil && !job.HasSteps()
}

// CountOverdue counts the jobs and the triggers that a resume at this time would skip.
func (s *State) CountOverdue(at eventlog.Time) (jobs, triggers int) {
	jobs, triggers, _ = s.Overdue(at)
	return jobs, triggers
}

// Overdue is CountOverdue. It also returns the ids of those jobs that would continue after a step or a wait, in no order.
func (s *State) Overdue(at eventlog.Time) (jobs, triggers int, waiting []string) {
	cutoff := Cutoff{Time: at, HoldSince: s.cluster.Hold.Since, Waits: true}
	callers := map[string]bool{}
	count := func(d *Due) {
		if d.At > at || !cutoff.covers(d) {
			return
		}

		jobs++
		if !d.skippable {
			waiting = append(waiting, d.ID)
		}

		mayBeCalled := !d.OfTrigger && strings.HasPrefix(d.ID, eventlog.PrefixRun) || s.open.successors.runOf[d.ID] != ""
		if mayBeCalled { // a backlog of items needs no reads
			for _, caller := range s.WaitingCallers(s.Job(d.ID)) {
				callers[caller.ID] = true
			}
		}
	}

	for _, d := range s.due.byID {
		count(d)
	}
	for d, missing := range s.storedDue() {
		if d.At > at {
			break
		}
		if missing {
			count(d)
		}
	}

	for _, id := range waiting { // a caller with further calls to start is overdue itself
		delete(callers, id)
	}
	jobs += len(callers)
	waiting = slices.AppendSeq(waiting, maps.Keys(callers))

	for _, t := range s.triggersByAge {
		if t.overdue(at) {
			triggers++
		}
	}
	return jobs, triggers, waiting
}

// WaitingCallers returns the unfinished runs that wait for a job, directly or through each other. The outermost comes first.
func (s *State) WaitingCallers(job *Job) []*Job {
	if hasEnded(job) || job.awaitingRun() == "" {
		return nil
	}

	caller := s.Run(job.awaitingRun())
	if hasEnded(caller) {
		return nil
	}
	return append(s.WaitingCallers(caller), caller)
}

// OverdueBackfills returns the triggers whose backfill may have started further runs between the backup and the restore.
// Call it only during a hold.
func (s *State) OverdueBackfills() (triggers []*Trigger) {
	for _, t := range s.triggersByAge {
		if b := &t.Backfill; b.UnderWay() && b.Next != 0 && b.ArrivedInHold != s.cluster.Hold.Since {
			triggers = append(triggers, t)
		}
	}
	return triggers
}
