package render

import (
	"testing"
	"time"
)

// truncate shortens a text to the width of its cell, and removes line breaks and control characters.
func TestTruncate(t *testing.T) {
	for _, test := range []struct{ in, want string }{
		{"", "-"},
		{"plain", "plain"},
		{"a\nb\tc\rd", "a b c d"},
		{"\x1b[31mred\x07", "?[31mred?"},
		{"élan vital", "élan vital"},
		{"ééééééééééé", "ééééééééé…"},
	} {
		if got := Truncate(test.in, 10); got != test.want {
			t.Errorf("truncate(%q) is %q, want %q", test.in, got, test.want)
		}
	}
}

// Span rounds a duration: the longer it is, the more.
func TestFormatSpan(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0:                                  "0s",
		7345 * time.Microsecond:            "7.3ms",
		1234 * time.Millisecond:            "1.2s",
		59999 * time.Millisecond:           "1m",
		200*time.Second + time.Millisecond: "3m20s",
		5*time.Hour + 725*time.Second:      "5h12m",
		29940992527500 * time.Microsecond:  "346d",
	} {
		if got := Span(d); got != want {
			t.Errorf("formatSpan(%v) is %s, want %s", d, got, want)
		}
	}
}
