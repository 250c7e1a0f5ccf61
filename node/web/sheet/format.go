package sheet

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

var (
	// rareISO matches the forms of ISO 8601 that only newer Pythons read, and a time with the name of its zone. They stay.
	rareISO = regexp.MustCompile(`^(\d{4}-?W\d\d(-?\d)?|(19|2\d)\d\d(0[1-9]|1[0-2])[0-3]\d)([T ].+)?$|^\d{4}-\d\d-\d\d([T ]\d\d|[T ][\d:.+Z-]+\[[\w/+-]+\])$`)

	// rareDecimal matches what only Python reads, such as 1_000. It stays too.
	rareDecimal = regexp.MustCompile(`(?i)^[-+]?(\d+\.|\d+(_\d+)+(\.\d+)?|nan|inf|infinity)$`)
	rareClock   = regexp.MustCompile(`^([01]\d|2[0-3])([0-5]\d[0-5]\d)?$`)
	withOffset  = regexp.MustCompile(`[T ].*(Z|[+-]\d\d(:?\d\d)?)$`)

	clockDuration = regexp.MustCompile(`^(\d+):([0-5]\d):([0-5]\d)$`)
	milliseconds  = regexp.MustCompile(`^-?\d+(\.\d{1,3})?ms$`)
	uuid          = regexp.MustCompile(`^(urn:uuid:)?\{?([[:xdigit:]]-?){32}\}?$`)
	fraction      = regexp.MustCompile(`^[-+]?\d+/0*[1-9]\d*$`)
)

// formatted returns the string from which a typed task makes a value. valstorm/_tasks/scalars.py reads it.
func (r cellReader) formatted(format string) (string, error) {
	switch format {
	case "decimal", "fraction":
		if format == "fraction" && fraction.MatchString(r.text) || format == "decimal" && rareDecimal.MatchString(r.text) {
			return r.text, nil
		}

		n, err := r.number(false)
		return n.decimal(), err
	case "date", "date-time":
		return r.date(format == "date-time")
	case "offset-date-time":
		text, err := r.date(true)
		if err == nil && !withOffset.MatchString(text) {
			return "", errors.New("has no offset from UTC, which its type needs: write it like 2099-01-05 09:30:00+01:00")
		}
		return text, err
	case "time":
		return r.clock()
	case "duration":
		if r.isClock {
			return durationOf(r.text + ":00")
		}
		return durationOf(r.text)
	}

	if !hasFormat(r.text, format) {
		return "", fmt.Errorf("is not a valid %s: correct it", format)
	}
	return r.text, nil
}

func (r cellReader) clock() (string, error) {
	start, err := r.forms.withoutEnd(r.field, r.cell)
	clock, ok := isoClock(plainClock(start))

	switch {
	case err != nil:
		return "", err
	case rareClock.MatchString(r.text) && !r.isNumber:
		return r.text, nil
	case !ok || r.isNumber:
		return "", errors.New("is not a time of day: write it like 09:30")
	}
	return clock, nil
}

func (r cellReader) date(withTime bool) (string, error) {
	if rareISO.MatchString(r.text) && (withTime || !strings.ContainsAny(r.text, "T ")) {
		return r.text, nil
	}

	text, err := r.forms.timeOf(r.field, r.cell)
	if err != nil {
		return "", err
	}

	d, err := readDate(text, func() string { return r.forms.orderOf(r.field) })
	clock, isClock := isoClock(d.rest)

	switch {
	case err != nil:
		return "", r.forms.explain(r.field, err)
	case d.shortYear && d.date >= "2050": // such as a birthday
		return "", errors.New("has a year of two digits, which may be in either century: write all four")
	case !withTime && !midnight.MatchString(d.rest):
		return "", errors.New("has a time of day, which a date would lose: remove it, or annotate a datetime")
	case !withTime, d.rest == "":
		return d.date, nil
	case !isClock:
		return "", errors.New("is not a time: write it like 2099-01-05 09:30")
	}
	return d.date + "T" + clock, nil
}

func durationOf(text string) (string, error) {
	text = clockDuration.ReplaceAllString(text, "${1}h${2}m${3}s")

	d, err := eventlog.ParseDuration(text)
	if (err != nil || d < 0) && !milliseconds.MatchString(text) {
		return "", errors.New("is not a duration: write it like 90m, 2 days or 1:30:00")
	}
	return text, nil
}

// hasFormat reports whether a typed task reads a string as it stands.
func hasFormat(text, format string) bool {
	switch format {
	case "decimal", "fraction":
		_, isNumber := readNumber(text, point)
		return isNumber && !strings.ContainsAny(text, ", '") || format == "fraction" && fraction.MatchString(text)
	case "date", "date-time", "offset-date-time":
		reader := cellReader{cell: cell{text: text}, forms: newColumnForms(Import{}, nil)}
		plain, err := reader.formatted(format)
		day := len("2099-01-05")
		return err == nil && (plain == text || strings.HasPrefix(text, plain[:day]) && len(plain) > day && isISOClock(text[day+1:]))
	case "time":
		return isISOClock(text)
	case "duration":
		plain, err := durationOf(text)
		return err == nil && plain == text
	case "uuid":
		return uuid.MatchString(text)
	case "ipv4", "ipv6":
		address, err := netip.ParseAddr(text)
		return err == nil && address.Is4() == (format == "ipv4")
	case "base64":
		_, err := base64.StdEncoding.DecodeString(text)
		return err == nil
	}
	return true
}

func isISOClock(text string) bool {
	clock, ok := isoClock(text)
	return ok && strings.HasPrefix(text, clock[:len("09:30")])
}
