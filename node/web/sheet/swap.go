package sheet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// columnDates tells whether a spreadsheet has swapped days and months. If it expects the month first, it stores a typed
// 04/03/2099 as 3 April and leaves 25/03/2099 as text. Both look right on the screen.
type columnDates struct {
	text string // the first date that is text, with its line
	// hasOtherCause says that a cell contradicts such a swap: a text that the spreadsheet would have read or could never
	// read, or a stored date whose day is no month.
	hasOtherCause bool

	swapped      int
	firstSwapped string
}

// observe takes a cell with what readYearLast has found in it.
func (d *columnDates) observe(c cell, numbers yearLast, line int) {
	if c.order != "" {
		d.hasOtherCause = d.hasOtherCause || swapped(c.text) == ""
		return
	}
	if numbers.year == "" {
		return
	}

	if d.text == "" {
		d.text = fmt.Sprintf("%.60q in line %d", c.text, line)
	}

	first, _ := strconv.Atoi(numbers.first)   // digits
	second, _ := strconv.Atoi(numbers.second) // digits
	fitsBothOrders := max(first, second) <= int(time.December)
	d.hasOtherCause = d.hasOtherCause || fitsBothOrders || c.text[len(numbers.first)] == '.'
}

// swapped exchanges the day and the month of a plain date. It returns "" if the day is no month.
func swapped(text string) string {
	end := min(len(text), len(time.DateOnly))

	date, err := time.Parse(time.DateOnly, text[:end])
	if err != nil || date.Day() > int(time.December) {
		return ""
	}
	return fmt.Sprintf("%04d-%02d-%02d%s", date.Year(), date.Day(), date.Month(), text[end:])
}

// timeOf returns the text in which to look for a date and its time of day.
func (f *columnForms) timeOf(field string, c cell) (string, error) {
	text, err := f.withoutEnd(field, c)
	if err != nil || c.order == "" {
		return text, err
	}

	times := f.timesOf(field)
	dates := &times.dates
	if dates.text == "" {
		return text, nil
	}

	other := swapped(text)
	orderOfTexts := cmp.Or(f.order, times.order.only())

	switch {
	case other == "", other == text, orderOfTexts == c.order, c.order == localOrder && dates.hasOtherCause:
		return text, nil
	case c.order == localOrder:
		return "", fmt.Errorf("may have day and month swapped, since %s is text to the spreadsheet: "+
			"give the column a format such as dd/mm/yyyy that shows its dates as they are meant", dates.text)
	case f.order == "":
		return "", api.Errorf(api.InvalidTime, "date_order", "is stored as %s, but %s is text that may have the other order: choose the order of day and month",
			inWords(text), dates.text)
	}

	dates.swapped++
	dates.firstSwapped = cmp.Or(dates.firstSwapped, fmt.Sprintf("%.60q is read as %s, not as %s", c.shown(), inWords(other), inWords(text)))
	return other, nil
}

func inWords(text string) string {
	day, _ := time.Parse(time.DateOnly, text[:len(time.DateOnly)]) // swapped has read it
	return day.Format("2 January")
}

func (f *columnForms) notesOfSwaps() (notes []string) {
	for _, field := range slices.Sorted(maps.Keys(f.times)) {
		if dates := f.times[field].dates; dates.swapped > 0 {
			column := strings.TrimPrefix(strings.Replace(field, dueField, "the due time", 1), dataColumn)
			notes = append(notes, fmt.Sprintf("the chosen order swaps day and month in %d of the stored dates for %s: %s", dates.swapped, column, dates.firstSwapped))
		}
	}
	return notes
}
