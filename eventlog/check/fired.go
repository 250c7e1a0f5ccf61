package check

func (s *schedules) fired(t *Trigger, e *Event) {
	d := &e.Data
	at, due := d.ScheduledFor, d.Due
	if due.IsZero() {
		due = at
	}
	r := &Run{
		Job: Job{
			Kind: "run", ID: d.Run, Due: due, Status: queued,
			partition: e.Partition, born: e.Seq, target: d.target(), run: d.Run, runner: runner(e), first: d.MovedFrom, priority: d.priorityOr(0),
		},
		Trigger: t.ID, life: t, ScheduledFor: at, Manual: d.Manual,
	}
	if t.queues() || !at.After(t.freed) {
		r.released = e.Time
	}
	if !s.jobs.add(r) {
		s.findings.fail("C1", e.place(), "trigger %s at %d fires run %s a second time", t.ID, e.Seq, r.ID)
	}
	if Partition(r.ID) != Partition(t.ID) {
		s.findings.fail("L7", e.place(), "run %s lives in partition %d, its trigger %s in %d", r.ID, Partition(r.ID), t.ID, Partition(t.ID))
	}
	if d.Attempt != 0 {
		s.findings.fail("R3", e.place(), "run %s is fired at %d with attempt %d", r.ID, e.Seq, d.Attempt)
	}
	s.judgeContent(t, e)
	s.judgeAhead(t, e)
	s.jobs.judgeKept(&r.Job, e)
	if continued := s.jobs.get(d.Continues); continued != nil {
		s.jobs.judgeKeptUser(&r.Job, continued, e)
	}
	if d.Backfill != nil {
		s.backfillFired(t, e, r)
	} else if d.Manual {
		t.ByHand++
		if d.NextRun != nil {
			t.expectNextRun(e)
		}
	} else {
		t.Fired++
		s.recordOutcome(t, e, outcome{from: at, to: at, count: 1, fired: true, seq: e.Seq})
		s.judgeFired(t, e, r)
	}
	if d.Backfill != nil || !d.Manual {
		s.noteOccurrence(r)
	}
	s.judgeOverlap(t, e)
	t.open = append(t.open, r)
}

// judgeOverlap judges C9 of a new run. With overlap "skip" or "queue" no other is open.
// The event says which rule applied. Events of earlier releases do not, and do not
// count runs by hand.
func (s *schedules) judgeOverlap(t *Trigger, e *Event) {
	by, open := t.Overlap, t.hasOpenOccurrence()
	if e.Data.Overlap != nil {
		by, open = *e.Data.Overlap, len(t.openRuns()) > 0
		if by != t.Overlap && !e.Data.Manual {
			s.findings.fail("C9", e.place(), "trigger %s fires at %d by overlap %q, and has %q", t.ID, e.Seq, by, t.Overlap)
		}
	} else if e.Data.Manual {
		return
	}
	if open && (by == overlapSkip || by == overlapQueue) {
		s.findings.fail("C9", e.place(), "trigger %s fires at %d while an earlier run has not ended", t.ID, e.Seq)
	}
}

// runEnded notes the end of a run for which occurrences may have waited, or of one of its successors.
func (s *schedules) runEnded(r *Run, e *Event) {
	if t := s.triggers[r.Trigger]; t.queues() || t.backfill.run == r {
		t.freed = e.Time
	}
}

// judgeOverlapSkip judges C9 of occurrences that are skipped for an overlap. A run is open and they may not wait, or they
// have waited and a newer one is due.
func (s *schedules) judgeOverlapSkip(t *Trigger, e *Event, o outcome) {
	newer := e.Data.NextRun != nil && !e.Data.NextRun.After(e.Time)
	switch {
	case t.waits() || t.CatchUp == catchUpAll:
		s.findings.fail("C9", e.place(), "trigger %s skips at %d for an overlap, and its occurrences must wait", t.ID, e.Seq)
	case newer && !o.from.After(t.freed):
	case t.Overlap != overlapSkip || len(t.openRuns()) == 0:
		s.findings.fail("C9", e.place(), "trigger %s skips at %d for an overlap, and no earlier run is open", t.ID, e.Seq)
	}
}

func (s *schedules) skipped(t *Trigger, e *Event) {
	o, why := e.Data.outcome(e.Seq), e.Data.Reason
	t.Skipped[why] += o.count
	s.recordOutcome(t, e, o)
	switch why {
	case "overlap":
		s.judgeOverlapSkip(t, e, o)
	case "backlog":
		if len(t.openRuns()) == 0 || t.queues() {
			s.findings.fail("C9", e.place(), "trigger %s skips at %d for a backlog, and no run is open, or its occurrences must wait", t.ID, e.Seq)
		}
	case "missed":
		o.catchUp = t.CatchUp
		t.missed = append(t.missed, o)
	case "expired":
		if late := e.Time.Sub(o.to); late <= t.Window {
			s.findings.fail("C8", e.place(), "trigger %s at %d skips %s as expired after %v, its window is %v", t.ID, e.Seq, timeText(o.to), late, t.Window)
		}
	case "repeated":
		if !t.plan.moves && o.to.After(t.ranAhead) {
			s.findings.fail("C2", e.place(), "trigger %s skips at %d what a calendar has moved, and its occurrences do not move", t.ID, e.Seq)
		}
	case "restored": // hold judges it
	case paused, deleted, changed:
		t.skippedFor = why
	default:
		s.findings.fail("C2", e.place(), "trigger %s skips at %d for %q, which is no reason", t.ID, e.Seq, why)
	}
}

// recordOutcome records an outcome. The trigger must be active (C5), and the time must have
// come (C3).
func (s *schedules) recordOutcome(t *Trigger, e *Event, o outcome) {
	if t.Status != active {
		s.findings.fail("C5", e.place(), "%s of trigger %s at %d, while it is %s", e.Type, t.ID, e.Seq, t.Status)
		return
	}
	if o.to.After(e.Time) {
		s.findings.fail("C3", e.place(), "%s of trigger %s at %d decides %s before its time", e.Type, t.ID, e.Seq, timeText(o.to))
	}
	if !s.leavesOut(t, o) {
		t.found = append(t.found, o)
	}
	t.decided, t.last = later(t.decided, o.to), o.to
	t.expectNextRun(e)
}
