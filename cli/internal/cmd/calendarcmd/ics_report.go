package calendarcmd

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/render"
)

// icsDay is a day of an event in an iCalendar file.
type icsDay struct {
	Date     string     `json:"date"`
	Weekday  string     `json:"weekday"`
	Outcome  icsOutcome `json:"outcome"`
	Category string     `json:"category"`
	Name     string     `json:"name"`
}

// mayHaveObservances reports whether an unfiltered file has events of several categories, or closes unusually many weekdays.
func mayHaveObservances(file *closedDays) bool {
	const usualWeekdaysMax = 20 // in a year

	if file.count(icsFiltered) > 0 {
		return false
	}

	weekdays := map[int]int{}
	for date := range file.days {
		day, _ := time.Parse(time.DateOnly, date) // it was formatted so
		if day.Weekday() != time.Saturday && day.Weekday() != time.Sunday {
			weekdays[day.Year()]++
		}
		if weekdays[day.Year()] > usualWeekdaysMax {
			return true
		}
	}

	categories := map[string]bool{}
	for _, e := range file.entries {
		if e.outcome == icsClosed {
			categories[e.label.category] = true
		}
	}
	return len(categories) > 1
}

// Notes say what the file contributes to a calendar, and what may be wrong with it.
func (c *closedDays) Notes() (notes []string) {
	if filtered := c.count(icsFiltered); filtered > 0 {
		notes = append(notes, fmt.Sprintf("the filter left out %s", render.Count(filtered, "event")))
	}

	dates := c.Dates()
	if len(dates) == 0 {
		return notes
	}

	notes = append(notes, fmt.Sprintf("took %s from %s to %s, and left out %s", render.Count(len(dates), "date"), dates[0], dates[len(dates)-1], render.Count(c.count(icsTimed), "timed event")))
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

// listICSDays lists the days of a year in order; for 0, those of all years.
func listICSDays(files []*closedDays, year int) (days []icsDay) {
	for _, file := range files {
		for _, e := range file.entries {
			for _, day := range e.days {
				if year == 0 || day.Year() == year {
					days = append(days, icsDay{day.Format(time.DateOnly), day.Format("Mon"), e.outcome, e.label.category, e.label.name})
				}
			}
		}
	}

	slices.SortStableFunc(days, func(a, b icsDay) int { return cmp.Compare(a.Date, b.Date) })
	return days
}
