package terminal

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"
)

// secretBytesMax bounds the line that AskSecret reads from a pipe. A token has at most 135 bytes.
const secretBytesMax = 1024

// AskSecret reads one line. A terminal shows a prompt, and hides what the person types.
func (t *Terminal) AskSecret(ctx context.Context, name string) (string, error) {
	read := func() ([]byte, error) { return bufio.NewReader(io.LimitReader(t.In, secretBytesMax)).ReadBytes('\n') }
	if f, ok := t.In.(*os.File); ok && t.IsTerminal(f) {
		fd := int(f.Fd())
		before, err := term.GetState(fd)
		if err != nil {
			return "", err
		}
		defer term.Restore(fd, before)                   //nolint:errcheck // after an interrupt, the echo would stay off
		defer fmt.Fprintln(t.Errs)                       //nolint:errcheck // it only ends the line of the prompt
		_, _ = fmt.Fprintf(t.Errs, "belfry: %s: ", name) // likewise
		read = func() ([]byte, error) { return term.ReadPassword(fd) }
	}
	typed := make(chan []byte, 1)
	go func() {
		line, _ := read() // the caller refuses an empty or partial secret
		typed <- line
	}()
	select {
	case line := <-typed:
		return strings.TrimSpace(strings.TrimPrefix(string(line), "\uFEFF")), nil
	case <-ctx.Done():
		return "", errInterrupted
	}
}
