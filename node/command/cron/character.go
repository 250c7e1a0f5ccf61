package cron

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
)

// withoutLineEnds replaces the line ends around an expression, which files and clipboards add. Spaces take their place,
// so that errors name the position in what was written.
func withoutLineEnds(expression string) string {
	const around = " \t\r\n"
	begin := len(expression) - len(strings.TrimLeft(expression, around))
	text := strings.Trim(expression, around)
	return strings.Repeat(" ", begin) + text + strings.Repeat(" ", len(expression)-begin-len(text))
}

// foreign names a character that no expression has, since many look like one that is right, or like none at all.
func foreign(c rune) string {
	const fullWidth = '！' - '!' // full-width forms follow the order of ASCII
	what, instead := "", "use digits, names and * , - /"
	switch {
	case c == '\n' || c == '\r':
		what, instead = "a line end", "write one schedule in one line"
	case c == unicode.ReplacementChar:
		what, instead = "which stands for damaged text", "type the schedule again"
	case unicode.IsSpace(c):
		what, instead = "a special space", "write a plain one"
		if c == '\u00a0' {
			what = "a no-break space"
		}
	case unicode.In(c, unicode.Cc, unicode.Cf):
		what, instead = "which is invisible", "take it out"
	case unicode.Is(unicode.Pd, c) || c == '−':
		what, instead = "a long dash", "write -"
	case unicode.In(c, unicode.Pi, unicode.Pf):
		what, instead = "a quotation mark", "take it out"
	case c > fullWidth+' ' && c <= fullWidth+'~':
		what, instead = "a wide character", "write "+string(c-fullWidth)
	case c == '∗' || c == '×':
		what, instead = "which is no asterisk", "write *"
	}
	name := fmt.Sprintf("%U", c)
	if unicode.IsGraphic(c) && !unicode.IsSpace(c) {
		name = strconv.Quote(string(c))
	}
	if what != "" {
		name += ", " + what
	}
	return "a schedule cannot contain the character " + name + ": " + instead
}
