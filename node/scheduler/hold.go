package scheduler

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/command"
)

// Restored makes the commit that begins a hold. It needs no state, so it may follow any message of a log. Append it before
// a scheduler starts on that log.
func Restored(node string, now time.Time, d eventlog.ClusterRestored) (id string, body []byte, err error) {
	id = newIDSource().ULID(now)
	encoded, err := eventlog.Encode(&eventlog.Event{
		ID: eventID(id, 0), Source: "/belfry/" + node, Subject: id, Time: eventlog.TimeOf(now), Entity: eventlog.EntityCluster,
		Revision: 1, Partition: eventlog.NoPartition, Actor: eventlog.System, CauseIndex: -1, Data: &d,
	})
	if err != nil {
		return "", nil, err
	}
	return id, eventlog.AppendCommit(nil, []eventlog.Encoded{encoded}, []uint64{0}), nil
}

// RecoveryAdvice says that Belfry is in recovery mode, and how to end that.
const RecoveryAdvice = `Belfry is in recovery mode after a restore, and starts nothing: check what is overdue, then run "belfry cluster resume --overdue run" or "--overdue skip"`

// Held says whether Belfry is on hold after a restore, as far as this node knows.
func (s *Scheduler) Held() bool {
	s.decider.mu.RLock()
	defer s.decider.mu.RUnlock()
	return s.decider.state.Cluster().Held()
}

// logHold logs once that a hold has begun, and once that it has ended.
func (d *decider) logHold() {
	switch c := d.state.Cluster(); {
	case c.Held() && !d.holdLogged:
		d.cfg.Logger.WarnContext(logging.State("hold"), "on hold after a restore, so nothing starts: end it with belfry cluster resume --overdue run|skip", "reason", c.Hold.Reason)
	case !c.Held() && d.holdLogged:
		d.cfg.Logger.InfoContext(logging.State("hold"), "the hold has ended")
	}
	d.holdLogged = d.state.Cluster().Held()
}

// skipOverdueOf precedes the command of a caller. Otherwise an edit would take overdue work past the cutoff, and it would run.
func (d *decider) skipOverdueOf(c command.Command) {
	_, id := c.Target()
	d.skipOverdue(id)

	if deploy, is := c.(command.Deploy); is {
		for _, id := range deploy.IDs() {
			d.skipOverdue(id)
		}
	}
}

// skipOverdue carries out a resume's "skip" for one job or trigger. It returns false if the skip does not concern that id.
func (d *decider) skipOverdue(id string) bool {
	cutoff := d.state.Cluster().Cutoff
	if cutoff.Seq == 0 || !cutoff.SkipsJob(d.state.JobOf(id)) && !cutoff.SkipsTrigger(d.state.Trigger(id)) {
		return false
	}
	by := command.BySystem(d.now())
	by.Zones = d.cfg.Zones
	if _, err := d.decide(command.SkipOverdue{By: by, ID: id}); err != nil {
		d.cfg.Logger.Error("overdue work could not be skipped: please report this", "id", id, "error", err)
	}
	return true
}
