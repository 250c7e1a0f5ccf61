package check

import (
	"slices"
	"strings"
	"time"
)

// BackfillStep is the part of a fired event that moves a backfill on.
type BackfillStep struct {
	Next time.Time `json:"next"`
}

// backfill is the last backfill of a trigger.
type backfill struct {
	underWay bool
	next, to time.Time // next is zero after the last occurrence
	run      *Run      // the newest one
	// missing are the listed times that it has yet to decide. It is nil if the backfill follows the schedule.
	missing []missingTime
	// onlyNeeded is set if it follows the schedule, and skips finished work.
	onlyNeeded *onlyNeeded
}

func (b *backfill) isOpen() bool {
	if b.run == nil || b.run.workEnded() {
		return false
	}

	decides := func(l *Job) bool { return l.ended() && !l.handsOn }
	return !b.run.ended() || b.run.handsOn && !slices.ContainsFunc(b.run.successors, decides)
}

// backfillPlan is the trigger's plan for a past time: an interval without a start also counts backwards from its anchor.
func (s *schedules) backfillPlan(t *Trigger, from time.Time) plan {
	p := t.plan
	if !strings.HasPrefix(strings.ToLower(p.expression), "@every") || !p.starts.IsZero() || from.After(p.anchor) {
		return p
	}
	every := s.calendar.next(plan{expression: p.expression, anchor: p.anchor}, p.anchor).Sub(p.anchor)
	p.anchor = p.anchor.Add(-(p.anchor.Sub(from)/every + 1) * every)
	return p
}

// backfillNext returns the first occurrence of the backfill from a moment on. After the last one it returns zero.
func (s *schedules) backfillNext(t *Trigger, from time.Time) time.Time {
	if from.IsZero() {
		return from
	}
	if next := s.calendar.next(s.backfillPlan(t, from), from.Add(-time.Nanosecond)); !next.After(t.backfill.to) {
		return next
	}
	return time.Time{}
}

// backfillStarted judges C8: a backfill is the only one, and counts past occurrences.
func (s *schedules) backfillStarted(t *Trigger, e *Event) {
	o := e.Data.outcome(e.Seq)
	missing := e.Data.Missing
	switch {
	case t.backfill.underWay || t.backfill.isOpen():
		s.findings.fail("C8", e.place(), "trigger %s starts a backfill at %d, beside another", t.ID, e.Seq)
	case o.to.After(e.Time):
		s.findings.fail("C3", e.place(), "trigger %s starts a backfill at %d up to %s, which has not come", t.ID, e.Seq, timeText(o.to))
	case missing != nil && !missing.matches(o), missing == nil && !s.calendar.isCount(s.backfillPlan(t, o.from), o):
		s.findings.fail("C8", e.place(), "trigger %s starts a backfill at %d, and miscounts its occurrences as %d", t.ID, e.Seq, o.count)
	}
	t.backfill = backfill{underWay: true, next: o.from, to: o.to, onlyNeeded: e.Data.OnlyNeeded}
	if missing != nil {
		t.backfill.missing = missing.Times
	}
}

// backfillFired judges that a backfill runs each occurrence in order (C8), one at a time and after live ones (C9), and not
// during a pause (C5).
func (s *schedules) backfillFired(t *Trigger, e *Event, r *Run) {
	b, next := &t.backfill, e.Data.Backfill.Next
	exact := !s.calendar.mayDiffer(&t.plan)
	switch live := s.next(t); {
	case t.Status != active:
		s.findings.fail("C5", e.place(), "trigger %s fires for a backfill at %d, while it is %s", t.ID, e.Seq, t.Status)
	case b.isOpen():
		s.findings.fail("C9", e.place(), "trigger %s fires for a backfill at %d, while %s has not ended", t.ID, e.Seq, b.run.ID)
	case exact && !live.IsZero() && !live.After(e.Time):
		s.findings.fail("C9", e.place(), "trigger %s fires for a backfill at %d, while %s waits", t.ID, e.Seq, timeText(live))
	case b.missing != nil:
		s.missingStep(t, e)
	case !b.underWay || exact && !r.ScheduledFor.Equal(s.backfillNext(t, b.next)):
		s.findings.fail("C8", e.place(), "trigger %s fires %s at %d, which is not the next occurrence of a backfill", t.ID, timeText(r.ScheduledFor), e.Seq)
	case exact && !next.Equal(s.backfillNext(t, r.ScheduledFor.Add(time.Millisecond))):
		s.findings.fail("C8", e.place(), "trigger %s at %d names %s as the next occurrence of its backfill", t.ID, e.Seq, timeText(next))
	case b.onlyNeeded != nil && !s.isCut: // after a cut, the leader may not know a run from before the trigger's creation
		s.judgeNeed(t, e, b.onlyNeeded.timeOf(r.ScheduledFor, r.first))
	}
	b.next, b.run = next, r
}

// backfillSkipped judges C8: only a backfill that spares finished work skips a time, and it skips them in order.
func (s *schedules) backfillSkipped(t *Trigger, e *Event) {
	b := &t.backfill
	if b.onlyNeeded == nil {
		s.missingStep(t, e)
		return
	}

	at := e.Data.ScheduledFor
	isNext := at.Equal(s.backfillNext(t, b.next)) && e.Data.Next.Equal(s.backfillNext(t, at.Add(time.Millisecond)))
	if !b.underWay || !isNext && !s.calendar.mayDiffer(&t.plan) {
		s.findings.fail("C8", e.place(), "trigger %s skips %s at %d, which is not the next occurrence of a backfill", t.ID, timeText(at), e.Seq)
	}

	s.judgeNeed(t, e, missingTime{ScheduledFor: at})
	b.next = e.Data.Next
}

// backfillEnded judges C8: a backfill ends early only with a reason.
func (s *schedules) backfillEnded(t *Trigger, e *Event) {
	b := &t.backfill
	if !b.underWay || e.Data.Reason == "" && s.backfillHasMore(t) {
		s.findings.fail("C8", e.place(), "trigger %s ends a backfill at %d that is not under way, or has occurrences left", t.ID, e.Seq)
	}
	b.underWay = false
}

func (s *schedules) backfillHasMore(t *Trigger) bool {
	if t.backfill.missing != nil {
		return len(t.backfill.missing) > 0
	}
	return !s.calendar.mayDiffer(&t.plan) && !s.backfillNext(t, t.backfill.next).IsZero()
}
