package projection

import (
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
)

// Audit checks an event against the state before it; call it before Evolve. The leader must have written the event (L7).
// It must follow its entity's last event (L6) and make a legal transition (R1, R4). An attempt is claimed once and ended by
// its executor (C1, R2, R3).
func (s *State) Audit(e *eventlog.Event, at At) error {
	if fault := s.fault(e, at); fault != "" {
		return fmt.Errorf("%s of %s %s at sequence %d of node %s: %s", e.Type(), e.Entity, e.Subject, at.Seq, at.Node, fault)
	}
	return nil
}

func (s *State) fault(e *eventlog.Event, at At) string {
	if e.Partition < 0 {
		return s.clusterFault(e, at)
	}
	if e.Partition >= eventlog.Partitions || e.Partition != eventlog.PartitionOf(e.Entity, e.Subject) {
		return fmt.Sprintf("L7: it names partition %d", e.Partition)
	}
	if leader := s.cluster.Leader.Node; leader != "" && leader != at.Node {
		return fmt.Sprintf("L7: node %q decides", leader)
	}
	if fault := s.chainFault(e, at); fault != "" {
		return fault
	}
	switch e.Entity {
	case eventlog.EntityItem, eventlog.EntityRun:
		return s.jobFault(e)
	case eventlog.EntityTrigger:
		return triggerFault(s.Trigger(e.Subject), e)
	case eventlog.EntityMessage:
		if s.Message(e.Subject) != 0 {
			return "L2: it is sent again"
		}
		return ""
	default:
		return lifeFault(s.Find(e.Entity, e.Subject) != nil, e)
	}
}

// lifeFault checks that a life of a record begins with its creation. alive is whether the record exists before the
// event.
func lifeFault(alive bool, e *eventlog.Event) string {
	switch {
	case e.Creates() && alive:
		return "R1: it is created again"
	case !e.Creates() && !alive:
		return "C7: it was never created, or was deleted"
	}
	return ""
}

// clusterFault checks events about nodes and the cluster.
func (s *State) clusterFault(e *eventlog.Event, at At) string {
	marked, marks := e.Data.(*eventlog.NodeMarked)
	switch leader := s.cluster.Leader; {
	case e.Entity == eventlog.EntityPartitions: // of an earlier release
		return ""
	case e.Entity == eventlog.EntityNode && e.Subject != at.Node, e.Entity == eventlog.EntityHistory && leader.Node != at.Node:
		return "L7: another node wrote it"
	case marks && leader.Process != "" && marked.Process != leader.Process:
		return fmt.Sprintf("L7: process %s marks the log, and %s decides", marked.Process, leader.Process)
	}
	return s.chainFault(e, at)
}

func (s *State) chainFault(e *eventlog.Event, at At) string {
	before, revision := s.lastOf(e)
	if e.Revision != revision+1 {
		return fmt.Sprintf("L6: it has revision %d after %d", e.Revision, revision)
	}
	if before != at.Seq && e.Before() != before {
		return fmt.Sprintf("L6: it follows sequence %d and names %d", before, e.Before())
	}
	return ""
}

// jobFault checks an event of an item or a run.
func (s *State) jobFault(e *eventlog.Event) string {
	i, payload, key := s.Job(e.Subject), e.Data, ""
	switch d := payload.(type) {
	case *eventlog.ItemCreated:
		if run := s.Run(d.ScheduledBy); d.ScheduledBy != "" && (run == nil || run.Live.Run == nil || !run.Live.Run.Open) {
			return "L2: the run that scheduled it is not under way"
		}
		key = d.Key
	case *eventlog.RunCreated:
		key = d.Key
	default:
		return nextEventFault(i, e, payload)
	}
	if i != nil {
		return "R1: it is created again"
	}
	if open := s.OpenKey(key); open != nil {
		return "K1: " + open.ID + " is open, and has its key"
	}
	return ""
}

