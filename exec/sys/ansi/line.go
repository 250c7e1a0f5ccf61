package ansi

import (
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// columnsMax bounds the place of the cursor, so that a short control sequence cannot make a long line.
const columnsMax = 1000

// rewrites matches what goes back in a line. Without it, a terminal shows the line as it was written.
var rewrites = regexp.MustCompile("[\r\b]|\x1b\\[[0-9]*[DG]")

// cell is a character with its style.
type cell struct {
	char  rune
	style style
}

// screen is a line on a terminal.
type screen struct {
	cells  []cell
	column int // of the cursor; it may be beyond the last cell
	style  style
}

// Line returns what a terminal shows in the end, with its colours as control sequences. A line that does
// not go back stays as it is.
func Line(text string) string {
	text = strings.TrimRight(text, "\r")
	if !strings.ContainsAny(text, "\r\b\x1b") || !rewrites.MatchString(text) {
		return text
	}
	var s screen
	s.write(text)
	return strings.TrimRight(s.text(), " ") // programs clear the rest of a line with spaces
}

// Fold shortens the beginning of a line. More text after it leads to the same Line as before.
func Fold(text string) string {
	if !strings.ContainsAny(text, "\r\b\x1b") || !rewrites.MatchString(text) {
		return text
	}
	var s screen
	rest := s.write(text)
	shown := s.text()
	if s.column != len(s.cells) {
		shown += "\x1b[" + strconv.Itoa(s.column+1) + "G"
	}
	return shown + s.style.after(style{}) + rest
}

// write adds text, and returns an incomplete character or control sequence at its end.
func (s *screen) write(text string) (rest string) {
	for len(text) > 0 {
		if !utf8.FullRuneInString(text) {
			return text
		}
		char, size := utf8.DecodeRuneInString(text)
		if char == '\x1b' {
			if size = escapeSize(text); size == 0 {
				return text
			}
			s.control(text[:size])
			text = text[size:]
			continue
		}
		text = text[size:]
		switch {
		case char == '\r':
			s.column = 0
		case char == '\b':
			s.column = max(0, s.column-1)
		case char >= ' ' && char != 0x7f || char == '\t':
			s.put(char)
		}
	}
	return ""
}

func (s *screen) put(char rune) {
	for len(s.cells) <= s.column {
		s.cells = append(s.cells, cell{char: ' '})
	}
	s.cells[s.column] = cell{char, s.style}
	s.column++
}

// control obeys a control sequence, and ignores those that do more than a progress bar needs.
func (s *screen) control(sequence string) {
	parameters, found := strings.CutPrefix(sequence, "\x1b[")
	if !found {
		return
	}
	action := parameters[len(parameters)-1]
	parameters = parameters[:len(parameters)-1]
	n, _ := strconv.Atoi(parameters) // 0 is the default
	last := max(columnsMax, len(s.cells))
	switch action {
	case 'm':
		s.style = s.style.with(parameters)
	case 'C':
		s.column = min(s.column+max(min(n, last), 1), last)
	case 'D':
		s.column = max(0, s.column-max(n, 1))
	case 'G':
		s.column = min(max(n, 1)-1, last)
	case 'K', 'J':
		s.clear(n)
	}
}

// clear clears the line from the cursor on (0), up to the cursor (1), or whole (2).
func (s *screen) clear(what int) {
	switch what {
	case 0:
		s.cells = s.cells[:min(s.column, len(s.cells))]
	case 1:
		for i := range min(s.column+1, len(s.cells)) {
			s.cells[i] = cell{char: ' '}
		}
	default:
		s.cells = s.cells[:0]
	}
}

func (s *screen) text() string {
	var b strings.Builder
	var now style
	for _, c := range s.cells {
		b.WriteString(c.style.after(now))
		b.WriteRune(c.char)
		now = c.style
	}
	b.WriteString(style{}.after(now))
	return b.String()
}
