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
	day := len(time.DateOnly)
	if len(s) >= day && s[4] == '-' && s[7] == '-' && (len(s) == day || s[day] == 'T' && strings.Trim(s[day+1:], "0123456789:.+-Z") == "") {
		return s // the usual case takes no time
	}
	for _, form := range looseDates {
		found := form.FindStringSubmatch(strings.Join(strings.Fields(s), " "))
		if found == nil {
			continue
		}
		part := map[string]string{}
		for n, name := range form.SubexpNames() {
			part[name] = strings.ToLower(found[n])
		}
		for month := time.January; month <= time.December; month++ {
			if strings.HasPrefix(strings.ToLower(month.String()), part["month"]) {
				part["month"] = strconv.Itoa(int(month))
			}
		}
		date, err := time.Parse("2006-1-2", part["year"]+"-"+part["month"]+"-"+part["day"])
		if err == nil && strings.HasPrefix(strings.ToLower(date.Weekday().String()), part["weekday"]) {
			return strings.TrimSpace(date.Format(time.DateOnly) + " " + PlainHours(found[form.SubexpIndex("rest")]))
		}
	}
	return s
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
