package runcmd

import (
	"context"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func signalRun(n crud.Entity[api.Run]) cmdkit.Command {
	var in api.Signal
	n.AfterChange = func(_ context.Context, s *cmdkit.Session, r api.Run) { noteKept(s, r, strings.TrimSpace(in.Name)) }

	cmd := cmdkit.Command{
		Name: "signal", Usage: "send a signal to a run, or to an item that has not started", Argument: "[" + n.Argument + "] SIGNAL", SeveralArguments: true,
		Example: n.Example("signal"), Notes: "The run keeps the signal until its code asks for it with valstorm.wait_for.",
		Flags: bind.Flags{
			bind.JSON(&in.Data, "data", "`JSON` that the code gets with the signal; @FILE reads a file", api.SignalBytesMax, `{"note": "fine"}`),
			crud.KeyFlag(&in.Key, n.Argument),
			bind.String(&in.Step, "step", "only if the run waits for the signal in the step with this `NAME`"),
		},
	}
	return n.Change(cmd, func(ctx context.Context, s *cmdkit.Session) (_ any, err error) {
		if slices.Contains(s.Args, "") || in.Key == "" && len(s.Args) != 2 || in.Key != "" && len(s.Args) != 1 {
			return nil, input.Usagef("signal takes %s or --key, and the name of the signal: see belfry run signal --help", n.Argument)
		}

		in.Name = s.Args[len(s.Args)-1]
		if in.Key == "" {
			in.ID, err = runOrItem(ctx, s, s.Arg())
		}
		return in, err
	})
}

// runOrItem returns the id of a run, also of one whose item has not begun.
func runOrItem(ctx context.Context, s *cmdkit.Session, idOrName string) (string, error) {
	if strings.HasPrefix(idOrName, eventlog.PrefixItem) {
		return eventlog.RunOfItem(idOrName), nil
	}
	id, err := s.Conn.Target(ctx, "run", idOrName)
	if api.Is(err, api.NotFound) {
		if item, itemErr := s.Conn.ID(ctx, "item", idOrName); itemErr == nil {
			return eventlog.RunOfItem(item), nil
		}
	}
	return id, err
}

// noteKept says that a run has not taken a signal, as after a typing error in its name.
func noteKept(s *cmdkit.Session, r api.Run, name string) {
	if slices.Contains(r.Signals, name) {
		s.Term.Note("the run does not wait for %s now: it keeps the signal until a wait_for takes it", name)
	}
}

func skipWait(n crud.Entity[api.Run]) cmdkit.Command {
	var opts struct {
		which crud.Selector
		step  string
		retry bool
	}
	cmd := n.Command("skip", "end a run's sleep or snooze, or its wait for a signal or a retry, as if the time had passed",
		bind.String(&opts.step, "step", "only if it waits in the step with this `NAME`"),
		bind.Bool(&opts.retry, "retry", "only if it waits for its next attempt, after a failure or a snooze"),
	)

	return opts.which.OrKey(n.Change(cmd, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		id, err := opts.which.ID(ctx, s, "run")
		return api.Skip{ID: id, Key: opts.which.Key, Step: opts.step, Retry: opts.retry}, err
	}))
}
