package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"
	"github.com/teambition/rrule-go"
)

// icsEvent reads the days of an event.
type icsEvent struct{ event *ics.VEvent }

// value is that of a property; "" if the event lacks it.
func (e icsEvent) value(name ics.ComponentProperty) string {
	if p := e.event.GetProperty(name); p != nil {
		return strings.TrimSpace(p.Value)
	}
	return ""
}

// values are those of a property that may have several lines, each with a list.
func (e icsEvent) values(name ics.ComponentProperty) (all []string) {
	for _, p := range e.event.GetProperties(name) {
		all = append(all, wordsOf(p.Value)...)
	}
	return all
}

func (e icsEvent) allDay() bool {
	return !strings.Contains(e.value("DTSTART"), "T") || e.value("X-MICROSOFT-CDO-ALLDAYEVENT") == "TRUE"
}

var icsDuration = regexp.MustCompile(`^\+?P(?:(\d{1,4})W)?(?:(\d{1,5})D)?(?:T(?:(\d{1,5})H)?(?:\d+M)?(?:\d+S)?)?$`)

// span returns the first day and the number of days. DTEND is exclusive, but some programs write the first day there.
func (e icsEvent) span() (start time.Time, days int, err error) {
	if start, err = icsDay(e.value("DTSTART")); err != nil {
		return start, 0, fmt.Errorf("DTSTART %w", err)
	}
	if text := e.value("DTEND"); text != "" {
		end, err := icsDay(text)
		if err != nil {
			return start, 0, fmt.Errorf("DTEND %w", err)
		}
		if days = int(end.Sub(start).Hours() / 24); days < 0 {
			return start, 0, errors.New("it ends before it begins")
		}
	} else if text := e.value("DURATION"); text != "" {
		parts := icsDuration.FindStringSubmatch(text)
		if parts == nil {
			return start, 0, fmt.Errorf("DURATION %.40q is not a number of days such as P2D", text)
		}
		number := func(n int) int { value, _ := strconv.Atoi(parts[n]); return value } // digits, or "" for 0
		days = 7*number(1) + number(2) + (number(3)+12)/24
	}
	return start, max(days, 1), nil
}

var icsUntil = regexp.MustCompile(`UNTIL=([^;]*)`)

// starts returns the first days of the event and its repetitions, in order. Of those after last, it returns one.
func (e icsEvent) starts(start, last time.Time) ([]time.Time, error) {
	if id := e.event.GetProperty("RECURRENCE-ID"); e.value("EXRULE") != "" || id != nil && id.ICalParameters["RANGE"] != nil {
		return nil, errors.New("EXRULE and RANGE are not supported")
	}
	starts, err := icsDays(e.values("RDATE"))
	if err != nil {
		return nil, err
	}
	starts = append(starts, start)
	for _, p := range e.event.GetProperties("RRULE") {
		rule, err := icsRule(strings.ReplaceAll(p.Value, " ", ""), start)
		if err != nil {
			return nil, fmt.Errorf("RRULE %.100q cannot be read (%w)", p.Value, err)
		}
		for next := rule.Iterator(); ; {
			day, found := next()
			if found {
				starts = append(starts, day)
			}
			if !found || day.After(last) {
				break
			}
		}
	}
	slices.SortFunc(starts, time.Time.Compare)
	return starts, nil
}

func icsRule(text string, start time.Time) (*rrule.RRule, error) {
	option, err := rrule.StrToROption(strings.Trim(text, ";"))
	if err != nil {
		return nil, err
	}
	if option.Freq > rrule.DAILY { // the library may search such a rule for ever
		return nil, errors.New("it repeats within a day")
	}
	option.Dtstart, option.Byhour, option.Byminute, option.Bysecond = start, nil, nil, nil
	option.Until = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC) // the library ends after 290 years, and Apple's birthdays begin in 1604
	if until := icsUntil.FindStringSubmatch(text); until != nil {
		if option.Until, err = icsDay(until[1]); err != nil {
			return nil, err
		}
		if _, clock, _ := strings.Cut(until[1], "T"); strings.Contains(clock, "59") { // the end of the last day
			option.Until = option.Until.AddDate(0, 0, -1)
		}
	}
	return rrule.NewRRule(*option)
}

func icsDays(texts []string) (days []time.Time, _ error) {
	for _, text := range texts {
		day, err := icsDay(text)
		if err != nil {
			return nil, err
		}
		days = append(days, day)
	}
	return days, nil
}

// icsDay reads a date, or the midnight with which a day begins. Exchange writes that local midnight in UTC, without its zone:
// 20260916T230000Z is 17 September in London. That is read correctly from UTC-10 to UTC+13.
func icsDay(text string) (time.Time, error) {
	for layout, ahead := range map[string]time.Duration{"20060102": 0, "20060102Z": 0, "20060102T150405": time.Minute, "20060102T150405Z": 13*time.Hour + time.Minute} {
		if t, err := time.Parse(layout, text); err == nil {
			return t.Add(ahead).Truncate(24 * time.Hour), nil
		}
	}
	return time.Time{}, fmt.Errorf("%.40q is not a date such as 20261225", text)
}
