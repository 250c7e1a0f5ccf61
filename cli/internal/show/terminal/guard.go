package terminal

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/belfryhq/belfry/exec/sys/ansi"
)

// Guard makes Out and Errs escape all characters on which a terminal would act, so that no command has to remember it.
// Pipes get the same text, since they often end in a terminal. Exact, DataOut and PrintColoured are the ways around it.
func (t *Terminal) Guard() {
	t.Out = &guarded{stream: Exact(t.Out)}
	t.Errs = &guarded{stream: Exact(t.Errs)}

	isTerminal := t.IsTerminal
	t.IsTerminal = func(stream any) bool {
		if w, ok := stream.(*guarded); ok {
			return isTerminal(w.stream)
		}
		return isTerminal(stream)
	}
}

// Exact returns a stream without its guard, for this program's own control sequences.
func Exact(stream io.Writer) io.Writer {
	if w, ok := stream.(*guarded); ok {
		return w.stream
	}
	return stream
}

// DataOut is standard output for data, such as code or a file. A file or a pipe gets its exact bytes.
func (t *Terminal) DataOut() io.Writer {
	if t.IsTerminal(t.Out) {
		return t.Out
	}
	return Exact(t.Out)
}

// PrintData is Print to DataOut.
func (t *Terminal) PrintData(text string) error {
	_, err := fmt.Fprint(t.DataOut(), text)
	return err
}

// PrintColoured is Print for lines whose colours a terminal should get.
func (t *Terminal) PrintColoured(text string) error {
	lines := strings.Split(text, "\n")
	for n, line := range lines {
		parts := strings.Split(t.Shown(line), "\x1b") // each ESC that is left begins a colour
		for i, part := range parts {
			parts[i] = ansi.Visible(part)
		}
		lines[n] = strings.Join(parts, "\x1b")
	}

	_, err := fmt.Fprint(Exact(t.Out), strings.Join(lines, "\n"))
	return err
}

// guarded is a stream that gets only visible text. It is safe for concurrent use.
type guarded struct {
	stream io.Writer

	mu   sync.Mutex
	rest string // the start of a character or of CRLF, with which the last write ended
}

func (w *guarded) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	text := w.rest + string(p)
	end := completeLength(text)
	w.rest = text[end:]

	if _, err := w.stream.Write([]byte(ansi.Visible(text[:end]))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// completeLength is the length of a text without an end whose meaning depends on the next write.
func completeLength(text string) int {
	for at := max(0, len(text)-utf8.UTFMax+1); at < len(text); at++ {
		if !utf8.FullRuneInString(text[at:]) {
			return at
		}
	}
	return len(strings.TrimSuffix(text, "\r"))
}
