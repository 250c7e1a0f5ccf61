package sheet

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

const (
	listedMonth = `(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\.?`
	listedDay   = `\d\d?(?:st|nd|rd|th|\.)?`
	listedYear  = `(?:\d{4}|\d\d)`

	// rangeDaysMax bounds a range of dates. A longer one has a typing error in a year.
	rangeDaysMax = 366
)

var (
	// listedDate finds what may be a date within a line. readDate reads it.
	listedDate = regexp.MustCompile(`(?i)\b(\d{4}[-/.](?:\d\d?|` + listedMonth + `)[-/.]\d\d?` +
		`|\d\d?[-/.] ?\d\d?[-/.] ?` + listedYear +
		`|` + listedDay + `[-/ ]` + listedMonth + `,?[-/ ]` + listedYear +
		`|` + listedMonth + `[-/ ]` + listedDay + `,?[-/ ]\d{4})` +
		`(?:[T ](?:12:00(?::00)? ?AM|0?0:00(?::00)?))?\b`)

	bracketed   = regexp.MustCompile(`^\[[^\]]*\]`)
	loneNumber  = regexp.MustCompile(`(?i)\b\d+(st|nd|rd|th)?\b`)
	loneYear    = regexp.MustCompile(`\b\d{4}\b`)
	weekdayWord = regexp.MustCompile(`(?i)\(?\b(mon|tues?|wed(nes)?|thu(rs?)?|fri|sat(ur)?|sun)(day)?\b[.,)]?`)

	// These may stand between two dates, besides weekdays. Another word may mean a range, as "bis" does.
	joinsRange = regexp.MustCompile(`(?i)^\s*(to|until|through|-|–|—|\.\.)\s*$`)
	joinsList  = regexp.MustCompile(`(?i)^[\s,;|"]*(and|&)?\s*$`)
	// namesRange matches the header of a table whose rows have a first and a last day.
	namesRange  = regexp.MustCompile(`(?i)\b(from|von|(start|begin|first day)\w*)\b.*\b(to|until|bis|(end|last day)\w*)\b`)
	betweenWord = regexp.MustCompile(`(?i)\bbetween\b`)
)

// DateList has the dates that a person has pasted from a spreadsheet, a mail or a web page.
type DateList struct {
	Dates []string `json:"dates"` // in order, and each once
	Notes []string `json:"notes"`
}

// ReadDateList reads dates and ranges of dates as the cells of one column. order is dmy, mdy, or "" for what the dates show.
// It leaves out a header, names beside the dates, and a name in square brackets that begins a line. An unclear line is an
// [api.Error] for the field dates, or for date_order if that would help.
func ReadDateList(text, order string) (DateList, error) {
	if err := checkDateOrder(order); err != nil {
		return DateList{}, err
	}

	r := dateListReader{forms: newColumnForms(Import{DateOrder: order}, nil), dates: map[string]bool{}}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")

	for n, line := range lines {
		lines[n] = strings.Join(strings.Fields(strings.TrimPrefix(line, "\ufeff")), " ")
		for _, found := range listedDate.FindAllStringSubmatch(withoutName(lines[n]), -1) {
			r.forms.timesOf(dueField).observe(cell{text: found[1]}, n+1)
		}
	}

	var list DateList
	first := slices.IndexFunc(lines, func(line string) bool { return listedDate.MatchString(withoutName(line)) })

	for n, line := range lines {
		switch {
		case line == "":
		case n < first && !loneNumber.MatchString(loneYear.ReplaceAllString(line, "")):
			r.hasRanges = r.hasRanges || namesRange.MatchString(line)
			list.Notes = append(list.Notes, fmt.Sprintf("left out the header %.60q", line))
		default:
			if err := r.addLine(withoutName(line)); err != nil {
				return DateList{}, about(fmt.Sprintf("%.60q", line), err)
			}
		}
	}

	if shown := r.forms.timesOf(dueField).order; shown.isUsed {
		list.Notes = append(list.Notes, shown.note("the dates"))
	}

	list.Dates = slices.Sorted(maps.Keys(r.dates))
	return list, nil
}

// withoutName keeps brackets around a list of dates, as in JSON.
func withoutName(line string) string {
	if rest := bracketed.ReplaceAllString(line, ""); listedDate.MatchString(rest) {
		return rest
	}
	return line
}

type dateListReader struct {
	forms *columnForms
	dates map[string]bool
	// hasRanges says that the header names a start and an end, so two dates in a line are a range.
	hasRanges bool
}

func errDates(format string, args ...any) error {
	return api.Errorf(api.Invalid, "dates", format, args...)
}

// addLine returns an error that continues a sentence about the line.
func (r dateListReader) addLine(line string) error {
	found := listedDate.FindAllStringSubmatch(line, -1)
	beside := listedDate.Split(line, -1)

	if found == nil || slices.ContainsFunc(beside, loneNumber.MatchString) { // a number may be a further day, as in 24, 25 December 2026
		return errDates("is not clear: write each date like 2026-12-25, without other numbers")
	}

	var previous time.Time
	for n, date := range found {
		day, err := r.read(date[1])
		if err != nil {
			return err
		}

		from := day
		switch between := weekdayWord.ReplaceAllString(beside[n], ""); {
		case n == 0:
		case joinsRange.MatchString(between), r.hasRanges && len(found) == 2:
			from = previous
		case !joinsList.MatchString(between), betweenWord.MatchString(beside[0]):
			return errDates(`is not clear: join a range with "to", or give each date a line`)
		}

		if err := r.addRange(from, day); err != nil {
			return err
		}
		previous = day
	}
	return nil
}

func (r dateListReader) read(text string) (time.Time, error) {
	d, err := readDate(text, func() string { return r.forms.orderOf(dueField) })

	switch {
	case api.FieldOf(err) == "date_order":
		return time.Time{}, r.forms.explain(dueField, err)
	case err != nil:
		return time.Time{}, errDates("names a day that does not exist: correct it")
	}
	return time.Parse(time.DateOnly, d.date)
}

func (r dateListReader) addRange(first, last time.Time) error {
	if last.Before(first) || !last.Before(first.AddDate(0, 0, rangeDaysMax)) {
		return errDates("ends before it begins, or lasts more than a year: correct it")
	}

	for day := first; !day.After(last); day = day.AddDate(0, 0, 1) {
		r.dates[day.Format(time.DateOnly)] = true
	}

	if len(r.dates) > api.CalendarDatesMax {
		return errDates("goes beyond the %d dates of a calendar: remove old ones", api.CalendarDatesMax)
	}
	return nil
}
