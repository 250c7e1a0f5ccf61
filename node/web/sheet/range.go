package sheet

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const rangeClock = `((\d{1,2})([:.h]\d\d(?::\d\d)?)?\p{Zs}?([ap]\.?m\.?|h|uhr)?)`

var (
	rangePattern = regexp.MustCompile(`(?i)(?:^|\p{Zs})(` + rangeClock + `\p{Zs}*(?:[-–—]|to|bis|à)\p{Zs}*` + rangeClock + `)$`)
	// likeOffset matches a range that is also a time with its offset from UTC, such as 09:00-10:00.
	likeOffset = regexp.MustCompile(`^\d\d?:\d\d ?-(0\d|1[0-2])(:[03]0)?$`)
	// withSeconds matches what programs write for a time with its offset.
	withSeconds = regexp.MustCompile(`^\d\d?:\d\d:\d\d ?-\d\d(:\d\d)?$`)

	errRange = errors.New("may end with a range of times, or with an offset from UTC: put spaces around the dash of a range, or write seconds before an offset")
)

// timeRange is a range such as 09:00 - 10:30. It is zero for any other text.
type timeRange struct {
	text, start string
	goesForward bool // as most ranges do, and most times with an offset do not
}

// rangeAtEnd finds the range at the end of a text.
func rangeAtEnd(text string) timeRange {
	clock := text
	if isISODate(text) {
		clock = text[len(time.DateOnly):]
	}

	hasDash := strings.ContainsFunc(clock, isDash) || strings.Contains(clock, "to") || strings.Contains(clock, "bis")
	if !hasDash || len(text) > formBytesMax { // this spares most cells the search
		return timeRange{}
	}

	part := rangePattern.FindStringSubmatch(text)
	if part == nil || part[4]+part[5]+part[8]+part[9] == "" || withSeconds.MatchString(part[1]) {
		return timeRange{}
	}

	first, _ := strconv.Atoi(part[3]) // digits
	last, _ := strconv.Atoi(part[7])  // digits

	start := strings.TrimSpace(part[2])
	suffix := strings.ToLower(part[9])

	switch isHalfDay := strings.HasSuffix(strings.TrimSuffix(suffix, "."), "m"); {
	case part[5] != "":
	case isHalfDay && (first%12 > last%12) == (suffix[0] == 'p'): // 9-10 am, and 11-1 pm
		start += " am"
	case isHalfDay:
		start += " pm"
	case part[4] == "":
		start += ":00"
	}

	// 12:30-1:30 is a range too, and hardly anybody lives one hour behind UTC.
	return timeRange{text: part[1], start: start, goesForward: last >= first || last == 1}
}

func isDash(r rune) bool { return r == '-' || r == '–' || r == '—' || r == 'à' }

func isISODate(text string) bool {
	return len(text) >= len(time.DateOnly) && text[4] == '-' && text[7] == '-'
}

// observeRange looks for a range that cannot be a time with an offset. Programs write offsets, so one follows only a date
// in their form.
func (t *timeForm) observeRange(c cell) {
	r := rangeAtEnd(c.text)
	isAlone := r.text == c.text

	switch {
	case r.text == "":
	case !likeOffset.MatchString(r.text), !isAlone && !isISODate(c.text), r.goesForward && (isAlone || c.hasOwnClock):
		t.hasRanges = true
	case r.goesForward:
		t.mayHaveRanges = true
	}
}

// withoutEnd returns the text of a cell up to the start of its range, if it has one. 22:00-06:00 is a range if its column
// has others.
func (f *columnForms) withoutEnd(field string, c cell) (string, error) {
	r := rangeAtEnd(c.text)

	switch {
	case r.text == "":
		return c.text, nil
	case !likeOffset.MatchString(r.text), f.timesOf(field).hasRanges:
		return strings.TrimSuffix(c.text, r.text) + r.start, nil
	case f.timesOf(field).mayHaveRanges, c.hasOwnClock:
		return "", errRange
	}
	return c.text, nil
}
