package terminal

import (
	"io"
	"strings"
	"testing"
)

func guardedTerminal(out io.Writer, isTerminal bool) *Terminal {
	term := &Terminal{Out: out, Errs: out, IsTerminal: func(stream any) bool { return isTerminal && stream == out }}
	term.Guard()
	return term
}

func TestTheGuardEscapesOnlyWhatATerminalActsOn(t *testing.T) {
	const ordinary = "مرحبا\u061c שלום\u200f\u200e می\u200cخواهم 👩\u200d👧 ❤\ufe0f \ufffd\tÜ›\r\n"

	for name, c := range map[string]struct{ given, want string }{
		"ordinary text":          {ordinary, ordinary},
		"controls":               {"a\x1b[2J\u009b2J\x7f\a\rb", `a\u001b[2J\u009b2J\u007f\u0007\u000db`},
		"overrides, isolates":    {"\u202a\u202e\u2066\u2069", `\u202a\u202e\u2066\u2069`},
		"a backslash in JSON":    {`"\\` + "\u202e\"", `"\\\u202e"`},
		"bytes that are no text": {"a\x9b\xe2\x80b", "a\ufffd\ufffd\ufffdb"},
	} {
		var whole, split strings.Builder

		_ = guardedTerminal(&whole, true).Print(c.given)
		term := guardedTerminal(&split, false)
		for _, b := range []byte(c.given) {
			_, _ = term.Errs.Write([]byte{b})
		}

		if whole.String() != c.want || split.String() != c.want {
			t.Errorf("%s: got %q, and byte by byte %q, want %q", name, &whole, &split, c.want)
		}
	}
}

func TestDataIsExactUnlessItGoesToATerminal(t *testing.T) {
	const data = "a\u202e\x1b\n"

	for isTerminal, want := range map[bool]string{false: data, true: `a\u202e\u001b` + "\n"} {
		var out strings.Builder

		_, _ = io.WriteString(guardedTerminal(&out, isTerminal).DataOut(), data)

		if out.String() != want {
			t.Errorf("terminal %t: got %q, want %q", isTerminal, &out, want)
		}
	}
}

func TestOnlyColoursAndOwnSequencesPassTheGuard(t *testing.T) {
	var out strings.Builder
	term := guardedTerminal(&out, true)

	_ = term.PrintColoured("\x1b[31mred\u202e\x1b[2J\n")
	term.Progress("%s", "\x1b[2J")

	want := "\x1b[0;31mred\\u202e\x1b[0m\n" + "\r\x1b[Kbelfry: \x1b[?7l\\u001b[2J\x1b[?7h"
	if out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}
