package runcmd

import (
	"context"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func signalRun(n crud.Entity[api.Run]) cmdkit.Command {
	return n.Change(cmdkit.Command{
		Name: "signal", Usage: "send a signal to a run, or to an item that has not begun", Argument: "[" + n.Argument + "] SIGNAL", SeveralArguments: true,
		Example: n.Example("signal"), Notes: "The run keeps the signal until its code asks for it with valstorm.wait_for.",
		Unbound: []cli.Flag{
			cmdkit.TextFlag("data", "`JSON` that the code gets with the signal; @FILE reads a file"), crud.KeyFlag(n.Argument),
			cmdkit.TextFlag("step", "only if the run waits for the signal in the step with this `NAME`"),
		},
	}, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		args, in := s.Args, api.Signal{Key: s.Line.Key(), Step: s.Line.Flags.String("step")}
		if slices.Contains(args, "") || in.Key == "" && len(args) != 2 || in.Key != "" && len(args) != 1 {
			return nil, cmderr.Usagef("signal takes %s or --key, and the name of the signal: see belfry run signal --help", n.Argument)
		}
		var err error
		in.Name = args[len(args)-1]
		if in.Data, err = s.Line.Value("data", api.SignalBytesMax, `{"note": "fine"}`); err != nil || in.Key != "" {
			return in, err
		}
		in.ID, err = runOrItem(ctx, s, args[0])
		return in, err
	})
}

// runOrItem returns the id of a run, also of one whose item has not begun.
func runOrItem(ctx context.Context, s *cmdkit.Session, idOrName string) (string, error) {
	if strings.HasPrefix(idOrName, eventlog.PrefixItem) {
		return eventlog.RunOfItem(idOrName), nil
	}
	id, err := s.Conn.ID(ctx, "run", idOrName)
	if api.Is(err, api.NotFound) {
		if item, itemErr := s.Conn.ID(ctx, "item", idOrName); itemErr == nil {
			return eventlog.RunOfItem(item), nil
		}
	}
	return id, err
}

// noteKept says that a run has not taken a signal, as after a typing error in its name.
func noteKept(_ context.Context, s *cmdkit.Session, r api.Run) {
	if name := strings.TrimSpace(s.Line.Flags.Args().Get(len(s.Args) - 1)); slices.Contains(r.Signals, name) {
		s.Term.Note("the run does not wait for %s now: it keeps the signal until a wait_for takes it", name)
	}
}

func skipWait(n crud.Entity[api.Run]) cmdkit.Command {
	return n.Change(cmdkit.Command{
		Name: "skip", Usage: "end the sleep or the snooze of a run, or its wait for a signal or a retry, as if the time were over", Argument: n.Argument, Example: n.Example("skip"),
		Unbound: []cli.Flag{
			cmdkit.TextFlag("step", "only if it waits in the step with this `NAME`"),
			cmdkit.BoolFlag("retry", "only if it waits for its next attempt, after a failure or a snooze"),
		},
	}, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		id, key, err := crud.Named(ctx, s, "run")
		return api.Skip{ID: id, Key: key, Step: s.Line.Flags.String("step"), Retry: s.Line.Flags.Bool("retry")}, err
	})
}
