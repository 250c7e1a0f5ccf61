package terminal_test

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

func TestHiddenInput(t *testing.T) {
	for name, c := range map[string]struct {
		typed         []string // with a second between them
		want, refusal string
	}{
		"Enter ends a line":           {typed: []string{"ab", "c\r"}, want: "abc\n"},
		"a paste keeps all its lines": {typed: []string{"{\r\n\r\n}", "\r"}, want: "{\n\n}\n"},
		"a slow PEM is read in full":  {typed: []string{"-----BEGIN X-----\r", "a\r", "-----END X-----\r"}, want: "-----BEGIN X-----\na\n-----END X-----\n"},
		"mistakes can be deleted":     {typed: []string{"\x7fwrong\x15aü\x7fb\x04"}, want: "ab"},
		"Ctrl-C gives up":             {typed: []string{"abc\x03"}, refusal: "interrupted"},
		"an arrow key is refused":     {typed: []string{"ac\x1b[Db\r"}, refusal: "arrow key"},
	} {
		synctest.Test(t, func(t *testing.T) {
			in, keyboard := io.Pipe()
			defer in.Close()
			go func() {
				for _, keys := range c.typed {
					time.Sleep(time.Second)
					io.WriteString(keyboard, keys)
				}
			}()

			got, err := (&terminal.Terminal{In: in, Errs: io.Discard}).AskHidden(t.Context(), "value")
			if string(got) != c.want || (err != nil) != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s: got %q, %v; want %q, %q", name, got, err, c.want, c.refusal)
			}
		})
	}
}
