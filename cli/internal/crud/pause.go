package crud

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/node/api"
)

func UntilFlag(zone string) cli.Flag {
	return cmdkit.TextFlag("until", "resume at `TIME`, "+zone+", or after a duration such as +2h")
}

// PauseOrResume is the command that pauses, or resumes, a rule.
func PauseOrResume[R any](n Entity[R], name, usage string) cmdkit.Command {
	v := cmdkit.Command{Name: name, Usage: usage, Argument: n.Argument, Example: n.Example(name), Unbound: []cli.Flag{cmdkit.TextFlag("reason", "`TEXT` for the history"), cmdkit.IfRevision()}}
	return n.Change(v, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		id, err := s.Conn.ID(ctx, n.Name, s.Arg())
		in := api.Pause{ID: id, Reason: s.Line.Flags.String("reason"), IfRevision: s.Line.IfRevision()}
		if s.Line.Flags.IsSet("keep-messages") {
			in.KeepMessages = new(s.Line.Flags.Bool("keep-messages"))
		}
		return in, err
	})
}
