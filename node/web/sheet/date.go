package sheet

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/datetext"
)

var (
	// namedMonth matches Excel's 5-Jan-99.
	namedMonth = regexp.MustCompile(`^(\d{1,2}[- ][A-Za-z]{3,9}[- ])(\d\d)(\p{Zs}.*)?$`)

	// localClock matches 9.30, 9h30, 9h, 9:30 Uhr and 9 Uhr.
	localClock   = regexp.MustCompile(`(?i)^(0?[1-9]|1\d|2[0-3]|00|0\b)(?:[.:h](\d\d)\p{Zs}?(?:h|hrs|uhr)?|\p{Zs}?(?:h|uhr))$`)
	dottedHours  = regexp.MustCompile(`(?i)^(\d{1,2})\.(\d\d\p{Zs}?[ap]\.?m\.?)$`)
	compactClock = regexp.MustCompile(`^([01]\d|2[0-3])([0-5]\d)$`)
	midnight     = regexp.MustCompile(`^(0?0:00(:00(\.0+)?)?)?$`)
)

// cellDate is the date at the beginning of a cell.
type cellDate struct {
	date      string // such as 2099-01-05
	rest      string // the time of day, if there is one
	shortYear bool
}

// yearLast is a date such as 05.01.2099, 1/5/99 or 5. 1. 2099, with its digits. It is zero for any other text.
type yearLast struct {
	first, second, year string
	rest                string // follows after a space, which may have a comma before it
}

// readYearLast takes a tenth of the time of a regular expression. Each due time of a sheet comes here three times.
func readYearLast(text string) (d yearLast) {
	for _, part := range []*string{&d.first, &d.second} {
		*part, text = cutDigits(text)
		if *part == "" || len(*part) > 2 || text == "" || !strings.Contains("./-", text[:1]) {
			return yearLast{}
		}
		text = strings.TrimPrefix(text[1:], " ")
	}

	d.year, text = cutDigits(text)
	spaced := strings.TrimPrefix(text, ",")
	d.rest = strings.TrimLeftFunc(spaced, func(r rune) bool { return unicode.Is(unicode.Zs, r) })

	if len(d.year) != 2 && len(d.year) != 4 || text != "" && d.rest == spaced || strings.Contains(d.rest, "\n") {
		return yearLast{}
	}
	return d
}

var errNoDate = errors.New("is not a date: write it like 2099-01-05")

// readDate calls order only for a date with the year last. A year of two digits is from 2000 to 2099.
func readDate(text string, order func() string) (cellDate, error) {
	var d cellDate

	numbers := readYearLast(text)
	if numbers.year != "" {
		chosen := order()
		if chosen == "" {
			return d, api.Errorf(api.InvalidTime, "date_order", "has an unclear date: choose the order of day and month")
		}

		year := numbers.year
		if len(year) == 2 {
			d.shortYear = true
			year = "20" + year
		}

		day := numbers.first
		month := numbers.second
		if chosen == monthFirst {
			day = numbers.second
			month = numbers.first
		}
		text = strings.TrimSpace(year + "-" + twoDigits(month) + "-" + twoDigits(day) + " " + numbers.rest)
	} else if named := namedMonth.FindStringSubmatch(text); named != nil {
		d.shortYear = true
		text = named[1] + "20" + named[2] + named[3]
	}

	text = datetext.Plain(text)
	d.date = text[:min(len(text), len(time.DateOnly))]
	d.rest = plainClock(strings.TrimLeft(text[len(d.date):], "T "))

	_, err := time.Parse(time.DateOnly, d.date)
	switch {
	case err != nil && numbers.year != "":
		return d, api.Errorf(api.InvalidTime, "date_order", "is not a time with the date as %s: correct it, or choose another order of day and month", order())
	case err != nil, len(text) > len(d.date) && !strings.ContainsAny(text[len(d.date):][:1], "T "):
		return d, errNoDate
	}
	return d, nil
}

func twoDigits(digits string) string { return "00"[len(digits):] + digits }

func checkDateOrder(order string) error {
	if order != "" && order != dayFirst && order != monthFirst {
		return api.Errorf(api.Invalid, "date_order", "%.20q is not an order of dates: use dmy for day first, or mdy for month first", order)
	}
	return nil
}

// hasDate reports whether a text begins with a date, in any order.
func hasDate(text string) bool {
	_, err := readDate(text, func() string { return "" })
	return !errors.Is(err, errNoDate)
}

// orderShownBy returns the order of a date that has only one reading; else "". 25/12/30 may begin with its year.
func orderShownBy(numbers yearLast) string {
	if numbers.year == "" {
		return ""
	}

	first, _ := strconv.Atoi(numbers.first)   // digits
	second, _ := strconv.Atoi(numbers.second) // digits

	switch {
	case first > 12 && first <= 31 && second <= 12 && len(numbers.year) == 4:
		return dayFirst
	case second > 12 && second <= 31 && first <= 12:
		return monthFirst
	}
	return ""
}

// plainClock writes a time of day like 21:30. It leaves any other text as it is.
func plainClock(text string) string {
	if hours, minutes, _ := strings.Cut(text, ":"); minutes != "" && strings.Trim(hours+minutes, "0123456789") == "" { // most are plain
		return text
	}

	text = strings.Join(strings.Fields(text), " ")
	if part := localClock.FindStringSubmatch(text); part != nil && !strings.HasPrefix(text, "0.") { // 0.25 is a part of a day
		return part[1] + ":" + twoDigits(part[2])
	}

	text = compactClock.ReplaceAllString(text, "$1:$2")
	return datetext.PlainHours(dottedHours.ReplaceAllString(text, "$1:$2"))
}

// isoClock writes a plainClock as each Python reads it.
func isoClock(text string) (string, bool) {
	for _, zone := range []string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700"} {
		for _, clock := range []string{"15:04", "15:04:05"} {
			t, err := time.Parse(clock+zone, text)
			if err != nil {
				continue
			}

			layout := time.TimeOnly
			if t.Nanosecond() != 0 {
				layout += ".000000"
			}
			if zone != "" {
				layout += "-07:00"
			}
			return t.Format(layout), true
		}
	}
	return "", false
}
