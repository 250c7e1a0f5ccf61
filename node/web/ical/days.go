package ical

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// The whole years around this one whose days are read. Repetitions have no end, and a backfill needs past days.
const (
	icsYearsBack  = 5
	icsYearsAhead = 10
)

// daysMax bounds the memory for the days of all events. A century of daily events has 36,525.
const daysMax = 2_000_000

// EventError says that an event cannot be read. A [Filter] can leave the event out.
type EventError struct{ error }

// ClosedDays are the days of the all-day events of an iCalendar file. A day is a time at midnight UTC.
type ClosedDays struct {
	first, last time.Time // the span that is read
	days        map[string]bool
	entries     []icsEntry
	size        int       // the days of all entries
	doubts      []string  // notes about rules that may mean something else
	outside     bool      // events have days outside of the span
	lastSingle  time.Time // the last day of an event that does not repeat, also before the span
}

// icsEntry is an event with its days within the span. Of a timed event, it has only the first.
type icsEntry struct {
	label   icsLabel
	outcome Outcome
	days    []time.Time
}

// Outcome says that an event closes its days, or why it leaves them open.
type Outcome string

const (
	icsClosed   Outcome = "closed"
	icsFiltered Outcome = "filtered"
	icsTimed    Outcome = "timed"
)

func (c *ClosedDays) count(outcome Outcome) (n int) {
	for _, e := range c.entries {
		if e.outcome == outcome {
			n++
		}
	}
	return n
}

// Dates returns the closed days in order, such as 2026-12-25.
func (c *ClosedDays) Dates() []string { return slices.Sorted(maps.Keys(c.days)) }

// Read returns at least one day, unless the filter has left out events. year is the present one. Closing stop ends it early.
func Read(stop <-chan struct{}, file []byte, year int, filter Filter) (*ClosedDays, error) {
	events, err := parseICS(file)
	if err != nil {
		return nil, err
	}
	c := &ClosedDays{
		first: time.Date(year-icsYearsBack, 1, 1, 0, 0, 0, 0, time.UTC), last: time.Date(year+icsYearsAhead, 12, 31, 0, 0, 0, 0, time.UTC),
		days: map[string]bool{},
	}
	replaced := map[string][]string{} // by UID: the days of a series for which other events stand
	for _, e := range events {
		replaced[e.value("UID")] = append(replaced[e.value("UID")], e.values("RECURRENCE-ID")...)
	}
	for _, e := range events {
		select {
		case <-stop:
			return nil, errors.New("reading it was interrupted: try again")
		default:
		}

		switch {
		case c.size > daysMax:
			return nil, errors.New("its events have too many days: export only the calendar of the closed days")
		case e.value("STATUS") == "CANCELLED", e.value("X-APPLE-SPECIAL-DAY") == "ALTERNATE-WORKDAY": // Apple lists these among China's holidays
		case !e.allDay():
			c.addTimed(e)
		case !filter.takes(e.label()):
			days, _ := c.daysOf(e, replaced[e.value("UID")]) // the filter is also the way around a damaged event
			c.entries = append(c.entries, icsEntry{e.label(), icsFiltered, days})
		default:
			if err := c.add(e, replaced[e.value("UID")]); err != nil {
				return nil, EventError{fmt.Errorf("the event %.60q: %w: correct it", e.value("SUMMARY"), err)}
			}
		}
	}
	switch {
	case len(c.days) > 0 || c.count(icsFiltered) > 0:
		return c, nil
	case c.outside:
		return nil, fmt.Errorf("it has no all-day events from %d to %d: export a newer calendar", c.first.Year(), c.last.Year())
	}
	return nil, fmt.Errorf("it has no all-day events (and %s): export a calendar that has the closed days as all-day events", counted(c.count(icsTimed), "timed event"))
}

// add closes the days of an all-day event.
func (c *ClosedDays) add(e *icsEvent, replaced []string) error {
	days, err := c.daysOf(e, replaced)
	if err != nil {
		return err
	}

	for _, day := range days {
		c.days[day.Format(time.DateOnly)] = true
	}
	c.entries = append(c.entries, icsEntry{e.label(), icsClosed, days})
	if e.doubt != "" && len(days) > 0 {
		c.doubts = append(c.doubts, fmt.Sprintf("the event %.60q %s", e.value("SUMMARY"), e.doubt))
	}
	return nil
}

func (c *ClosedDays) addTimed(e *icsEvent) {
	entry := icsEntry{label: e.label(), outcome: icsTimed}
	if start, err := parseICSTime(e.value("DTSTART")); err == nil {
		entry.days = []time.Time{e.localClock(start).Truncate(icsDayLength)}
	}
	c.entries = append(c.entries, entry)
}

// daysOf returns the days of an all-day event within the span, and notes how far the file reaches.
func (c *ClosedDays) daysOf(e *icsEvent, replaced []string) (days []time.Time, _ error) {
	start, length, err := e.span()
	if err != nil {
		return nil, err
	}
	starts, err := e.starts(start, c.last)
	if err != nil {
		return nil, err
	}
	if e.value("RECURRENCE-ID") != "" {
		starts, replaced = []time.Time{start}, nil // some programs repeat the rule of the series in it
	}
	excluded, err := e.days(slices.Concat(e.values("EXDATE"), replaced))
	if err != nil {
		return nil, err
	}
	var next time.Time // the days before it are added, so long events that overlap cost no time
	for _, start := range starts {
		if slices.Contains(excluded, start) {
			continue
		}
		end := start.AddDate(0, 0, length-1)
		c.outside = c.outside || start.Before(c.first) || end.After(c.last)
		for next = latest(next, start, c.first); !next.After(end) && !next.After(c.last); next = next.AddDate(0, 0, 1) {
			days = append(days, next)
		}
		if e.value("RRULE") == "" && !start.After(c.last) {
			c.lastSingle = latest(c.lastSingle, end)
		}
	}

	c.size += len(days)
	return days, nil
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
