package triggercmd

import (
	"strings"
	"unicode"
)

// fieldsMin is one less than an expression has, because people forget one.
const fieldsMin = 4

// isExpression tells a cron expression from the name of a trigger. It also accepts invalid
// ones, such as H/15 or a line of a crontab: Belfry's error about them is more helpful than
// "there is no trigger". Use the id of a trigger whose name looks like an expression.
func isExpression(s string) bool {
	words := strings.Fields(s)
	if len(words) == 0 {
		return false
	}
	first := strings.ToUpper(strings.TrimLeft(words[0], `"'`))
	for _, begin := range []string{"@", "CRON_TZ=", "TZ=", "CRON(", "RATE("} {
		if strings.HasPrefix(first, begin) {
			return true
		}
	}
	fields, stars := 0, 0
	for _, word := range words[:min(len(words), 7)] { // Quartz has seven
		if isField(strings.Trim(word, `"'`)) {
			fields++
			stars += strings.Count(word, "*")
		}
	}
	if !isField(first) {
		return len(words) >= fieldsMin && stars > 1 // 8:00 * * *
	}
	return fields >= fieldsMin || fields == len(words) && stars > 0
}

// isField reports whether a word may be a field of an expression in any dialect of cron.
func isField(word string) bool {
	if word == "" {
		return false
	}
	for part := range strings.FieldsFuncSeq(strings.ToUpper(word), func(r rune) bool {
		return strings.ContainsRune("*,-/?#()0123456789", r) || unicode.In(r, unicode.Pd, unicode.Cf) // Belfry names a long dash
	}) {
		if part != "H" && part != "L" && part != "W" && part != "LW" && !strings.Contains(" JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC SUN MON TUE WED THU FRI SAT ", " "+part+" ") {
			return false
		}
	}
	return true
}
