package cli

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// icsFileMax bounds an iCalendar file, in bytes. Years of a person's meetings have a few MB.
const icsFileMax = 50e6

func calendarVerbs() verb {
	n := entityOf(eventlog.EntityCalendar, cells[api.Calendar]{"DATES": datesInShort}, flags{
		"closed": {listField("closed", "closed `WEEKDAYS`, such as sat,sun; '' for none")},
		"dates": {
			listField("dates", "closed `DATES`, such as 2026-12-25,2026-12-26; an update replaces them all"),
			listField("ics", "take the dates from the all-day events of this iCalendar `FILE`, besides --dates; repeat it for more; - for standard input").as("dates").by(readICSFlag),
		},
	})
	n.kind.Examples = append(n.kind.Examples, "belfry calendar create --name holidays --closed sat,sun --ics holidays.ics", "belfry calendar update holidays --ics holidays.ics")
	n.inWords = func(c api.Calendar) map[string]string {
		return map[string]string{"closed": strings.Join(c.Closed, ","), "dates": datesByYear(c.Dates)}
	}
	return records(n)
}

// words reads a flag that may be repeated, each time with commas or spaces between its words.
func (l *commandLine) words(flag string) []string {
	return wordsOf(strings.Join(l.flags.StringSlice(flag), ","))
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

func readICSFlag(s *session, flag string) (any, error) {
	var all []string
	for _, path := range s.line.flags.StringSlice(flag) {
		dates, err := readICSFile(s, flag, path)
		if err != nil {
			return nil, err
		}
		all = append(all, dates...)
	}
	slices.Sort(all)
	return append(slices.Compact(all), s.line.words("dates")...), nil
}

func readICSFile(s *session, flag, path string) ([]string, error) {
	file, err := s.line.readBytes(path, icsFileMax, "export only the calendar of the closed days")
	if err != nil {
		return nil, usagef("--%s: %v", flag, err)
	}
	days, err := untilInterrupted(s.line.flags.Context, func() (*closedDays, error) { return readICS(file, s.line.now().Year()) })
	if err != nil {
		return nil, usagef("--%s %s: %v", flag, path, err)
	}
	dates := days.dates()
	s.term.note("took %s from %s to %s, and left out %s", countOf(len(dates), "date"), dates[0], dates[len(dates)-1], countOf(days.timed, "timed event"))
	if days.outside {
		s.term.note("left out the days before %d and after %d", days.first.Year(), days.last.Year())
	}
	// Belfry warns when the last date is near. Repetitions hide that the listed days, such as Easter, end earlier.
	if last := days.lastSingle.Format(time.DateOnly); !days.lastSingle.IsZero() && last[:4] < dates[len(dates)-1][:4] {
		s.term.note("after %s the file has only events that repeat: days that move, such as Easter, may be missing", last)
	}
	return dates, nil
}

func datesInShort(c api.Calendar) string {
	if len(c.Dates) < 3 {
		return strings.Join(c.Dates, ",")
	}
	return fmt.Sprintf("%d, the last is %s", len(c.Dates), c.Dates[len(c.Dates)-1])
}

// datesByYear has a line for each year.
func datesByYear(dates []string) string {
	var text strings.Builder
	previous := ""
	for _, date := range dates {
		year, day, _ := strings.Cut(date, "-")
		if year != previous {
			text.WriteString("\n" + year + ":")
		}
		text.WriteString(" " + day)
		previous = year
	}
	return strings.TrimSpace(text.String())
}
