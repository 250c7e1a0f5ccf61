package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/mattn/go-isatty"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/ansi"
)

// terminal is where people type a command and read its answer. For scripts, its streams are files or pipes.
type terminal struct {
	in        io.Reader
	out, errs io.Writer
	now       func() time.Time // the clock of this machine, for flags such as --since
	// isTerminal says whether a person is at a stream.
	isTerminal func(stream any) bool
}

func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// print writes texts to standard output, at once.
func (t *terminal) print(text ...string) error {
	_, err := fmt.Fprint(t.out, strings.Join(text, ""))
	return err
}

// printJSON prints an answer exactly as Belfry sent it.
func (t *terminal) printJSON(raw jsontext.Value) error { return t.print(string(raw), "\n") }

// printAsJSON prints a value of this program.
func (t *terminal) printAsJSON(v any) error {
	raw, err := json.Marshal(v, lenient())
	if err != nil {
		return err
	}
	return t.printJSON(raw)
}

// printLine writes a line of a function's output with its time and stream.
func (t *terminal) printLine(line eventlog.LogLine) error {
	return t.print(fmt.Sprintf("%s  %-6s  %s\n", line.Time, line.Stream, t.shown(line.Text)))
}

// printText writes a line of a function's output without its time.
func (t *terminal) printText(line eventlog.LogLine) error { return t.print(t.shown(line.Text), "\n") }

// shown is a line of output as people see it. A terminal gets its colours, and nothing else that would
// control it, since functions print what they like.
func (t *terminal) shown(text string) string {
	if t.isTerminal(t.out) {
		return ansi.Coloured(text)
	}
	return ansi.Plain(text)
}

// note writes a line to standard error.
func (t *terminal) note(format string, args ...any) {
	lines := strings.FieldsFunc(fmt.Sprintf(format, args...), func(r rune) bool { return r == '\n' || r == '\r' })
	_, _ = fmt.Fprintln(t.errs, "belfry: "+ansi.Plain(strings.Join(lines, "; "))) // a failure cannot be reported elsewhere
}

// confirm asks a person. Every answer except yes means no, and so does an interrupt.
func (t *terminal) confirm(ctx context.Context, question string) bool {
	_, _ = fmt.Fprintf(t.errs, "belfry: %s [y/N] ", question) // if the question cannot be printed, no answer comes
	answered := make(chan string, 1)
	go func() {
		answer, _ := bufio.NewReader(t.in).ReadString('\n')
		answered <- strings.ToLower(strings.TrimSpace(answer))
	}()
	select {
	case answer := <-answered:
		return answer == "y" || answer == "yes"
	case <-ctx.Done():
		return false
	}
}

// progress prints the progress on a terminal, always in the same line.
func (t *terminal) progress(format string, args ...any) {
	if t.isTerminal(t.errs) {
		_, _ = fmt.Fprintf(t.errs, "\r\x1b[Kbelfry: "+format, args...)
	}
}

// endProgress removes the line of progress.
func (t *terminal) endProgress() {
	if t.isTerminal(t.errs) {
		_, _ = fmt.Fprint(t.errs, "\r\x1b[K")
	}
}
