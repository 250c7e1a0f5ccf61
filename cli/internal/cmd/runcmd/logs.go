package runcmd

import (
	"context"
	"errors"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/runwait"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// runID returns the id of the run in the argument or in --key, for commands that send several requests about it.
func runID(ctx context.Context, s *cmdkit.Session) (string, error) {
	id, key, err := crud.Named(ctx, s, "run")
	if key == "" {
		return id, err
	}
	raw, err := s.Conn.Ask(ctx, "run", "get", api.Get{Key: key})
	if api.Is(err, api.NotFound) { // the item may still wait for its run
		if item, itemErr := s.Conn.Ask(ctx, "item", "get", api.Get{Key: key}); itemErr == nil {
			raw, err = item, nil
		}
	}
	if err != nil {
		return "", err
	}
	record, err := lenient.Decode[api.Meta](raw)
	return eventlog.PrefixRun + eventlog.Suffix(record.ID), err
}

func runLogs(takes string) cmdkit.Command {
	return cmdkit.Command{
		Name: "logs", Usage: "show what the code of one run printed and logged; -f shows it live", Argument: takes,
		Example: "belfry run logs run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE\nbelfry run logs run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --follow\nbelfry run logs --key lead/42/follow-up",
		Unbound: []cli.Flag{
			runwait.FollowFlag("go on until the run has ended; -o json writes one line of output to a line"),
			cmdkit.IntFlag("attempt", "of attempt `N`", "the last"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			id, err := runID(ctx, s)
			if err != nil {
				return err
			}
			in := api.RunLogsInput{ID: id, Attempt: s.Line.Number("attempt")}
			if s.Line.Flags.Bool("follow") {
				last, err := runwait.Follow(ctx, s, in, s.Term.PrintLine)
				if errors.Is(err, context.Canceled) {
					return nil // the user pressed Ctrl-C
				}
				if err == nil {
					runwait.NoteFailure(s.Term, last)
				}
				return err
			}
			logs, err := runwait.PrintLogs(ctx, s, in, s.Term.PrintLine)
			if err == nil && !s.JSON {
				runwait.NoteFailure(s.Term, logs)
			}
			return err
		},
	}
}
