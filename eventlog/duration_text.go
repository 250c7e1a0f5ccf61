package eventlog

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// node/manual/times.md has the grammar of durations, and valstorm/_times.py reads it in Python. Tests give both readers
// the cases of testing/internal/timecases.

const (
	// orderedPartMax bounds the weeks, the days and the rest of a duration, so that their sum cannot overflow: 73 years.
	orderedPartMax = 1 << 61
	// sumMax bounds a duration whose parts are longer, or in another order: the longest wait.
	sumMax = 100 * 365 * 24 * time.Hour

	durationNumber = `(?:\d+\.?\d*|\.\d+)`
)

var (
	// durationPart matches a number with its unit, and what joins it to the next. It leaves out M, which may mean months.
	durationPart = regexp.MustCompile(`^([+-]?` + durationNumber + `) ?(?:((?i:weeks?|days?|hours?|hrs?|minutes?|mins?|seconds?|secs?|[wdhs]))|([mnuµμ]s|m))(?:,? and |,? )?`)
	shortPart    = regexp.MustCompile(`^(` + durationNumber + `)([mnuµμ]s|[wdhms])`)
)

// ParseDuration reads Go durations, and also days and weeks: 3d, 2w, 1w3d12h. It reads words, too: see ShortDuration.
func ParseDuration(s string) (Duration, error) {
	if d, ok := parseOrdered(s); ok {
		return d, nil // the usual case needs no regular expression
	}

	short := withoutWords(s)
	if d, ok := parseOrdered(short); ok {
		return d, nil
	}
	if d, ok := parseUnordered(short); ok {
		return d, nil
	}
	return 0, fmt.Errorf("%q is not a duration such as 90s, 1h30m or 3d", s)
}

// ShortDuration writes "1 hour and 30 minutes" as 1h30m, and 12h1d as 1d12h, which earlier releases read, too. Other
// strings stay as they are.
func ShortDuration(s string) string {
	short := withoutWords(s)
	if _, ok := parseOrdered(short); ok {
		return short
	}
	if d, ok := parseUnordered(short); ok {
		return d.InDays()
	}
	return short
}

func withoutWords(s string) string {
	var short strings.Builder
	for rest := strings.Join(strings.Fields(s), " "); rest != ""; {
		part := durationPart.FindStringSubmatch(rest)
		if part == nil {
			return s
		}

		unit := part[3]
		if word := part[2]; word != "" {
			unit = strings.ToLower(word[:1])
		}
		short.WriteString(part[1] + unit)
		rest = rest[len(part[0]):]
	}
	return short.String()
}

// parseOrdered reads weeks, then days, then a Go duration. All releases read this form.
func parseOrdered(s string) (Duration, bool) {
	var total time.Duration
	for _, unit := range []string{"w", "d"} {
		number, rest, found := strings.Cut(s, unit)
		if !found {
			continue
		}

		d, ok := parsePart(number, unit)
		if !ok || d > orderedPartMax {
			return 0, false
		}

		total += d
		s = rest
		if s == "" {
			return Duration(total), true
		}
	}

	d, err := time.ParseDuration(s)
	return Duration(total + d), err == nil && d <= orderedPartMax
}

// parseUnordered adds up parts in any order.
func parseUnordered(s string) (Duration, bool) {
	var total time.Duration
	for rest := strings.TrimPrefix(s, "+"); ; {
		part := shortPart.FindStringSubmatch(rest)
		if part == nil {
			return 0, false
		}

		d, ok := parsePart(part[1], part[2])
		if !ok || d > sumMax-total {
			return 0, false
		}

		total += d
		rest = rest[len(part[0]):]
		if rest == "" {
			return Duration(total), true
		}
	}
}

func parsePart(number, unit string) (time.Duration, bool) {
	var length time.Duration
	switch unit {
	case "w":
		length = 7 * 24 * time.Hour
	case "d":
		length = 24 * time.Hour
	default:
		d, err := time.ParseDuration(number + unit)
		return d, err == nil
	}

	n, err := strconv.ParseFloat(number, 64)
	nanoseconds := n * float64(length)
	return time.Duration(nanoseconds), err == nil && n >= 0 && nanoseconds <= float64(sumMax) // also false for NaN
}
