package runcmd

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/node/api"
)

func retryRun(takes string) cmdkit.Command {
	return runEntity().Started("run", cmdkit.Command{
		Name: "retry", Usage: "repeat a run that has ended, with the same input, as a new run", Argument: takes,
		Example: "belfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --wait\nbelfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --data '{\"to\": \"Ann\"}'\nbelfry run retry --key order/7 --keep-steps",
		Unbound: []cli.Flag{
			cmdkit.TextFlag("data", "replace all of its input with this `JSON` object; @FILE reads a file"),
			cmdkit.BoolFlag("keep-steps", "keep the steps that it has finished, and go on from there in the newest code"),
			cmdkit.BoolFlag("once", "refuse it if another run repeats the run already; a terminal asks then"),
			cmdkit.BoolFlag("yes", "do not ask for confirmation", "y"),
		},
	}, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		data, err := s.Line.Data("data")
		if err != nil {
			return nil, err
		}
		id, key, err := crud.Named(ctx, s, "run")
		asks := s.Term.IsTerminal(s.Term.In) && s.Term.IsTerminal(s.Term.Errs) && !s.Line.Flags.Bool("yes")
		return api.Call{ID: id, Key: key, Data: data, Once: s.Line.Flags.Bool("once") || asks, KeepSteps: s.Line.Flags.Bool("keep-steps")}, err
	})
}
