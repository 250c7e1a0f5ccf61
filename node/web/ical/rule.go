package ical

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/teambition/rrule-go"
)

var icsUntil = regexp.MustCompile(`UNTIL=([^;]*)`)

// repetitions returns the days after start on which a rule repeats the event. Of those after last, it returns one.
func (e *icsEvent) repetitions(text string, start, last time.Time) (days []time.Time, _ error) {
	option, err := rrule.StrToROption(strings.Trim(text, ";"))
	if err != nil {
		return nil, err
	}
	if err := checkICSRule(option); err != nil {
		return nil, err
	}
	until, latestUntil, err := e.until(text)
	if err != nil {
		return nil, err
	}

	count := option.Count // the library leaves out a start that does not fit the rule, and RFC 5545 counts it
	option.Count = 0
	option.Until = latestUntil
	e.completeRule(option, start)
	numberWeekdays(option)
	isInWeeks := takeOverWeeks(option)
	rule, err := rrule.NewRRule(*option)
	if err != nil {
		return nil, err
	}

	next := rule.Iterator()
	for len(days)+1 != count {
		day, found := next()
		switch {
		case !found:
			return days, nil
		case !day.After(start) || !isInWeeks(day):
		case day.After(until):
			e.doubt = fmt.Sprintf("ends at a time in UTC, so %s stays open: if that time is your midnight, add that date too", day.Format(time.DateOnly))
			return days, nil
		case day.After(last):
			return append(days, day), nil
		default:
			days = append(days, day)
		}
	}
	return days, nil
}

// until returns the last day on which a rule may repeat the event. latest is a day later if the file may mean that.
func (e *icsEvent) until(rule string) (day, latest time.Time, _ error) {
	text := "99990101" // without an end, the library stops after 290 years, and Apple's birthdays begin in 1604
	if found := icsUntil.FindStringSubmatch(rule); found != nil {
		text = found[1]
	}
	end, err := parseICSTime(text)
	if err != nil {
		return day, latest, err
	}

	clock := e.localClock(end)
	day = clock.Truncate(icsDayLength)
	_, isMidnight := midnightAt(clock)

	// The end of a series of dates must be a date. Many programs write a time in UTC, and leave out their zone.
	switch {
	case !end.isUTC || isMidnight || e.ownZone() != nil:
	case end.clock.Second() == 59 || end.clock.Minute() == 59: // the end of a local day
		day = guessMidnight(end.clock).AddDate(0, 0, -1)
	case e.isMarkedAllDay():
		day = guessMidnight(end.clock)
	default:
		return end.clock.Truncate(icsDayLength), guessMidnight(end.clock), nil
	}
	return day, day, nil
}

// checkICSRule refuses the rules for which the library gives wrong days, panics or searches for ever.
func checkICSRule(option *rrule.ROption) error {
	if option.Freq > rrule.DAILY {
		return errors.New("it repeats within a day")
	}
	for _, weekday := range option.Byweekday {
		if max(weekday.N(), -weekday.N()) > weekdayNumberMax(option) {
			return fmt.Errorf("the number in BYDAY=%v does not fit its FREQ", weekday)
		}
	}

	// The library cuts a week at the end of the year.
	if namesTurnOfYear(option) && (option.Interval > 1 || len(option.Bysetpos) > 0) {
		return errors.New("the first and the last week of a year are not supported with INTERVAL or BYSETPOS")
	}
	return nil
}

func namesTurnOfYear(option *rrule.ROption) bool {
	return slices.ContainsFunc(option.Byweekno, func(n int) bool { return n == 1 || n == -1 || max(n, -n) >= 52 })
}

// takeOverWeeks replaces BYWEEKNO by a test of each day where the library miscounts: in the week that two years share.
func takeOverWeeks(option *rrule.ROption) func(day time.Time) bool {
	if !namesTurnOfYear(option) || option.Freq != rrule.YEARLY {
		return func(time.Time) bool { return true }
	}

	weeks := option.Byweekno
	option.Byweekno = nil
	return func(day time.Time) bool {
		middle := weekStart(day, option.Wkst).AddDate(0, 0, 3) // a week belongs to the year of its fourth day
		daysLeft := time.Date(middle.Year(), 12, 31, 0, 0, 0, 0, time.UTC).YearDay() - middle.YearDay()
		return slices.Contains(weeks, (middle.YearDay()+6)/7) || slices.Contains(weeks, -1-daysLeft/7)
	}
}

func weekStart(day time.Time, first rrule.Weekday) time.Time {
	weekday := weekdayOf(day)
	return day.AddDate(0, 0, -((weekday.Day() - first.Day() + 7) % 7))
}

func weekdayOf(day time.Time) rrule.Weekday {
	return []rrule.Weekday{rrule.SU, rrule.MO, rrule.TU, rrule.WE, rrule.TH, rrule.FR, rrule.SA}[day.Weekday()]
}

// weekdayNumberMax is the highest number that a weekday may have in a rule, as in 5SA.
func weekdayNumberMax(option *rrule.ROption) int {
	switch {
	case option.Freq > rrule.MONTHLY:
		return 0
	case option.Freq == rrule.MONTHLY || len(option.Bymonth) > 0:
		return 5
	}
	return 53
}

// numberWeekdays writes SU,2SA as 1SU,2SU,…,5SU,2SA. Given both forms, the library takes only the days that match both.
func numberWeekdays(option *rrule.ROption) {
	if !slices.ContainsFunc(option.Byweekday, func(weekday rrule.Weekday) bool { return weekday.N() != 0 }) {
		return
	}

	var numbered []rrule.Weekday
	for _, weekday := range option.Byweekday {
		if weekday.N() != 0 {
			numbered = append(numbered, weekday)
			continue
		}
		for n := range weekdayNumberMax(option) {
			numbered = append(numbered, weekday.Nth(n+1))
		}
	}
	option.Byweekday = numbered
}

// completeRule takes from the start what a rule leaves open, as RFC 5545 says. The library would take all weekdays or months.
func (e *icsEvent) completeRule(option *rrule.ROption, start time.Time) {
	option.Dtstart = start
	option.Byhour = nil
	option.Byminute = nil
	option.Bysecond = nil

	switch {
	case option.Freq == rrule.WEEKLY && option.Byweekday != nil: // else BYSETPOS would count the first week from the start
		option.Dtstart = weekStart(start, option.Wkst)
	case option.Freq != rrule.YEARLY || option.Byweekday != nil || option.Byyearday != nil:
	case option.Byweekno != nil && option.Bymonthday == nil:
		option.Byweekday = []rrule.Weekday{weekdayOf(start)}
	case option.Byweekno == nil && option.Bymonthday != nil && option.Bymonth == nil:
		option.Bymonth = []int{int(start.Month())}
		e.doubt = fmt.Sprintf("repeats yearly and names no month, so it closes days only in %v: for all months, write FREQ=MONTHLY", start.Month())
	}
}
