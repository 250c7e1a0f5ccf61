package check

import (
	"slices"
	"time"
)

// schedules holds all triggers, and judges their occurrences.
type schedules struct {
	findings *Findings
	calendar *calendar
	jobs     *jobs
	triggers map[string]*Trigger
	closed   map[string]*closedDays // by the id of the calendar
	keyed    map[string]*Trigger    // the last one that had a key
	touched  []*Trigger             // in this commit

	occurrences map[occurrenceKey][]*Run // without their reruns
	settled     map[occurrenceKey]bool
	isCut       bool // the leader has forgotten runs
}

// event judges and applies an event of a trigger. It returns whether the trigger counts occurrences again, because
// the clock was ahead.
func (s *schedules) event(e *Event) (rewound bool) {
	t, known := s.triggers[e.Subject]
	if e.verb == "created" {
		former := t
		t = &Trigger{ID: e.Subject, Status: paused, Skipped: map[string]int{}}
		if known { // overlap counts the runs of the former life
			former.replaced = true
			t.open, t.resumed, t.leftOut = slices.Clone(former.openRuns()), append(former.resumed, e.Seq), former.leftOut
			if former.Status != deleted {
				s.findings.fail("R1", e.place(), "trigger %s is created again at %d", e.Subject, e.Seq)
			}
		}
		s.triggers[e.Subject] = t
	} else if !known {
		s.findings.fail("R1", e.place(), "%s at %d is of trigger %s, which was never created", e.Type, e.Seq, e.Subject)
		return false
	}
	s.touched = append(s.touched, t)
	if t.Status == deleted {
		s.findings.fail("C7", e.place(), "%s of trigger %s at %d, after it was deleted", e.Type, t.ID, e.Seq)
		return false
	}
	if t.stale && e.verb != "rescheduled" {
		s.findings.fail("C4", e.place(), "%s of trigger %s at %d, which has not stated its next run since its calendar changed", e.Type, t.ID, e.Seq)
	}
	if !t.stale && e.verb == "rescheduled" && e.Data.NextRun != nil { // for new rules of its zone
		s.calendar.learnOffsets(t, *e.Data.NextRun)
	}
	t.stale = false
	s.judgeKey(t, e)
	return s.apply(t, e)
}

// judgeKey judges K1.
func (s *schedules) judgeKey(t *Trigger, e *Event) {
	switch {
	case e.Data.Key == nil:
	case e.verb != "created":
		s.findings.fail("K1", e.place(), "%s at %d changes the key of trigger %s", e.Type, e.Seq, t.ID)
	default:
		key := *e.Data.Key
		if other := s.keyed[key]; other != nil && other.Status != deleted {
			s.findings.fail("K1", e.place(), "trigger %s is created at %d with the key of trigger %s", t.ID, e.Seq, other.ID)
		}

		if s.keyed == nil {
			s.keyed = map[string]*Trigger{}
		}
		s.keyed[key] = t
	}
}

// apply judges and applies an event of a trigger that exists.
func (s *schedules) apply(t *Trigger, e *Event) (rewound bool) {
	switch e.verb {
	case "created":
		s.changePlan(t, e)
		if e.Data.Active {
			t.Status = active
			t.expectNextRun(e)
		} else if e.Data.NextRun != nil {
			s.findings.fail("C4", e.place(), "trigger %s at %d is not active and has a next run", t.ID, e.Seq)
		}
	case "updated":
		s.changePlan(t, e)
		if e.Data.DecidedUpTo != nil {
			s.rewind(t, e)
			rewound = true
		}
		t.expectNextRun(e)
	case "paused":
		if t.until.Equal(e.Data.Until) { // else it may change the end of a pause
			s.judgeStatus(t, e, active)
		}
		t.until = e.Data.Until
		s.judgeOccurrences(t, e.Time, e.Seq)
		t.Pauses++
		t.stop(paused)
	case "resumed":
		s.judgeStatus(t, e, paused)
		if t.stopped != "" { // in this commit
			s.judgeWaiting(t, e.Seq)
			t.stopped = ""
		}
		t.Resumes++
		t.rewound = false
		t.resumed = append(t.resumed, e.Seq)
		t.decided, t.until = later(s.resumedAfter(t, e), t.decided), time.Time{}
		t.Status, t.found, t.plan.after = active, nil, t.decided
		t.expectNextRun(e)
	case "deleted":
		s.judgeOccurrences(t, e.Time, e.Seq)
		t.stop(deleted)
	case "rescheduled":
		t.expectNextRun(e)
	case "backfill_started":
		s.backfillStarted(t, e)
	case "backfill_skipped":
		s.backfillSkipped(t, e)
	case "settled":
		s.settle(t, e)
	case "backfill_ended":
		s.backfillEnded(t, e)
	case "fired":
		s.fired(t, e)
	case "skipped":
		s.skipped(t, e)
	default:
		s.findings.fail("R1", e.place(), "%s is no event of triggers (at %d)", e.Type, e.Seq)
	}
	return rewound
}

