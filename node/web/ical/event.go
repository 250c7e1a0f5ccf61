package ical

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	ics "github.com/arran4/golang-ical"
)

// icsEvent reads the days of an event.
type icsEvent struct {
	event *ics.VEvent
	zones *icsZones
	doubt string // what else its rule may mean, once it is read
}

// value is that of a property; "" if the event lacks it.
func (e *icsEvent) value(name ics.ComponentProperty) string {
	if p := e.event.GetProperty(name); p != nil {
		return strings.TrimSpace(p.Value)
	}
	return ""
}

// values are those of a property that may have several lines, each with a list.
func (e *icsEvent) values(name ics.ComponentProperty) (all []string) {
	for _, p := range e.event.GetProperties(name) {
		all = append(all, strings.FieldsFunc(p.Value, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })...)
	}
	return all
}

// icsCategoryMax is the length up to which the first line of a description counts as a category.
const icsCategoryMax = 40

// label finds the category also in the description, where Google writes "Observance" or "Public holiday in" and a list of regions.
// Thunderbird gives all events one category, and begins the description with "Federal Holiday - ".
func (e *icsEvent) label() icsLabel {
	var categories []string
	for _, p := range e.event.GetProperties("CATEGORIES") {
		if p.Value != "" {
			categories = append(categories, strings.TrimSpace(p.Value))
		}
	}

	description, _, _ := strings.Cut(e.value("DESCRIPTION"), "\n")
	heading, _, hasHeading := strings.Cut(description, " - ")
	isCategory := len([]rune(heading)) <= icsCategoryMax || strings.HasSuffix(e.value("UID"), "@GOOGLE.COM")
	if isCategory && (categories == nil || hasHeading) {
		categories = append(categories, heading)
	}
	return icsLabel{name: e.value("SUMMARY"), category: strings.Join(categories, ",")}
}

func (e *icsEvent) isMarkedAllDay() bool { return e.value("X-MICROSOFT-CDO-ALLDAYEVENT") == "TRUE" }

// allDay reports whether the event has dates, or lasts from a midnight to a later one.
func (e *icsEvent) allDay() bool {
	if !strings.Contains(e.value("DTSTART"), "T") || e.isMarkedAllDay() {
		return true
	}

	start, err := parseICSTime(e.value("DTSTART"))
	if err != nil {
		return false
	}
	end, err := parseICSTime(e.value("DTEND"))
	if err != nil {
		length, _ := parseICSDuration(e.value("DURATION")) // without one, the event is a moment
		end = icsTime{clock: e.localClock(start).Add(length)}
	}

	first, startsAtMidnight := midnightAt(e.localClock(start))
	next, endsAtMidnight := midnightAt(e.localClock(end))
	return startsAtMidnight && endsAtMidnight && next.After(first)
}

// ownZone is the zone that DTSTART names.
func (e *icsEvent) ownZone() icsZone {
	start := e.event.GetProperty("DTSTART")
	if start == nil || start.ICalParameters["TZID"] == nil {
		return nil
	}
	return e.zones.find(strings.Join(start.ICalParameters["TZID"], ","))
}

// localClock converts a time in UTC to the zone of the event. The zone of the calendar is only a hint, so a midnight in UTC stays.
func (e *icsEvent) localClock(t icsTime) time.Time {
	if !t.isUTC {
		return t.clock
	}
	if zone := e.ownZone(); zone != nil {
		return zone.clock(t.clock)
	}
	if _, isMidnight := midnightAt(t.clock); isMidnight {
		return t.clock
	}
	return e.zones.calendar.clock(t.clock)
}

// day reads a date, or the midnight with which a day begins.
func (e *icsEvent) day(text string) (time.Time, error) {
	t, err := parseICSTime(text)
	if err != nil {
		return time.Time{}, err
	}

	day, isMidnight := midnightAt(e.localClock(t))
	switch {
	case isMidnight || !t.isUTC:
		return day, nil
	case t.clock.Hour() == 12 && !e.isMarkedAllDay(): // programs write noon to stay within the day in all zones
		return t.clock.Truncate(icsDayLength), nil
	}
	return guessMidnight(t.clock), nil
}

var icsDuration = regexp.MustCompile(`^\+?P(?:(\d{1,4})W)?(?:(\d{1,5})D)?(?:T(?:(\d{1,5})H)?(?:(\d{1,6})M)?(?:(\d{1,8})S)?)?$`)

func parseICSDuration(text string) (length time.Duration, _ error) {
	parts := icsDuration.FindStringSubmatch(text)
	if parts == nil {
		return 0, fmt.Errorf("DURATION %.40q is not a number of days such as P2D", text)
	}

	for n, unit := range []time.Duration{7 * icsDayLength, icsDayLength, time.Hour, time.Minute, time.Second} {
		number, _ := strconv.Atoi(parts[n+1]) // digits, or "" for 0
		length += time.Duration(number) * unit
	}
	return length, nil
}

// span returns the first day and the number of days. DTEND is exclusive, but some programs write the first day there.
func (e *icsEvent) span() (start time.Time, days int, err error) {
	if start, err = e.day(e.value("DTSTART")); err != nil {
		return start, 0, fmt.Errorf("DTSTART %w", err)
	}
	if text := e.value("DTEND"); text != "" {
		end, err := e.day(text)
		if err != nil {
			return start, 0, fmt.Errorf("DTEND %w", err)
		}
		if days = int(end.Sub(start).Hours() / 24); days < 0 {
			return start, 0, errors.New("it ends before it begins")
		}
	} else if text := e.value("DURATION"); text != "" {
		length, err := parseICSDuration(text)
		if err != nil {
			return start, 0, err
		}
		days = int(length.Round(icsDayLength) / icsDayLength)
	}
	return start, max(days, 1), nil
}

// starts returns the first days of the event and its repetitions, in order. Of those after last, it returns one.
func (e *icsEvent) starts(start, last time.Time) ([]time.Time, error) {
	if id := e.event.GetProperty("RECURRENCE-ID"); e.value("EXRULE") != "" || id != nil && id.ICalParameters["RANGE"] != nil {
		return nil, errors.New("EXRULE and RANGE are not supported")
	}
	starts, err := e.days(e.values("RDATE"))
	if err != nil {
		return nil, err
	}
	starts = append(starts, start)
	for _, p := range e.event.GetProperties("RRULE") {
		days, err := e.repetitions(strings.ReplaceAll(p.Value, " ", ""), start, last)
		if err != nil {
			return nil, fmt.Errorf("RRULE %.100q cannot be read (%w)", p.Value, err)
		}
		starts = append(starts, days...)
	}
	slices.SortFunc(starts, time.Time.Compare)
	return starts, nil
}

func (e *icsEvent) days(texts []string) (days []time.Time, _ error) {
	for _, text := range texts {
		day, err := e.day(text)
		if err != nil {
			return nil, err
		}
		days = append(days, day)
	}
	return days, nil
}
