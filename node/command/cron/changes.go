package cron

import (
	"fmt"
	"time"
)

// Changes says which occurrences between two moments fall into a gap of the zone's clocks or come twice, and
// when they run. An example is "on 28 March 2027, 02:30 does not exist in Europe/Berlin: it runs at 03:00". ZoneNote
// comes first.
func (s *Schedule) Changes(after, until time.Time) (list []string) {
	if s.zone == nil || s.eachHour() {
		return nil
	}
	if note := ZoneNote(s.zone.String()); note != "" {
		list = append(list, note)
	}
	var before stretch
	for part := range s.stretches(after.UTC(), until.UTC()) {
		if part.gap {
			if first, last, n := s.between(part.from, part.to.Add(-1)); n > 0 {
				end := clock(part.to.Clock())
				if part.to.Day() != first.Day() {
					end += " on " + part.to.Format("2 January")
				}
				list = append(list, s.change(first, last, n, "does not exist", "it runs at "+end, "do not exist", "they run once, at "+end))
			}
		} else if twice := before.offset - part.offset; !before.to.IsZero() && twice > 0 {
			if first, last, n := s.between(part.from.Add(-twice), part.from); n > 0 {
				list = append(list, s.change(first, last, n, "comes twice", "it runs the first time", "come twice", "they run the first time"))
			}
		}
		before = part
	}
	return list
}

// IntervalNotes says what may surprise about @every. If the anchor is a start that somebody chose, the first run is
// an interval later. And an interval counts real time, so its time of day moves when the clocks of the zone change.
func (s *Schedule) IntervalNotes(zone *time.Location, anchor, now time.Time, chosen bool) (list []string) {
	if s.spec != nil {
		return nil
	}
	local := func(at time.Time) string {
		return at.In(zone).Format("2 January 2006") + " at " + clock(at.In(zone).Clock())
	}
	next := s.Next(anchor, now)
	before := next.Add(-s.every)
	if chosen && before.Equal(anchor) {
		list = append(list, fmt.Sprintf("the first run is one interval after the start: on %s in %s", local(next), zone))
	}
	if s.every <= time.Hour || s.every%day != 0 && day%s.every != 0 { // it has no fixed times of day that could move
		return list
	}
	offset, end := period(zone, before)
	for until := next.AddDate(1, 0, 0); !end.IsZero() && end.Before(until); {
		moved := s.Next(anchor, end.Add(-1))
		var then time.Duration
		if then, end = period(zone, moved); then != offset {
			return append(list, fmt.Sprintf("@every counts real time, so it moves when the clocks change: it runs on %s, not at %s",
				local(moved), clock(moved.Add(offset).Clock())))
		}
	}
	return list
}

// change describes n occurrences on a day when clocks change.
func (s *Schedule) change(first, last time.Time, n int, one, it, many, they string) string {
	times := clock(first.Clock())
	switch n {
	case 1:
		many, they = one, it
	case 2:
		times += " and " + clock(last.Clock())
	default:
		times += " to " + clock(last.Clock())
	}
	return fmt.Sprintf("on %s, %s %s in %s: %s", first.Format("2 January 2006"), times, many, s.zone, they)
}