// resumedAfter returns the moment after which occurrences count again. It judges C5: Belfry ends a pause at its time.
func (s *schedules) resumedAfter(t *Trigger, e *Event) time.Time {
	since := e.Data.Since
	if since.IsZero() {
		return e.Time
	}
	if !since.Equal(t.until) || e.Time.Before(since) {
		s.findings.fail("C5", e.place(), "trigger %s is resumed at %d, at %s, and its pause lasts until %s", t.ID, e.Seq, timeText(e.Time), timeText(t.until))
	}
	return since.Add(-time.Millisecond)
}

// judgeStatus judges R1: an event changes the status.
func (s *schedules) judgeStatus(t *Trigger, e *Event, status string) {
	if t.Status != status {
		s.findings.fail("R1", e.place(), "%s of trigger %s at %d, while it was %s", e.Type, t.ID, e.Seq, t.Status)
	}
}

// changePlan applies the schedule in an event. It first judges the occurrences of the old one.
func (s *schedules) changePlan(t *Trigger, e *Event) {
	d := &e.Data
	if d.CronSchedule != nil || d.TimeZone != nil || d.StartsAt != nil || d.EndsAt != nil || d.Calendar != nil || d.OnClosed != nil {
		if t.skippedFor == changed {
			t.skippedFor = ""
		}
		s.judgeOccurrences(t, e.Time, e.Seq)
		p := t.plan
		t.decided = later(e.Time, t.decided) // it never goes back, even if the clock does
		p.after = t.decided
		p.change(d)
		s.changeCalendar(&p, e)
		anew := e.verb == "created" || d.CronSchedule != nil
		if anew && !p.anchor.Equal(e.Time) && !p.anchor.Equal(p.starts) {
			s.findings.fail("C4", e.place(), "trigger %s at %d counts from %s, neither its start nor the event's time", t.ID, e.Seq, timeText(p.anchor))
		}
		t.plan, t.other = p, nil
	}
	if d.CronSchedule != nil || d.TimeZone != nil || d.DecidedUpTo != nil {
		t.ranAhead = time.Time{}
	}
	if d.DecidedUpTo != nil {
		t.plan.servedUntil = time.Time{}
	}
	t.ranAhead = later(t.ranAhead, t.plan.servedUntil)

	if target := d.target(); target != "" {
		if d.Function != nil && d.Automation != nil && d.Function.ID != "" && d.Automation.ID != "" {
			s.findings.fail("C6", e.place(), "trigger %s at %d has a function and an automation", t.ID, e.Seq)
		}
		t.target = target
	}
	if d.Overlap != nil {
		t.Overlap = *d.Overlap
	}
	if d.CatchUp != nil {
		t.CatchUp = *d.CatchUp
	}
	if d.CatchUpWindow != nil {
		t.Window = durationOf(d.CatchUpWindow)
	}
	if d.Jitter != nil {
		t.Jitter = durationOf(d.Jitter)
	}
	t.content.change(e)
}
