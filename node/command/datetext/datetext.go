// Package datetext rewrites dates and times of day as people write them, in the form of ISO 8601.
package datetext

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	weekdayName = `(?:(?P<weekday>[a-z]{3,9})\.?,? )?`
	monthName   = `(?P<month>[a-z]{3,9})\.?`
	dayNumber   = `(?P<day>\d{1,2})(?:st|nd|rd|th|\.)?`
	afterDate   = `(?:(?:,? at |,? |T)(?P<rest>.*))?$`
)

var (
	// looseDates match dates that can be read in one way only: the year comes first, or the month has a name.
	looseDates = []*regexp.Regexp{
		regexp.MustCompile(`(?i)^(?P<year>\d{4})[-/.](?P<month>\d{1,2}|[a-z]{3,9})[-/.](?P<day>\d{1,2})` + afterDate),
		regexp.MustCompile(`(?i)^` + weekdayName + dayNumber + `[-/ ]` + monthName + `,?[-/ ](?P<year>\d{4})` + afterDate),
		regexp.MustCompile(`(?i)^` + weekdayName + monthName + `[-/ ]` + dayNumber + `,?[-/ ](?P<year>\d{4})` + afterDate),
	}
	// twelveHours matches a time of day such as 9:30 PM, and what follows it.
	twelveHours = regexp.MustCompile(`(?i)^(0?[1-9]|1[0-2])(:[\d:.]+)? ?([ap])\.?m\.?( .*)?$`)
)

// Plain writes the date of a time like 2099-01-05. A weekday must be that of the date.
func Plain(s string) string {
	if isPlain(s) {
		return s // the usual case takes no time
	}

	spaced := strings.Join(strings.Fields(s), " ")
	for _, form := range looseDates {
		found := form.FindStringSubmatch(spaced)
		if found == nil {
			continue
		}

		part := func(name string) string {
			if n := form.SubexpIndex(name); n >= 0 {
				return found[n]
			}
			return ""
		}

		date, err := time.Parse("2006-1-2", part("year")+"-"+monthNumber(part("month"))+"-"+part("day"))
		if err == nil && abbreviates(part("weekday"), date.Weekday().String()) {
			return strings.TrimSpace(date.Format(time.DateOnly) + " " + PlainHours(part("rest")))
		}
	}
	return s
}

// isPlain recognizes 2099-01-05, alone or with a time of day as programs write it.
func isPlain(s string) bool {
	day := len(time.DateOnly)
	if len(s) < day || s[4] != '-' || s[7] != '-' {
		return false
	}

	rest := s[day:]
	hasSpace := len(rest) > 1 && rest[0] == ' ' && '0' <= s[day-1] && s[day-1] <= '9'
	return rest == "" || (rest[0] == 'T' || hasSpace) && !strings.ContainsFunc(rest[1:], isForeign)
}

// isForeign reports whether programs never write a character in a time of day.
func isForeign(r rune) bool {
	return (r < '0' || r > '9') && r != ':' && r != '.' && r != '+' && r != '-' && r != 'Z'
}

// monthNumber leaves a text as it is unless it names a month.
func monthNumber(text string) string {
	for month := time.January; month <= time.December; month++ {
		if abbreviates(text, month.String()) {
			return strconv.Itoa(int(month))
		}
	}
	return text
}

func abbreviates(short, name string) bool {
	return len(short) <= len(name) && strings.EqualFold(short, name[:len(short)])
}

// PlainHours writes 9 PM as 21:00.
func PlainHours(s string) string {
	found := twelveHours.FindStringSubmatch(s)
	if found == nil {
		return s
	}
	hour, _ := strconv.Atoi(found[1]) // digits
	if hour %= 12; strings.EqualFold(found[3], "p") {
		hour += 12
	}
	return fmt.Sprintf("%02d%s%s", hour, cmp.Or(found[2], ":00"), found[4])
}
