package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// RecordBackup notes that a backup is complete.
type RecordBackup struct {
	By
	ID     string // a new one, for the event's subject
	Backup api.RecordBackup
}

// Target implements Command.
func (c RecordBackup) Target() (eventlog.Entity, string) { return eventlog.EntityCluster, c.ID }

func (c RecordBackup) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityCluster, "record_backup")
}

func (c RecordBackup) decide(state *projection.State) ([]eventlog.Event, error) {
	switch {
	case c.Backup.Seq == 0 || c.Backup.Seq > state.Seq():
		return nil, api.Errorf(api.Invalid, "seq", "the log has no message %d: give the sequence of the backup's last message", c.Backup.Seq)
	case c.Backup.Bytes < 0:
		return nil, api.Errorf(api.Invalid, "bytes", "bytes is negative: give the size of the backup's file")
	}
	return []eventlog.Event{c.event(eventlog.EntityCluster, c.ID, 1, new(eventlog.ClusterBackedUp(c.Backup)))}, nil
}

// RecordScheduledBackup is RecordBackup for a backup that a node has made itself, so it checks no user's access.
func RecordScheduledBackup(now eventlog.Time, id string, backup api.RecordBackup) Command {
	return struct{ Command }{RecordBackup{By: BySystem(now), ID: id, Backup: backup}} // the wrapper is not asked
}

// ResumeCluster ends the hold after a restore.
type ResumeCluster struct {
	By
	ID      string // a new one, for the event's subject
	Overdue eventlog.Overdue
}

// Target implements Command.
func (c ResumeCluster) Target() (eventlog.Entity, string) { return eventlog.EntityCluster, c.ID }

func (c ResumeCluster) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityCluster, "resume")
}

func (c ResumeCluster) decide(state *projection.State) ([]eventlog.Event, error) {
	if err := checkOneOf("overdue", c.Overdue, eventlog.OverdueRun, eventlog.OverdueSkip); err != nil {
		return nil, err
	}
	if !state.Cluster().Held() {
		return nil, api.Errorf(api.IllegalTransition, "", "Belfry is not in recovery mode, so there is nothing to resume: see cluster.status")
	}

	runs, triggers, waiting := state.Overdue(c.Now)
	resumed := &eventlog.ClusterResumed{Overdue: c.Overdue, HoldSince: state.Cluster().Hold.Since, Runs: runs, Triggers: triggers, Waiting: len(waiting)}
	events := []eventlog.Event{c.event(eventlog.EntityCluster, c.ID, 1, resumed)}
	if c.Overdue == eventlog.OverdueRun {
		return events, nil
	}

	for _, t := range state.OverdueBackfills() {
		s := newSeries(c.By, t)
		s.endBackfill(reasonBackfillSkipped)
		events = append(events, s.events...)
	}
	return events, nil
}

// Why a resume ends work.
const (
	reasonOverdueSkipped  = "it was overdue after a restore, and the operator chose to skip it"
	reasonCallSkipped     = "a run that it called was overdue after a restore, and the operator chose to skip it"
	reasonBackfillSkipped = "it may have continued between the backup and the restore, and the operator chose to skip overdue work"
)

// EndedByRestore reports whether the skip after a restore has ended a backfill.
func EndedByRestore(b *projection.Backfill) bool { return b.Reason == reasonBackfillSkipped }

// SkipOverdue cancels a job, or skips the occurrences of a trigger, that the cutoff of a resume covers. It ignores other ids.
type SkipOverdue struct {
	By
	ID string
}

// Target implements Command.
func (c SkipOverdue) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.ID }

func (c SkipOverdue) decide(state *projection.State) ([]eventlog.Event, error) {
	cutoff := state.Cluster().Cutoff
	c.Now = max(c.Now, cutoff.Time) // after a failover, the clock may be a little behind that of the resume

	if job := state.JobOf(c.ID); cutoff.SkipsJob(job) {
		return c.cancelWithCallers(state, job), nil
	}
	t := state.Trigger(c.ID)
	if !cutoff.SkipsTrigger(t) {
		return nil, nil
	}
	s, p := newSeries(c.By, t), planOf(t, c.Zones)
	s.endPause(obstacle(t, state, c.Zones))
	first, last, count := p.due(s.t, cutoff.Time)
	if count == 0 { // its pause has covered them, or its calendar has closed these days since
		return s.events, nil
	}
	s.add(&eventlog.TriggerSkipped{
		Span: eventlog.Span{From: first, To: last, Count: count}, Reason: eventlog.SkipRestored, NextRun: p.next(max(cutoff.Time, p.settled(last))),
	})
	return s.events, nil
}

// cancelWithCallers cancels a job and its callers in one commit. The job may have succeeded before the restore, so a caller
// must not see it fail.
func (c SkipOverdue) cancelWithCallers(state *projection.State, job *projection.Job) []eventlog.Event {
	var events []eventlog.Event
	outermost := job

	if callers := state.WaitingCallers(job); len(callers) > 0 && state.Cluster().Cutoff.Waits {
		outermost = callers[0]
		for _, caller := range callers {
			events = append(events, c.cancelEvent(caller, reasonCallSkipped))
		}
	}

	events = append(events, c.cancelEvent(job, reasonOverdueSkipped))
	return c.passSignalsOn(state, outermost, events)
}
