package terminal

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
	"unicode/utf8"

	"golang.org/x/term"
)

// pasteGap is the silence after a line break that makes it the key Enter. Within a paste, the next line follows at once.
const pasteGap = 300 * time.Millisecond

// The keys that a terminal in raw mode leaves to the program.
const (
	keyInterrupt = 0x03
	keyEnd       = 0x04
	keyBackspace = 0x08
	keyClear     = 0x15
	keyEscape    = 0x1b
	keyDelete    = 0x7f
)

var errInterrupted = errors.New("interrupted: nothing was sent")

// AskHidden prompts at a terminal, and reads a text without echo. Unlike AskSecret it takes all lines of a paste, which
// the shell would otherwise run, and lines of any length. The text includes its last line break.
func (t *Terminal) AskHidden(ctx context.Context, prompt string) ([]byte, error) {
	if f, ok := t.In.(*os.File); ok {
		before, err := term.MakeRaw(int(f.Fd()))
		if err != nil {
			return nil, err
		}
		defer term.Restore(int(f.Fd()), before) //nolint:errcheck // nothing else could turn the echo on
	}

	_, _ = fmt.Fprintf(t.Errs, "belfry: %s: ", prompt) // a failure cannot be reported elsewhere
	defer fmt.Fprint(t.Errs, "\r\n")                   //nolint:errcheck // likewise

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	keys := make(chan byte)
	go sendKeys(ctx, t.In, keys)

	text, err := readUntilEnter(ctx, keys)
	if bytes.IndexByte(text, keyEscape) >= 0 {
		return nil, errors.New("the input has an arrow key or Escape, so nothing was sent: enter it again")
	}
	return text, err
}

// sendKeys sends each line break as \n. It closes keys at the end of the input.
func sendKeys(ctx context.Context, in io.Reader, keys chan<- byte) {
	defer close(keys)

	reader := bufio.NewReader(in)
	afterReturn := false
	for {
		key, err := reader.ReadByte()
		if err != nil {
			return
		}

		endsCRLF := afterReturn && key == '\n'
		afterReturn = key == '\r'
		if endsCRLF {
			continue
		}
		if afterReturn {
			key = '\n'
		}

		select {
		case keys <- key:
		case <-ctx.Done():
			return
		}
	}
}

func readUntilEnter(ctx context.Context, keys <-chan byte) ([]byte, error) {
	var text []byte
	for {
		var entered <-chan time.Time
		if bytes.HasSuffix(text, []byte("\n")) && !endsWithinPEM(text) {
			entered = time.After(pasteGap)
		}

		select {
		case <-ctx.Done():
			return nil, errInterrupted
		case <-entered:
			return text, nil
		case key, open := <-keys:
			if !open || key == keyInterrupt {
				return nil, errInterrupted
			}
			if key == keyEnd {
				return text, nil
			}
			text = applyKey(text, key)
		}
	}
}

func applyKey(text []byte, key byte) []byte {
	switch key {
	case keyClear:
		return nil
	case keyBackspace, keyDelete:
		_, size := utf8.DecodeLastRune(text)
		return text[:len(text)-size]
	}
	return append(text, key)
}

func endsWithinPEM(text []byte) bool {
	return bytes.Count(text, []byte("-----BEGIN ")) > bytes.Count(text, []byte("-----END "))
}
