package runcmd

import (
	"context"
	"errors"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

type logsOptions struct {
	which   crud.Selector
	follow  bool
	attempt *int
}

func runLogs(argument string) cmdkit.Command {
	var opts logsOptions
	return opts.which.OrKey(cmdkit.Command{
		Name: "logs", Usage: "show what the code of one run printed and logged; -f shows it live", Argument: argument,
		Example: "belfry run logs run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE\nbelfry run logs run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --follow\nbelfry run logs --key lead/42/follow-up",
		Flags: bind.Flags{
			runwait.FollowFlag(&opts.follow, "follow the output until the run has ended; -o json prints one object per line"),
			bind.OptionalInt(&opts.attempt, "attempt", "show the output of attempt `N`").DefaultText("the last"),
		},
		Run: opts.run,
	})
}

func (o *logsOptions) run(ctx context.Context, s *cmdkit.Session) error {
	id, err := runID(ctx, s, o.which)
	if err != nil {
		return err
	}

	in := api.RunLogsInput{ID: id, Attempt: o.attempt}
	if !o.follow {
		logs, err := runwait.PrintLogs(ctx, s, in, s.Term.PrintLine)
		if err == nil && !s.JSON {
			runwait.NoteFailure(s.Term, logs)
		}
		return err
	}

	last, err := runwait.Follow(ctx, s, in, s.Term.PrintLine)
	if errors.Is(err, context.Canceled) {
		return nil // the user pressed Ctrl-C
	}
	if err == nil {
		runwait.NoteFailure(s.Term, last)
	}
	return err
}

// runID also looks up --key, since the command sends several requests about the run.
func runID(ctx context.Context, s *cmdkit.Session, which crud.Selector) (string, error) {
	if item := api.GetOf("item", s.Arg()).ID; item != "" {
		return eventlog.RunOfItem(item), nil
	}

	if which.Key == "" {
		return s.Conn.ID(ctx, "run", s.Arg())
	}

	get := api.Get{Key: which.Key}
	run, err := client.Call[api.Meta](ctx, s.Conn, "run.get", get)
	if api.Is(err, api.NotFound) { // the item may still wait for its run
		if item, itemErr := client.Call[api.Meta](ctx, s.Conn, "item.get", get); itemErr == nil {
			return eventlog.RunOfItem(item.ID), nil
		}
	}
	return run.ID, err
}
