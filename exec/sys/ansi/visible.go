package ansi

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// IsActive reports whether a terminal may act on a character instead of showing it: a control character, or one that
// overrides the direction of the text after it. Ordinary Arabic, Hebrew, Persian and emoji text has marks of direction
// and joiners, so those are not active.
func IsActive(r rune) bool {
	return unicode.IsControl(r) || r >= '\u202a' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069'
}

// Visible writes each active character as JSON would, such as \u001b, except tabs and line ends. JSON therefore stays
// valid, and keeps its meaning. A byte that is not UTF-8 becomes U+FFFD, since some terminals take it for a control.
func Visible(text string) string {
	var visible strings.Builder
	copied := 0
	for at, r := range text {
		replacement := ""
		size := utf8.RuneLen(r)
		switch {
		case r >= ' ' && r <= '~', r == '\n', r == '\t', strings.HasPrefix(text[at:], "\r\n"):
			continue
		case IsActive(r):
			replacement = fmt.Sprintf(`\u%04x`, r)
		case r == utf8.RuneError && !strings.HasPrefix(text[at:], string(r)):
			replacement = string(r)
			size = 1
		default:
			continue
		}

		visible.WriteString(text[copied:at])
		visible.WriteString(replacement)
		copied = at + size
	}

	if copied == 0 {
		return text
	}
	return visible.String() + text[copied:]
}
