package runcmd

import (
	"context"
	"errors"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

type retryOptions struct {
	which   crud.Selector
	request api.Call
	yes     bool
	wait    runwait.Options
}

func retryRun(argument string) cmdkit.Command {
	var opts retryOptions
	in := &opts.request
	return opts.which.OrKey(cmdkit.Command{
		Name: "retry", Usage: "rerun a run that has ended: start a new run with the same input", Argument: argument,
		Example: "belfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --wait\nbelfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --data '{\"to\": \"Ann\"}'\nbelfry run retry --key order/7 --keep-steps",
		Flags: append(bind.Flags{
			bind.Parsed(&in.Data, "data", "replace all of its input with this `JSON` object; @FILE reads a file", bind.Value.Data),
			bind.Bool(&in.KeepSteps, "keep-steps", "keep the finished steps, and continue from there with the newest code"),
			bind.Bool(&in.Restart, "restart", "do the finished steps again"),
			bind.Bool(&in.Repeat, "repeat", "rerun it even if its work is done, or it already has a rerun"),
			bind.Bool(&in.Once, "once", "the opposite of --repeat, and the default"),
			bind.String(&in.RunAs, "run-as", "run it as the user `NAME_OR_ID` (default: the same user as before)"),
			bind.Yes(&opts.yes),
		}, opts.wait.Flags()...),
		Run: opts.run,
	})
}

func (o *retryOptions) run(ctx context.Context, s *cmdkit.Session) error {
	id, err := o.which.ID(ctx, s, "run")
	if err != nil {
		return err
	}

	prompts := !o.request.Once && !o.yes && s.Term.IsTerminal(s.Term.In) && s.Term.IsTerminal(s.Term.Errs)
	if prompts && !o.confirmsWarning(ctx, s, id) {
		return errors.New("nothing was started")
	}

	call := o.request
	call.ID = id
	call.Key = o.which.Key

	raw, err := s.Conn.Ask(ctx, "run", "retry", call)
	if err != nil {
		return cmdkit.RerunError(err)
	}

	if rerun, err := render.Decode[api.Run](raw); err == nil {
		cmdkit.NoteWarnings(s, rerun.Note)
	}
	return runEntity().PrintOrAwait(ctx, s, raw, o.wait)
}

// confirmsWarning asks if the rerun cannot achieve what a person expects. An error is left to the request for the rerun.
func (o *retryOptions) confirmsWarning(ctx context.Context, s *cmdkit.Session, id string) bool {
	raw, _ := s.Conn.Ask(ctx, "run", "get", api.Get{ID: id, Key: o.which.Key})
	run, err := render.Decode[api.Run](raw)
	if err != nil || run.RerunWarning == "" {
		return true
	}

	s.Term.Note("%s", run.RerunWarning)
	return s.Term.Confirm(ctx, "rerun it all the same?")
}
