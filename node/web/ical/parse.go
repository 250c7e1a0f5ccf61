package ical

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	ics "github.com/arran4/golang-ical"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// icsProperty matches the lines that say something about days. The others are not parsed, so their flaws do no harm.
var icsProperty = regexp.MustCompile(`(?i)^(BEGIN|END|UID|STATUS|DTSTART|DTEND|DURATION|RRULE|RDATE|EXRULE|EXDATE|RECURRENCE-ID|` +
	`X-MICROSOFT-CDO-ALLDAYEVENT|X-APPLE-SPECIAL-DAY|TZOFFSETTO)[;:]`)

var (
	// icsTextProperty matches the lines whose values keep their case. Their parameters are not parsed.
	icsTextProperty  = regexp.MustCompile(`(?i)^(SUMMARY|CATEGORIES|DESCRIPTION|TZID|X-WR-TIMEZONE)(?:;(?:"[^"]*"|[^:])*)?:`)
	icsZoneParameter = regexp.MustCompile(`(?i);TZID=("[^"]*"|[^;:]*)`)
)

var errNotUTF8 = errors.New("it is not UTF-8: export it again, or save it as UTF-8")

// parseICSLine reads a line in any case. It skips the properties that Belfry does not need.
func parseICSLine(line string) (*ics.BaseProperty, error) {
	if found := icsTextProperty.FindStringSubmatch(line); found != nil {
		if !utf8.ValidString(line) {
			return nil, errNotUTF8
		}
		return &ics.BaseProperty{IANAToken: strings.ToUpper(found[1]), Value: ics.FromText(line[len(found[0]):])}, nil
	}
	if !icsProperty.MatchString(line) || strings.HasSuffix(line, ":") { // Calendar Labs writes an empty RRULE in every event
		return nil, ics.ErrPropertySkipped
	}

	property, err := ics.ParseProperty(ics.ContentLine(strings.ToUpper(line)))
	if zone := icsZoneParameter.FindStringSubmatch(line); zone != nil && property != nil {
		property.ICalParameters["TZID"] = []string{strings.Trim(zone[1], `"`)}
	}
	return property, err
}

// parseICS returns the events of all calendars in a file.
func parseICS(file []byte) (events []*icsEvent, _ error) {
	// A line may be folded within a character, so parseICSLine validates the text after it is unfolded.
	file, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), file)
	if err != nil {
		return nil, err
	}

	text := strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "").Replace(string(file))
	begun, ended := 0, 0
	calendar, err := ics.ParseCalendarWithOptions(strings.NewReader(strings.TrimSpace(text)), ics.WithPropertyParser(func(line ics.ContentLine) (*ics.BaseProperty, error) {
		upper := strings.ToUpper(strings.TrimSpace(string(line)))
		switch {
		case upper == "BEGIN:VCALENDAR": // the library reads one calendar, so it sees only the first beginning and no end
			if begun++; begun == 1 {
				return ics.ParseProperty(ics.ContentLine(upper))
			}
		case upper == "END:VCALENDAR":
			ended++
		case begun != ended:
			return parseICSLine(strings.TrimSpace(string(line)))
		}
		return nil, ics.ErrPropertySkipped
	}), ics.WithUnknownPropertyHandler(ics.AcceptUnknownPropertyHandler))
	switch {
	case begun == 0:
		return nil, errors.New("it is not an iCalendar file: export the calendar as .ics in UTF-8, and unpack it if it is a .zip")
	case errors.Is(err, errNotUTF8):
		return nil, errNotUTF8
	case errors.Is(err, ics.ErrOutOfLines), err == nil && begun != ended:
		return nil, errors.New("it ends before END:VCALENDAR: export or download it again")
	case err != nil:
		return nil, fmt.Errorf("it is damaged (%.200s): export it again", err.Error())
	}

	zones := readICSZones(calendar)
	for _, e := range calendar.Events() {
		events = append(events, &icsEvent{event: e, zones: zones})
	}
	return events, nil
}