// nextEventFault checks an event that is not the first of its job. i is nil for an unknown job.
func nextEventFault(job *Job, e *eventlog.Event, payload eventlog.Payload) string {
	if job == nil {
		return "R1: it was never created"
	}
	if job.Status.Final() {
		return "R4: it had ended"
	}
	switch d := payload.(type) {
	case *eventlog.Updated, *eventlog.RetryAdvanced:
		return mustBe(job, Queued)
	case *eventlog.Claimed:
		return claimFault(job, e, d)
	case *eventlog.Interrupted:
		return endFault(job, d.RunAttempt)
	case *eventlog.RetryScheduled:
		return endFault(job, d.RunAttempt)
	case *eventlog.Snoozed:
		return endFault(job, d.RunAttempt)
	case *eventlog.Suspended:
		return endFault(job, d.RunAttempt)
	case *eventlog.CallsStaged:
		return endFault(job, d.RunAttempt)
	case *eventlog.WorkCopied:
		return mustBe(job, Queued)
	case *eventlog.FileAttached:
		return endFault(job, d.RunAttempt)
	case *eventlog.StepEnded:
		return stepFault(job, d)
	case *eventlog.CancelRequested, *eventlog.ScheduleAnswered:
		return mustBe(job, Processing)
	case *eventlog.Completed:
		return endFault(job, d.RunAttempt)
	case *eventlog.Failed:
		return endFault(job, d.RunAttempt)
	case *eventlog.Canceled:
		if job.Status == Processing {
			return endFault(job, d.RunAttempt)
		}
	}
	return ""
}

// stepFault checks that steps are 1, 2, 3 …, and that only the last attempt stores one.
func stepFault(job *Job, d *eventlog.StepEnded) string {
	switch r := job.Live.Run; {
	case d.Number != job.Progress().Steps+1:
		return fmt.Sprintf("S1: step %d follows %d", d.Number, job.Progress().Steps)
	case r == nil || d.Attempt != r.Attempt:
		return fmt.Sprintf("R2: attempt %d, which is not the last one, stores a step", d.Attempt)
	}
	return ""
}

func mustBe(job *Job, status Status) string {
	if job.Status != status {
		return fmt.Sprintf("R1: its status is %d, not %d", job.Status, status)
	}
	return ""
}

func claimFault(job *Job, e *eventlog.Event, d *eventlog.Claimed) string {
	last := 0
	if r := job.Live.Run; r != nil {
		if last = r.Attempt; r.Open {
			return fmt.Sprintf("C1: attempt %d is open", r.Attempt)
		}
	}
	switch {
	case d.Attempt != last+1:
		return fmt.Sprintf("R3: attempt %d follows %d", d.Attempt, last)
	case e.Time < job.Live.Due:
		return "C3: it is claimed before its time"
	}
	return mustBe(job, Queued)
}

// endFault judges the end of an attempt.
func endFault(job *Job, head eventlog.RunAttempt) string {
	r := job.Live.Run
	switch {
	case r == nil || !r.Open:
		return "R3: no attempt is open"
	case head.Attempt != r.Attempt || head.Executor != r.Executor:
		return fmt.Sprintf("R2: it ends attempt %d on %s, open is %d on %s", head.Attempt, head.Executor, r.Attempt, r.Executor)
	}
	return mustBe(job, Processing)
}

// triggerFault checks an event of a trigger. t is nil before its creation and after its deletion.
func triggerFault(t *Trigger, e *eventlog.Event) string {
	if fault := lifeFault(t != nil, e); fault != "" || t == nil {
		return fault
	}
	switch d := e.Data.(type) {
	case *eventlog.TriggerFired:
		if !d.Manual {
			return decideFault(t, d.ScheduledFor)
		}
		if b := &t.Backfill; d.Backfill != nil && (b.Next == 0 || d.ScheduledFor < b.Next) {
			return "C2: no backfill has that occurrence left"
		}
	case *eventlog.TriggerSkipped:
		return decideFault(t, d.From)
	case *eventlog.TriggerResumed:
		if t.Active {
			return "R1: it is active"
		}
	case *eventlog.TriggerPaused:
		if !bool(t.Active) && d.Until == t.PausedUntil {
			return "R1: it is paused"
		}
	}
	return ""
}

// decideFault checks that an occurrence belongs to an active trigger and has no outcome yet.
func decideFault(t *Trigger, at eventlog.Time) string {
	switch {
	case !bool(t.Active):
		return "C5: it is paused"
	case at <= t.DecidedUpTo:
		return "C2: that occurrence had its outcome"
	}
	return ""
}
