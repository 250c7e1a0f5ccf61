package cli

import (
	"bytes"
	"testing"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// A terminal shows a progress bar while it grows, and the colours of the code. Nothing else that the code prints
// controls the terminal. A pipe gets the text of finished lines alone.
func TestFollowingOnATerminalAndInAPipe(t *testing.T) {
	for name, c := range map[string]struct {
		terminal bool
		want     string
	}{
		"terminal": {true, "T  stdout  \x1b[0;31mred\x1b[0m\n" + "20 %" + "\r\x1b[K" + "T  stderr  100 %\n"},
		"pipe":     {false, "T  stdout  red\nT  stderr  100 %\n"},
	} {
		t.Run(name, func(t *testing.T) {
			answers := []string{
				`{"lines":[{"time":"2026-12-24T18:00:00Z","stream":"stdout","text":"\u001b[2J\u001b[31mred\u001b]0;title\u0007"}],"live":[{"time":"2026-12-24T18:00:00Z","stream":"stderr","text":"20 %"}],"attempt":1,"status":"Processing","next":"1.1.3"}`,
				`{"lines":[{"time":"2026-12-24T18:00:00Z","stream":"stderr","text":"100 %"}],"attempt":1,"status":"Completed","next":"1.2.4","ended":true}`,
			}
			b := startBelfry(t)
			b.onRequest = func(string, []byte) string {
				answer := answers[0]
				answers = answers[1:]
				return answer
			}
			var out, errs bytes.Buffer
			term := &terminal.Terminal{Out: &out, Errs: &errs, Now: time.Now, IsTerminal: func(any) bool { return c.terminal }}
			status := cmdkit.Report(term, execute(t.Context(), term, []string{"belfry", "run", "logs", "run_01KAQ3V9M2Z8Y4T6R1W5X7FA1L", "--follow"}))
			got := bytes.ReplaceAll(out.Bytes(), []byte("2026-12-24T18:00:00.000Z"), []byte("T"))
			if string(got) != c.want || status != 0 || errs.Len() > 0 {
				t.Errorf("got status %d and %q, want 0 and %q: %s", status, got, c.want, &errs)
			}
		})
	}
}

func TestFollowingEndsWithWhyTheRunFailed(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string {
		return `{"lines":[],"attempt":2,"status":"Failed","ended":true,"error":{"type":"ValueError","message":"no","traceback":"line 2\nValueError: no\n"}}`
	}
	status, out, errs := run(t, "run", "logs", "run_01KAQ3V9M2Z8Y4T6R1W5X7FA1L", "--follow")
	if want := "belfry: attempt 2 failed: ValueError: no\nline 2\nValueError: no\n"; status != 0 || out != "" || errs != want {
		t.Errorf("got status %d, output %q and %q, want 0, no output and %q", status, out, errs, want)
	}
}
