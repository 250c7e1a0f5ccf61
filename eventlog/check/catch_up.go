package check

import "time"

// lateMax is how late an occurrence may fire with catch_up "none": the smallest
// catch_up_window.
const lateMax = time.Minute

// judgeFired judges the time of a fired occurrence (C3), and whether it may catch up (C8).
func (s *schedules) judgeFired(t *Trigger, e *Event, r *Run) {
	if r.Due.Before(r.ScheduledFor) || r.Due.Sub(r.ScheduledFor) > t.Jitter {
		s.findings.fail("C3", e.place(), "run %s of %s waits from %s, its trigger's jitter is %v", r.ID, timeText(r.ScheduledFor), timeText(r.Due), t.Jitter)
	}
	late := e.Time.Sub(r.ScheduledFor)
	switch {
	case late > t.Window:
		s.findings.fail("C8", e.place(), "trigger %s at %d fires %s, %v late, its window is %v", t.ID, e.Seq, timeText(r.ScheduledFor), late, t.Window)
	case t.CatchUp == "none" && (min(late, e.Time.Sub(t.freed)) > lateMax || e.Data.Missed != nil):
		s.findings.fail("C8", e.place(), "trigger %s at %d fires %s, %v late, and catches up with none", t.ID, e.Seq, timeText(r.ScheduledFor), late)
	case t.CatchUp == catchUpAll && e.Data.Missed != nil:
		s.findings.fail("C8", e.place(), "trigger %s at %d fires one run for missed occurrences, and catches up with all", t.ID, e.Seq)
	case t.CatchUp == "latest" && t.fired.Equal(e.Time):
		s.findings.fail("C8", e.place(), "trigger %s at %d fires %s beside another occurrence, and catches up with the latest alone", t.ID, e.Seq, timeText(r.ScheduledFor))
	}
	if t.CatchUp != catchUpAll {
		t.fired = e.Time
	}
	if e.Data.Missed == nil {
		return
	}
	o := e.Data.Missed.outcome(e.Seq)
	if !o.to.Equal(r.ScheduledFor) {
		s.findings.fail("C8", e.place(), "run %s of %s catches up to %s", r.ID, timeText(r.ScheduledFor), timeText(o.to))
	}
	o.plan = t.plan
	t.caughtUp = append(t.caughtUp, o)
}

// judgeCatchUp judges C8: a run that catches up names the right number of occurrences, and all
// others of them are skipped.
func (s *schedules) judgeCatchUp(t *Trigger, c outcome) {
	if !s.calendar.isCount(c.plan, c) {
		there := len(s.calendar.occurrences(c.plan, c.from.Add(-time.Nanosecond), c.to))
		s.findings.fail("C8", t.place(c.seq), "trigger %s at %d catches up with %d from %s to %s, there are %d", t.ID, c.seq, c.count, timeText(c.from), timeText(c.to), there)
	}
	beside := c.count == 1
	for _, o := range t.missed {
		beside = beside || o.from.Equal(c.from) && o.count == c.count-1
	}
	if !beside {
		s.findings.fail("C8", t.place(c.seq), "trigger %s at %d catches up with %d, and not all but one of them are skipped beside it", t.ID, c.seq, c.count)
	}
}

// judgeCommit judges what only a complete commit shows, for each trigger in it.
func (s *schedules) judgeCommit(seq uint64) {
	for _, t := range s.touched {
		s.judgeChanges(t, seq)
	}
	s.touched = s.touched[:0]
}

// judgeChanges judges what a commit did to one trigger.
func (s *schedules) judgeChanges(t *Trigger, seq uint64) {
	if t.skippedFor != "" {
		s.findings.fail("C2", t.place(seq), "trigger %s skips at %d as %s, and was not in that commit", t.ID, seq, t.skippedFor)
	}
	if t.stopped != "" {
		s.judgeWaiting(t, seq)
	}
	if t.rewound {
		s.findings.fail("C2", t.place(seq), "trigger %s counts occurrences again at %d, and is not resumed in that commit", t.ID, seq)
	}
	s.judgeMissed(t, seq)
	if t.next != nil {
		s.judgeNext(t, seq)
	}
	t.next, t.stopped, t.skippedFor, t.rewound = nil, "", "", false
}

// judgeMissed judges the occurrences that were missed, by the schedule at that time.
func (s *schedules) judgeMissed(t *Trigger, seq uint64) {
	for _, c := range t.caughtUp {
		s.judgeCatchUp(t, c)
	}
	for _, o := range t.missed {
		caught := o.catchUp == "none"
		for _, c := range t.caughtUp {
			caught = caught || c.from.Equal(o.from)
		}
		if !caught {
			s.findings.fail("C8", t.place(seq), "trigger %s at %d skips %d as missed, and nothing catches up for them", t.ID, seq, o.count)
		}
	}
	t.caughtUp, t.missed = nil, nil
}
