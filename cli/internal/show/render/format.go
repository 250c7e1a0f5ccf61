package render

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Count returns a number with its noun, such as "1 run" or "2 runs".
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return strconv.Itoa(n) + " " + noun + "s"
}

// Until is " until" and the time; "" for none.
func Until(t eventlog.Time) string {
	if t == 0 {
		return ""
	}
	return " until " + Time(t)
}

// Bytes rounds a size for people.
func Bytes[N ~int64 | ~uint64](bytes N) string {
	size := float64(bytes)
	units := []string{"B", "KiB", "MiB", "GiB", "TiB"}
	for size >= 1024 && len(units) > 1 {
		size /= 1024
		units = units[1:]
	}
	return strings.TrimSuffix(strconv.FormatFloat(size, 'f', 1, 64), ".0") + " " + units[0]
}

// ShellWord quotes a word if a shell would change it.
func ShellWord(word string) string {
	if strings.ContainsAny(word, " '\"\\$`&|;<>()*?[]{}#~!") {
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
	return word
}

// Time formats a time for a table, without milliseconds.
func Time(t eventlog.Time) string {
	if t == 0 {
		return ""
	}
	return t.Std().Format(time.RFC3339)
}

// Span formats a duration for a table, and rounds it.
func Span(d time.Duration) string {
	const day = 24 * time.Hour
	unit := 100 * time.Microsecond
	switch {
	case d >= day:
		return fmt.Sprintf("%dd", d/day)
	case d >= time.Hour:
		unit = time.Minute
	case d >= time.Minute:
		unit = time.Second
	case d >= time.Second:
		unit = 100 * time.Millisecond
	}
	return eventlog.Duration(d.Round(unit)).String()
}

// NameOrID returns the name of a record, or its id if the name is unknown.
func NameOrID(ref eventlog.Ref) string { return cmp.Or(ref.Name, ref.ID) }

// YesNo formats a boolean for a table.
func YesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}
