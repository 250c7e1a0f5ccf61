package ical

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// Day is a day of an event in an iCalendar file.
type Day struct {
	Date     string  `json:"date"`
	Weekday  string  `json:"weekday"`
	Outcome  Outcome `json:"outcome"`
	Category string  `json:"category"`
	Name     string  `json:"name"`
}

// MayHaveObservances reports whether an unfiltered file has events of several categories, or closes unusually many weekdays.
func (c *ClosedDays) MayHaveObservances() bool {
	const usualWeekdaysMax = 20 // in a year

	if c.count(icsFiltered) > 0 {
		return false
	}

	weekdays := map[int]int{}
	for date := range c.days {
		day, _ := time.Parse(time.DateOnly, date) // it was formatted so
		if day.Weekday() != time.Saturday && day.Weekday() != time.Sunday {
			weekdays[day.Year()]++
		}
		if weekdays[day.Year()] > usualWeekdaysMax {
			return true
		}
	}

	categories := map[string]bool{}
	for _, e := range c.entries {
		if e.outcome == icsClosed {
			categories[e.label.category] = true
		}
	}
	return len(categories) > 1
}

// Notes say what the file contributes to a calendar, and what may be wrong with it.
func (c *ClosedDays) Notes() (notes []string) {
	if filtered := c.count(icsFiltered); filtered > 0 {
		notes = append(notes, fmt.Sprintf("the filter left out %s", counted(filtered, "event")))
	}

	dates := c.Dates()
	if len(dates) == 0 {
		return notes
	}

	notes = append(notes, fmt.Sprintf("took %s from %s to %s, and left out %s", counted(len(dates), "date"), dates[0], dates[len(dates)-1], counted(c.count(icsTimed), "timed event")))
	notes = append(notes, c.doubts...)
	if c.outside {
		notes = append(notes, fmt.Sprintf("left out the days before %d and after %d", c.first.Year(), c.last.Year()))
	}

	// Belfry warns when the last date is near. Repetitions hide that the listed days, such as Easter, end earlier.
	if last := c.lastSingle.Format(time.DateOnly); !c.lastSingle.IsZero() && last[:4] < dates[len(dates)-1][:4] {
		notes = append(notes, fmt.Sprintf("after %s the file has only events that repeat: days that move, such as Easter, may be missing", last))
	}

	return notes
}

// ListDays lists the days of a year in order; for 0, those of all years.
func ListDays(files []*ClosedDays, year int) (days []Day) {
	for _, file := range files {
		for _, e := range file.entries {
			for _, day := range e.days {
				if year == 0 || day.Year() == year {
					days = append(days, Day{day.Format(time.DateOnly), day.Format("Mon"), e.outcome, e.label.category, e.label.name})
				}
			}
		}
	}

	slices.SortStableFunc(days, func(a, b Day) int { return cmp.Compare(a.Date, b.Date) })
	return days
}

func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return strconv.Itoa(n) + " " + noun + "s"
}

// Event has the days that all events of one name close.
type Event struct {
	Name, Category string
	Dates          []string
}

// Events returns the events that close days, by their category and then by their first day.
func (c *ClosedDays) Events() (events []Event) {
	places := map[icsLabel]int{}

	for _, day := range ListDays([]*ClosedDays{c}, 0) {
		if day.Outcome != icsClosed {
			continue
		}

		label := icsLabel{day.Name, day.Category}
		if _, isKnown := places[label]; !isKnown {
			places[label] = len(events)
			events = append(events, Event{Name: day.Name, Category: day.Category})
		}

		if e := &events[places[label]]; e.Dates == nil || e.Dates[len(e.Dates)-1] != day.Date {
			e.Dates = append(e.Dates, day.Date)
		}
	}

	slices.SortStableFunc(events, func(a, b Event) int { return cmp.Compare(a.Category, b.Category) })
	return events
}
