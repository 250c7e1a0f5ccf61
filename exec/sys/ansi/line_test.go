package ansi_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/sys/ansi"
)

// A line looks as on a terminal after a program has written it.
func TestALineIsWhatATerminalShows(t *testing.T) {
	for name, c := range map[string]struct{ written, shown string }{
		"ordinary text":                     {"a\tb ", "a\tb "},
		"colours alone change nothing":      {"\x1b[32mgreen\x1b[0m", "\x1b[32mgreen\x1b[0m"},
		"a line end of Windows":             {"text\r", "text"},
		"a progress bar":                    {"\r0 %\r20 %\r100 %", "100 %"},
		"a shorter text covers a part":      {"loading\rok", "okading"},
		"tqdm":                              {"\r 50%|##  | 1/2\r100%|####| 2/2", "100%|####| 2/2"},
		"spaces clear the rest":             {"\rloading\rdone   ", "done"},
		"pip clears the line":               {"\r\x1b[2K  a.whl 1 MB\r\x1b[2K  b.whl 2 MB", "  b.whl 2 MB"},
		"npm moves to the first column":     {"⠙\x1b[1G\x1b[0K⠹\x1b[1G\x1b[0Kadded 3 packages", "added 3 packages"},
		"letters of several bytes":          {"\rhé", "hé"},
		"a spinner with backspaces":         {"wait |\b/\b-\b\\\bdone", "wait done"},
		"the cursor moves":                  {"abcdef\x1b[4DX\x1b[1CY", "abXdYf"},
		"the beginning is cleared":          {"abcdef\x1b[4D\x1b[1K", "   def"},
		"a colour of the last state":        {"\r\x1b[31m0 %\x1b[0m\r\x1b[1;32m100 %\x1b[0m", "\x1b[0;1;32m100 %\x1b[0m"},
		"the cursor cannot go far":          {"\x1b[999999999999999999999G\x1b[999999999Cx", strings.Repeat(" ", 1000) + "x"},
		"the title of the window is hidden": {"a\r\x1b]0;title\ab", "b"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := ansi.Line(c.written); got != c.shown {
				t.Errorf("got %q, want %q", got, c.shown)
			}
			// A line may be folded at any place.
			for at := range c.written {
				folded := ansi.Fold(c.written[:at]) + c.written[at:]
				if got := ansi.Line(folded); ansi.Plain(got) != ansi.Plain(c.shown) {
					t.Fatalf("folded after %d bytes to %q: got %q, want %q", at, folded, got, c.shown)
				}
			}
		})
	}
}

func TestFoldingKeepsOnlyTheLastState(t *testing.T) {
	bar := ""
	for range 1000 {
		bar = ansi.Fold(bar + "\r\x1b[32m" + strings.Repeat("#", 40))
	}
	if len(bar) > 100 {
		t.Errorf("a bar of 40 characters takes %d bytes after 1000 steps: %q", len(bar), bar)
	}
}

// Functions print what they like. A terminal gets only their colours, and programs get the text alone.
func TestOnlyColoursReachATerminal(t *testing.T) {
	for name, c := range map[string]struct{ written, coloured, plain string }{
		"text":                        {"héllo\tthere", "héllo\tthere", "héllo\tthere"},
		"colours that end":            {"\x1b[1;31mbad\x1b[0m!", "\x1b[0;1;31mbad\x1b[0m!", "bad!"},
		"colours that do not end":     {"\x1b[38;5;208mbad", "\x1b[0;38;5;208mbad\x1b[0m", "bad"},
		"an unknown colour":           {"\x1b[38;5;999;5mx", "x", "x"},
		"the screen is cleared":       {"a\x1b[2J\x1b[Hb", "ab", "ab"},
		"the title of the window":     {"a\x1b]0;sudo\ab\x1b]0;sudo\x1b\\c", "abc", "abc"},
		"a question to the terminal":  {"a\x1b[6n\x1bc\x05b", "ab", "ab"},
		"control characters of 8 bit": {"a\u009b2Jb\x7f\a", "a2Jb", "a2Jb"},
		"an incomplete sequence":      {"a\x1b[3", "a[3", "a[3"},
		"a progress bar":              {"\r1 %\r\x1b[32m2 %", "\x1b[0;32m2 %\x1b[0m", "2 %"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := ansi.Coloured(c.written); got != c.coloured {
				t.Errorf("a terminal gets %q, want %q", got, c.coloured)
			}
			if got := ansi.Plain(c.written); got != c.plain {
				t.Errorf("a program gets %q, want %q", got, c.plain)
			}
		})
	}
}
