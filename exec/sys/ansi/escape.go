package ansi

import (
	"strings"
	"unicode/utf8"
)

// escapeSize returns the length of the control sequence with which a text begins, or 0 if it is incomplete.
func escapeSize(text string) int {
	if len(text) < 2 {
		return 0
	}
	switch text[1] {
	case '[': // up to a letter
		for i := 2; i < len(text); i++ {
			if text[i] < ' ' || text[i] > '?' {
				return i + 1
			}
		}
		return 0
	case ']', 'P', 'X', '^', '_': // a text for the terminal, such as its title, up to BEL or ESC \
		for i := 2; i < len(text); i++ {
			if text[i] == '\a' {
				return i + 1
			}
			if text[i] == '\x1b' && i+1 < len(text) {
				return i + 1 + min(1, strings.Count(text[i+1:i+2], "\\"))
			}
		}
		return 0
	case '(', ')', '*', '+', '#', '%', ' ': // one more character
		if len(text) < 3 {
			return 0
		}
		return 3
	}
	if text[1] < ' ' || text[1] > '~' {
		return 1
	}
	return 2
}

// Plain returns the text without control characters and control sequences.
func Plain(text string) string { return filter(Line(text), false) }

// Coloured returns a text that is safe to print on a terminal: of all control sequences, only colours are
// left, and the colours end with the text.
func Coloured(text string) string { return filter(Line(text), true) }

func filter(text string, colours bool) string {
	if strings.IndexFunc(text, isControl) < 0 {
		return text
	}
	var b strings.Builder
	var now style
	for len(text) > 0 {
		next := strings.IndexFunc(text, isControl)
		if next < 0 {
			next = len(text)
		}
		b.WriteString(text[:next])
		if text = text[next:]; text == "" {
			break
		}
		_, size := utf8.DecodeRuneInString(text)
		if text[0] == '\x1b' {
			size = max(1, escapeSize(text))
		}
		if parameters, found := strings.CutPrefix(text[:size], "\x1b["); found && colours && strings.HasSuffix(parameters, "m") {
			then := now.with(strings.TrimSuffix(parameters, "m"))
			b.WriteString(then.after(now))
			now = then
		}
		text = text[size:]
	}
	b.WriteString(style{}.after(now))
	return b.String()
}

// isControl says whether a character may control a terminal. Those from U+0080 to U+009F do so, too.
func isControl(r rune) bool { return r < ' ' && r != '\t' || r >= 0x7f && r < 0xa0 }
