package check

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// closedDays is one revision of a calendar record.
type closedDays struct {
	id              string
	weekdays, dates []string
	days            map[string][]time.Time // the results of openDay
}

// has says that a date, written as its midnight in UTC, is closed.
func (c *closedDays) has(date time.Time) bool {
	_, listed := slices.BinarySearch(c.dates, date.Format(time.DateOnly))
	return listed || slices.Contains(c.weekdays, strings.ToLower(date.Format("Mon")))
}

// calendarEvent applies an event of a calendar record. A trigger's occurrences follow the new days from the event's time on,
// or from the first one that waits.
func (s *schedules) calendarEvent(e *Event) {
	d, days := &e.Data, &closedDays{id: e.Subject, days: map[string][]time.Time{}}
	if old := s.closed[e.Subject]; old != nil {
		days.weekdays, days.dates = old.weekdays, old.dates
	}
	if d.Closed != nil {
		days.weekdays = *d.Closed
	}
	if d.Dates != nil {
		days.dates = slices.Sorted(slices.Values(*d.Dates))
	}
	if s.closed[e.Subject] = days; e.verb == "deleted" {
		delete(s.closed, e.Subject)
	}
	for _, id := range slices.Sorted(maps.Keys(s.triggers)) {
		switch t := s.triggers[id]; {
		case t.Status == deleted || t.plan.days == nil || t.plan.days.id != e.Subject:
		case e.verb == "deleted":
			s.findings.fail("C7", e.place(), "calendar %s is deleted at %d, and trigger %s uses it", e.Subject, e.Seq, t.ID)
		case d.Closed != nil || d.Dates != nil:
			s.leaveDays(t, e)
			t.plan.days = days
		}
	}
}

// leaveDays judges what a trigger has decided by the old days of its calendar.
func (s *schedules) leaveDays(t *Trigger, e *Event) {
	if t.Status != active || t.stale {
		return
	}
	if t.next != nil { // of an earlier event in this commit
		s.judgeNext(t, e.Seq)
		t.next = nil
	}
	until := e.Time
	if next := s.next(t); !next.IsZero() && !next.After(until) {
		until = next.Add(-time.Millisecond)
	}
	s.judgeOccurrences(t, until, e.Seq)
	t.stale = true
}

// changeCalendar applies the calendar in an event of a trigger.
func (s *schedules) changeCalendar(p *plan, e *Event) {
	d := &e.Data
	if d.Calendar != nil {
		if p.days = s.closed[d.Calendar.ID]; p.days == nil {
			s.findings.fail("C7", e.place(), "trigger %s at %d uses the calendar %s, which does not exist", e.Subject, e.Seq, d.Calendar.ID)
		}
	}
	if d.OnClosed != nil {
		p.back = *d.OnClosed == "previous"
		p.moves = p.back || *d.OnClosed == "next"
		if *d.OnClosed == "" {
			p.days = nil
		}
	}
}

// openDay is day for a plan with a calendar.
func (c *calendar) openDay(p plan, begin time.Time) []time.Time {
	days := p.days
	times := p.withoutCalendar()
	key := strings.Join([]string{p.expression, times.expression, strconv.FormatBool(p.back), p.zone, timeText(p.anchor), timeText(begin)}, "\n")
	all, known := days.days[key]
	if known {
		return all
	}

	all = c.onOpenDays(p, c.day(times, begin), func(at time.Time) time.Time { return at.In(c.zone(p.zone)) })
	days.days[key] = all
	return all
}

// withoutCalendar returns the plan from whose occurrences the calendar chooses.
func (p *plan) withoutCalendar() plan {
	times := *p
	times.days = nil
	if p.days != nil && p.moves {
		times.expression = daily(p.expression)
	}
	return times
}

// onOpenDays returns the times that a plan's calendar chooses. local converts a time to that of the zone.
func (c *calendar) onOpenDays(p plan, times []time.Time, local func(time.Time) time.Time) (all []time.Time) {
	if p.days == nil {
		return times
	}

	var last time.Time
	counts := false
	for _, at := range times {
		year, month, number := local(at).Date()
		if date := time.Date(year, month, number, 0, 0, 0, 0, time.UTC); !date.Equal(last) {
			last = date
			counts = !p.days.has(date) && (!p.moves || c.movesTo(p, date))
		}
		if counts {
			all = append(all, at)
		}
	}
	return all
}

// movesTo says that the expression names an open date, or one of the closed dates that move to it.
func (c *calendar) movesTo(p plan, date time.Time) bool {
	step := -day
	if p.back {
		step = day
	}

	for len(c.day(plan{expression: p.expression}, date)) == 0 {
		date = date.Add(step)
		if !p.days.has(date) {
			return false
		}
	}
	return true
}

// judgeAhead judges C2 of a run: the schedule starts no second one for a time that has moved back, or on a served day.
func (s *schedules) judgeAhead(t *Trigger, e *Event) {
	d := &e.Data
	named := later(d.MovedFrom, d.ScheduledFor)
	if !d.Manual && !named.After(t.ranAhead) {
		s.findings.fail("C2", e.place(), "trigger %s fires at %d for %s, which has had its run already", t.ID, e.Seq, timeText(named))
	}

	if d.MovedFrom.After(e.Time) || !d.Manual && d.MovedFrom.After(d.ScheduledFor) {
		t.ranAhead = later(t.ranAhead, d.MovedFrom)
	}
}

// daily returns the expression that has the same times on every day.
func daily(expression string) string {
	const dayFields = 3
	fields := strings.Fields(expression)
	switch {
	case len(fields) > dayFields:
		return strings.Join(fields[:len(fields)-dayFields], " ") + " * * *"
	case strings.EqualFold(strings.TrimSpace(expression), "@hourly"):
		return expression
	}
	return "@daily"
}
