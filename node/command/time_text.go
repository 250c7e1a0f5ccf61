package command

import (
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/datetext"
)

// The layouts are tried in order. Postgres writes an offset as +02, Python's %z and Ruby as +0200. The last ones have no
// offset, and mean UTC.
var (
	layoutsWithSeconds = []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05Z07", "2006-01-02T15:04:05"}
	layoutsWithMinutes = []string{"2006-01-02T15:04Z07:00", "2006-01-02T15:04Z0700", "2006-01-02T15:04Z07", "2006-01-02T15:04"}
)

// layoutsFor returns the layouts that may fit a time, since each one that does not makes a costly error.
func layoutsFor(written string) []string {
	if len(written) <= len(time.DateOnly) || strings.IndexByte(written, '-') != len("2006") {
		return nil
	}

	clock := written[len(time.DateOnly):]
	offset := strings.IndexAny(clock, "Z+-")
	if offset >= 0 {
		clock = clock[:offset]
	}

	layouts := layoutsWithMinutes
	if strings.Count(clock, ":") > 1 {
		layouts = layoutsWithSeconds
	}

	if offset < 0 {
		return layouts[len(layouts)-1:]
	}
	return layouts
}

// ParseTime reads a caller's time. It rounds up to the millisecond, so that
// nothing is due before the time that was given. node/manual/times.md has the grammar, and valstorm/_times.py reads it in Python.
func ParseTime(field, s string) (eventlog.Time, error) {
	at, _, err := parseWithOffset(field, s)
	return at, err
}

// parseWithOffset is ParseTime, and also reports whether the text has an offset.
func parseWithOffset(field, s string) (at eventlog.Time, hasOffset bool, err error) {
	clock, zone := splitTime(s)
	at, err = parseSplit(field, s, clock, zone)
	return at, zone != "", err
}

// parseSplit reads what splitTime has made of s.
func parseSplit(field, s, clock, zone string) (eventlog.Time, error) {
	written := clock + zone
	for _, layout := range layoutsFor(written) {
		t, err := time.ParseInLocation(layout, written, time.UTC)
		if err != nil {
			continue
		}
		if t.Year() < 1971 || t.UTC().Year() > 9999 {
			return 0, api.Errorf(api.InvalidTime, field, "%s is out of range: use a year from 1971 to 9999", show(s))
		}
		return eventlog.TimeOf(t.Add(time.Millisecond - time.Nanosecond)), nil
	}
	if zone != "" {
		if _, err := ParseTime(field, clock); err == nil {
			return 0, api.Errorf(api.InvalidTime, field, "%s %s", show(s), unknownOffset(field, zone))
		}
	}
	if _, err := time.Parse(time.DateOnly, clock); err == nil {
		return 0, api.Errorf(api.InvalidTime, field, "%s has no time of day: write it like %s 09:00", show(s), clock)
	}
	if mark := strings.IndexAny(s, "./-"); mark > 0 && mark <= len("31") && strings.Trim(s[:mark], "0123456789") == "" {
		return 0, api.Errorf(api.InvalidTime, field, "%s has an unclear date: write it like 2026-11-24 12:00, in a spreadsheet with the cell format yyyy-mm-dd hh:mm", show(s))
	}
	return 0, api.Errorf(api.InvalidTime, field, "%s is not a time: write it like 2026-11-24T12:00:00Z or 24 Nov 2026 12:00, with a day and an hour that exist", show(s))
}

// unknownOffset says what to write in place of what follows a time.
func unknownOffset(field, text string) string {
	switch mark := strings.ToUpper(strings.ReplaceAll(text, ".", "")); {
	case mark == "AM", mark == "PM":
		return "has " + show(text) + ": write hours from 0 to 23, such as 21:00 for 9 PM"
	case !strings.ContainsAny(text[:1], "+-") && (field == "from" || strings.HasSuffix(field, "s_at") || strings.HasSuffix(field, "run_date_time")):
		return "has an unknown offset from UTC, " + show(text) + ": write it like +02:00, or leave it out and name the zone in time_zone"
	}
	return "has an unknown offset from UTC, " + show(text) + ": write it like +02:00, or Z for UTC"
}

// splitTime splits a time into its date with the time of day, and its offset. It removes the spaces that
// Python, Ruby and databases write in place of the T and before the offset.
func splitTime(s string) (clock, zone string) {
	s = datetext.Plain(s)
	day := len(time.DateOnly)
	if len(s) <= day || s[day] != 'T' && s[day] != ' ' {
		return s, ""
	}

	clock = s
	if s[day] == ' ' {
		clock = s[:day] + "T" + s[day+1:]
	}
	if end := strings.IndexFunc(s[day+1:], func(r rune) bool { return (r < '0' || r > '9') && r != ':' && r != '.' && r != ',' }); end > 0 {
		clock, zone = clock[:day+1+end], strings.TrimPrefix(clock[day+1+end:], " ")
	}
	if zone == "UTC" || zone == "GMT" {
		zone = "Z"
	}
	return clock, zone
}
