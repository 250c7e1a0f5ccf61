// Package terminal prints to the standard streams and prompts the user.
package terminal

import (
	"bufio"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/mattn/go-isatty"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/ansi"
)

// EraseLine empties the line of the cursor, if it is written to an Exact stream.
const EraseLine = "\r\x1b[K"

// Terminal is where people type a command and read its answer. For scripts, its streams are files or pipes.
type Terminal struct {
	In        io.Reader
	Out, Errs io.Writer
	Now       func() time.Time // the clock of this machine, for flags such as --since
	// IsTerminal says whether a person is at a stream.
	IsTerminal func(stream any) bool
}

// IsTerminal reports whether a stream is a terminal.
func IsTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// Print writes texts to standard output, at once.
func (t *Terminal) Print(text ...string) error {
	_, err := fmt.Fprint(t.Out, strings.Join(text, ""))
	return err
}

// PrintJSON prints a response as Belfry sent it.
func (t *Terminal) PrintJSON(raw jsontext.Value) error { return t.Print(string(raw), "\n") }

// PrintAsJSON prints a value of this program.
func (t *Terminal) PrintAsJSON(v any) error {
	raw, err := json.Marshal(v, render.Lenient())
	if err != nil {
		return err
	}
	return t.PrintJSON(raw)
}

// PrintLine writes a line of a function's output with its time, stream and extra fields.
func (t *Terminal) PrintLine(line eventlog.LogLine) error {
	return t.PrintColoured(fmt.Sprintf("%s  %-6s  %s%s\n", line.Time, line.Stream, t.Shown(line.Text), render.Extra(line.ExtraJSON())))
}

// PrintText writes a line of a function's output without its time.
func (t *Terminal) PrintText(line eventlog.LogLine) error {
	return t.PrintColoured(t.Shown(line.Text) + "\n")
}

// Shown is a line of output as people see it. A terminal gets its colours, and nothing else that would
// control it, since functions print what they like.
func (t *Terminal) Shown(text string) string {
	if t.IsTerminal(t.Out) {
		return ansi.Coloured(text)
	}
	return ansi.Plain(text)
}

// Note writes a line to standard error.
func (t *Terminal) Note(format string, args ...any) {
	lines := strings.FieldsFunc(fmt.Sprintf(format, args...), func(r rune) bool { return r == '\n' || r == '\r' })
	_, _ = fmt.Fprintln(t.Errs, "belfry: "+ansi.Plain(strings.Join(lines, "; "))) // a failure cannot be reported elsewhere
}

// Confirm asks a person. Every answer except yes means no, and so does an interrupt.
func (t *Terminal) Confirm(ctx context.Context, question string) bool {
	_, _ = fmt.Fprintf(t.Errs, "belfry: %s [y/N] ", question) // if the question cannot be printed, no answer comes
	answered := make(chan string, 1)
	go func() {
		answer, _ := bufio.NewReader(t.In).ReadString('\n')
		answered <- strings.ToLower(strings.TrimSpace(answer))
	}()
	select {
	case answer := <-answered:
		return answer == "y" || answer == "yes"
	case <-ctx.Done():
		return false
	}
}

// Progress prints the progress on a terminal, always in the same line. It does not wrap, since only one line can be erased.
func (t *Terminal) Progress(format string, args ...any) {
	if t.IsTerminal(t.Errs) {
		text := ansi.Visible(fmt.Sprintf(format, args...))
		_, _ = fmt.Fprint(Exact(t.Errs), EraseLine, "belfry: \x1b[?7l", text, "\x1b[?7h")
	}
}

// EndProgress removes the line of progress.
func (t *Terminal) EndProgress() {
	if t.IsTerminal(t.Errs) {
		_, _ = fmt.Fprint(Exact(t.Errs), EraseLine)
	}
}

// NoteHistory says that a response lacks what was before a time. It says nothing for 0.
func (t *Terminal) NoteHistory(since eventlog.Time) {
	if since != 0 {
		t.Note("history begins at %s: runs and items that ended before then were pruned", render.Time(since))
	}
}

// PrintRecord prints each field of one record.
func (t *Terminal) PrintRecord(raw jsontext.Value) error { return t.PrintRecordWith(raw, nil) }

// PrintRecordWith is PrintRecord with texts in place of the values of some fields.
func (t *Terminal) PrintRecordWith(raw jsontext.Value, inWords map[string]string) error {
	text, err := render.Record(raw, inWords)
	if err != nil {
		return err
	}

	return t.Print(text)
}
