package python

import (
	"bytes"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/belfryhq/belfry/exec/sys/ansi"
	"github.com/belfryhq/belfry/exec/wire"
)

// splitter divides the text of one stream into lines.
type splitter struct {
	stream  string
	secrets mask
	rest    []byte    // Invariant: holds no newline, and less than lineBytesMax
	since   time.Time // when the first text of rest came
	record  logRecord // that the text belongs to
	last    string    // the last line of the run that may say why it fails
}

// write adds text that came at t, and calls line for each line that it completes.
func (s *splitter) write(t time.Time, text []byte, line func(wire.LogLine)) {
	for len(text) > 0 {
		end := bytes.IndexByte(text, '\n')
		if len(s.rest) == 0 {
			s.since = t
		}
		if end < 0 {
			s.rest = append(s.rest, text...)
			s.cut(line)
			return
		}
		s.rest = append(s.rest, text[:end]...)
		text = text[end+1:]
		s.cut(line)
		s.emit(len(s.rest), line)
	}
}

// flush calls line for the last line if it has no newline.
func (s *splitter) flush(line func(wire.LogLine)) {
	if len(s.rest) > 0 {
		s.emit(len(s.rest), line)
	}
}

// cut divides a line that is too long. It never cuts through a rune or a secret. Of a progress bar, it
// keeps only what a terminal shows.
func (s *splitter) cut(line func(wire.LogLine)) {
	if len(s.rest) >= lineBytesMax {
		if folded := ansi.Fold(s.secrets.Text(string(s.rest))); len(folded) <= lineBytesMax/2 {
			s.rest = []byte(folded)
		}
	}
	for len(s.rest) >= lineBytesMax {
		if !s.secrets.None() {
			if s.rest = []byte(s.secrets.Text(string(s.rest))); len(s.rest) < lineBytesMax {
				return
			}
		}
		end := min(lineBytesMax, len(s.rest)) - 1 - min(s.secrets.Longest(), lineBytesMax/2)
		for least := end - utf8.UTFMax; end > least+1 && !utf8.RuneStart(s.rest[end]); {
			end--
		}
		s.emit(end, line)
	}
}

func (s *splitter) emit(n int, line func(wire.LogLine)) {
	l := wire.LogLine{Time: s.since.UTC(), Stream: s.stream, Text: s.shown(s.rest[:n])}
	l.Level = s.record.level
	l.Extra = maskExtra(s.secrets, s.record.extra)

	s.record.extra = nil
	s.rest = append(s.rest[:0], s.rest[n:]...)

	telling := s.stream != "log" || !strings.HasPrefix(l.Text, "INFO ") && !strings.HasPrefix(l.Text, ownWarning)
	if telling && strings.TrimSpace(l.Text) != "" {
		s.last = l.Text
	}
	line(l)
}

// shown returns what a terminal shows of a text, without secrets. They are masked first, so that nothing
// can cover a part of one, and again, because what covers something may complete one.
func (s *splitter) shown(text []byte) string {
	written := s.secrets.Text(strings.ToValidUTF8(string(text), "\uFFFD"))
	shown := ansi.Line(written)
	if len(shown) == len(written) {
		return shown
	}
	return s.secrets.Text(shown)
}

// unfinished returns what the code has printed since the last newline. Its text is empty if that is nothing.
func (s *splitter) unfinished() wire.LogLine {
	text := s.secrets.Begun(s.shown(s.rest))
	if len(text) > liveBytesMax {
		text = "…" + strings.ToValidUTF8(text[len(text)-liveBytesMax:], "")
	}
	return wire.LogLine{Time: s.since.UTC(), Stream: s.stream, Text: text}
}
