package cmdkit

import (
	"context"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/connection"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/terminal"
	"github.com/belfryhq/belfry/cli/internal/textfile"
)

// AskAndPrint sends a request and prints the answer.
func AskAndPrint[A any](ctx context.Context, s *Session, entity, verb string, req any, print func(A) error) error {
	raw, err := s.Conn.Ask(ctx, entity, verb, req)
	if err != nil {
		return err
	}
	return PrintResponse(s, raw, print)
}

// PrintResponse prints an answer: with -o json as Belfry sent it, else with print.
func PrintResponse[A any](s *Session, raw jsontext.Value, print func(A) error) error {
	if s.Line.JSON() {
		return s.Term.PrintJSON(raw)
	}
	answer, err := lenient.Decode[A](raw)
	if err != nil {
		return err
	}
	return print(answer)
}

// Session is one command that runs.
type Session struct {
	Line    *CommandLine
	Conn    *connection.Connection
	Term    *terminal.Terminal
	Files   textfile.Reader
	Version string
}

func newSession(flags *cli.Context, t *terminal.Terminal, version string) *Session {
	files := textfile.Reader{Stdin: t.In, Interrupted: flags.Done()}
	return &Session{
		Line:    &CommandLine{Flags: flags, Files: files, Now: t.Now},
		Conn:    connection.New(flags),
		Term:    t,
		Files:   files,
		Version: version,
	}
}

// NoteWarnings says what may keep new code from working.
func NoteWarnings(s *Session, note string) {
	for warning := range strings.Lines(note) {
		s.Term.Note("%s", strings.Replace(warning, "cancel it, then retry it with keep_steps", "belfry run cancel RUN, then belfry run retry RUN --keep-steps", 1))
	}
}
