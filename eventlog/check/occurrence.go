package check

import (
	"maps"
	"slices"
	"time"
)

// judgeOccurrences judges that each occurrence up to a moment has exactly one outcome (C2),
// and that there are no others (C4, C8). seq is the commit that shows it.
func (s *schedules) judgeOccurrences(t *Trigger, until time.Time, seq uint64) {
	if t.Status != active || t.plan.expression == "" {
		return
	}
	until = later(until, t.decided)
	if t.other != nil {
		s.judgeSilence(t, until, seq)
		return
	}
	expected := s.calendar.occurrences(t.plan, t.plan.after, until)
	slices.SortStableFunc(t.found, func(a, b outcome) int { return a.from.Compare(b.from) })
	missing := 0
	lacks := func(at time.Time, seq uint64) {
		if missing++; missing <= missingMax {
			s.findings.fail("C2", t.place(seq), "trigger %s has no outcome of %s", t.ID, timeText(at))
		}
	}
	place := 0
	for _, o := range t.found {
		for ; place < len(expected) && expected[place].Before(o.from); place++ {
			lacks(expected[place], o.seq)
		}
		if place == 0 || place > 0 && expected[place-1].Before(o.from) {
			place = s.judgeOutcome(t, o, expected, place)
			continue
		}
		s.findings.fail("C2", t.place(o.seq), "trigger %s has a second outcome of %s at %d", t.ID, timeText(o.from), o.seq)
		for place < len(expected) && !expected[place].After(o.to) {
			place++
		}
	}
	for ; place < len(expected); place++ {
		lacks(expected[place], seq)
	}
	t.found, t.plan.after = nil, later(t.plan.after, until)
}

// missingMax bounds the violations of one gap.
const missingMax = 10

// judgeOutcome judges one outcome, and returns the index of the next expected occurrence.
func (s *schedules) judgeOutcome(t *Trigger, o outcome, expected []time.Time, place int) int {
	begin, at := place, t.place(o.seq)
	for place < len(expected) && !expected[place].After(o.to) {
		place++
	}
	if !o.from.After(t.plan.after) {
		s.findings.fail("C2", at, "trigger %s decides %s at %d, which is behind it: it follows %s", t.ID, timeText(o.from), o.seq, timeText(t.plan.after))
		return place
	}
	if begin == place || !expected[begin].Equal(o.from) {
		s.findings.fail("C4", at, "trigger %s decides %s at %d, which is no occurrence of %s", t.ID, timeText(o.from), o.seq, &t.plan)
	} else if !expected[place-1].Equal(o.to) {
		s.findings.fail("C4", at, "trigger %s decides %s at %d, which is no occurrence of %s", t.ID, timeText(o.to), o.seq, &t.plan)
	} else if place-begin != o.count {
		s.findings.fail("C8", at, "trigger %s at %d decides %d occurrences from %s to %s, there are %d", t.ID, o.seq, o.count, timeText(o.from), timeText(o.to), place-begin)
	}
	return place
}

// AllDecided judges C2: each occurrence of an active trigger up to a moment has an outcome, unless it waits for a run
// or a drain. A zero until is the time of the last event.
func (v *Verdict) AllDecided(until time.Time) {
	if until.IsZero() {
		until = v.Last
	}
	for _, id := range slices.Sorted(maps.Keys(v.Triggers)) {
		t, end := v.Triggers[id], v.stream.end()
		if t.Status == paused && !t.until.IsZero() && t.until.Before(until) {
			v.fail("C2", t.place(end), "trigger %s is still paused after %s", t.ID, timeText(t.until))
		}
		if t.waits() || t.freed.After(until) || len(v.drains.since) > 0 {
			v.schedules.judgeOccurrences(t, t.decided, end)
		} else {
			v.schedules.judgeOccurrences(t, until, end)
		}
	}
}

// next returns the first occurrence that is not decided; zero if there is none.
func (s *schedules) next(t *Trigger) time.Time {
	return s.calendar.next(t.plan, later(t.plan.after, t.decided))
}

// judgeNext judges C4: an event names the first occurrence that is not decided as the next run.
func (s *schedules) judgeNext(t *Trigger, seq uint64) {
	after := later(t.plan.after, t.decided)
	want := s.calendar.next(t.plan, after)
	t.other = nil
	if s.calendar.isOfOtherDatabase(t, after, want, *t.next) {
		s.judgeOccurrences(t, after, seq)
		t.other = t.next
	} else if !want.Equal(*t.next) {
		s.findings.fail("C4", t.place(seq), "trigger %s at %d names %s as its next run, after %s it is %s", t.ID, seq, timeText(*t.next), timeText(after), timeText(want))
	}
}

// leavesOut returns whether an outcome is one of another database, and judges those before it.
func (s *schedules) leavesOut(t *Trigger, o outcome) bool {
	if !s.calendar.mayDiffer(&t.plan) {
		return false
	}
	after := later(t.plan.after, t.decided)
	left := s.calendar.isOfOtherDatabase(t, after, s.calendar.next(t.plan, after), o.from)
	if !left && o.count > 1 { // it may begin by this database, and end by another
		all := s.calendar.occurrences(t.plan, o.from.Add(-time.Nanosecond), o.to)
		left = len(all) == 0 || len(all) != o.count || !all[len(all)-1].Equal(o.to)
	}
	if left = left && s.calendar.isCount(t.plan, o); left {
		if t.other == nil {
			s.judgeOccurrences(t, after, o.seq)
		}
		t.plan.after, t.leftOut = o.to, t.leftOut+o.count
	}
	t.other = nil
	return left
}

// judgeSilence judges C2 while the next run is one of another database: it has an outcome.
func (s *schedules) judgeSilence(t *Trigger, until time.Time, seq uint64) {
	_, most := s.calendar.shifts(&t.plan, until)
	if !t.other.IsZero() && t.other.Add(most).Before(until) {
		s.findings.fail("C2", t.place(seq), "trigger %s has no outcome of %s", t.ID, timeText(*t.other))
	}
	t.plan.after = later(t.plan.after, until)
}

// LeftOut counts the occurrences, and their triggers, that follow another database of time zones.
// They were not judged.
func (v *Verdict) LeftOut() (occurrences, triggers int) {
	for _, t := range v.Triggers {
		count := t.leftOut
		if t.other != nil {
			count++
		}
		if occurrences += count; count > 0 {
			triggers++
		}
	}
	return occurrences, triggers
}
