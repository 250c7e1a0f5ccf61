package cmdkit

import (
	"context"
	"encoding/json/jsontext"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// Session is one command that runs. It has no access to flags: those are in the command's options.
type Session struct {
	Command string // such as "belfry item list"
	Args    []string
	JSON    bool   // -o json
	Version string // of this program

	Conn  *connection.Connection
	Term  *terminal.Terminal
	Files input.Reader
}

func (p *program) newSession(parsed *cli.Context) *Session {
	return &Session{
		Command: parsed.Command.HelpName,
		Args:    parsed.Args().Slice(),
		JSON:    p.globals.output == outputJSON,
		Version: p.version,
		Conn:    connection.New(p.globals.conn),
		Term:    p.term,
		Files:   p.files(parsed),
	}
}

// Arg returns the first argument, or "".
func (s *Session) Arg() string {
	if len(s.Args) == 0 {
		return ""
	}
	return s.Args[0]
}

// AskAndPrint sends a request and prints the response.
func AskAndPrint[A any](ctx context.Context, s *Session, entity, verb string, req any, print func(A) error) error {
	raw, err := s.Conn.Ask(ctx, entity, verb, req)
	if err != nil {
		return err
	}
	return PrintResponse(s, raw, print)
}

// PrintResponse prints a response: with -o json as Belfry sent it, else with print.
func PrintResponse[A any](s *Session, raw jsontext.Value, print func(A) error) error {
	if s.JSON {
		return s.Term.PrintJSON(raw)
	}
	response, err := render.Decode[A](raw)
	if err != nil {
		return err
	}
	return print(response)
}

// NoteWarnings prints each line of a response's note to standard error.
func NoteWarnings(s *Session, note string) {
	for warning := range strings.Lines(note) {
		s.Term.Note("%s", WithRerunFlags(warning))
	}
}

// Warn prints the warning of a response, unless that is "".
func Warn(s *Session, warning string) {
	if warning != "" {
		s.Term.Note("warning: %s", render.Printable(warning))
	}
}
