package runcmd

import (
	"context"
	"errors"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/runwait"
	"github.com/belfryhq/belfry/node/api"
)

type retryOptions struct {
	which     crud.Selector
	data      jsontext.Value
	keepSteps bool
	once      bool
	yes       bool
	wait      runwait.Options
}

func retryRun(argument string) cmdkit.Command {
	var opts retryOptions
	return opts.which.OrKey(cmdkit.Command{
		Name: "retry", Usage: "rerun a run that has ended: start a new run with the same input", Argument: argument,
		Example: "belfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --wait\nbelfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --data '{\"to\": \"Ann\"}'\nbelfry run retry --key order/7 --keep-steps",
		Flags: append(bind.Flags{
			bind.Parsed(&opts.data, "data", "replace all of its input with this `JSON` object; @FILE reads a file", bind.Value.Data),
			bind.Bool(&opts.keepSteps, "keep-steps", "keep the finished steps, and continue from there with the newest code"),
			bind.Bool(&opts.once, "once", "refuse if the run already has a rerun, or its work is done; without this flag, a terminal asks first"),
			bind.Yes(&opts.yes),
		}, opts.wait.Flags()...),
		Run: opts.run,
	})
}

// run asks the person at a terminal before it reruns a run for the second time.
func (o *retryOptions) run(ctx context.Context, s *cmdkit.Session) error {
	id, err := o.which.ID(ctx, s, "run")
	if err != nil {
		return err
	}

	prompts := !o.once && !o.yes && s.Term.IsTerminal(s.Term.In) && s.Term.IsTerminal(s.Term.Errs)
	if prompts && !o.confirmsWarning(ctx, s, id) {
		return errors.New("nothing was started")
	}

	call := api.Call{ID: id, Key: o.which.Key, Data: o.data, Once: o.once || prompts, KeepSteps: o.keepSteps}
	raw, err := s.Conn.Ask(ctx, "run", "retry", call)

	if prompts && api.FieldOf(err) == "once" {
		s.Term.Note("%s", api.AsError(err).Message)
		if !s.Term.Confirm(ctx, "run it once more?") {
			return errors.New("nothing was started")
		}

		call.Once = false
		raw, err = s.Conn.Ask(ctx, "run", "retry", call)
	}
	if err != nil {
		return err
	}

	if rerun, err := lenient.Decode[api.Run](raw); err == nil {
		cmdkit.NoteWarnings(s, rerun.Note)
	}
	return runEntity().PrintOrAwait(ctx, s, raw, o.wait)
}

// confirmsWarning asks if the rerun cannot achieve what a person expects. An error is left to the request for the rerun.
func (o *retryOptions) confirmsWarning(ctx context.Context, s *cmdkit.Session, id string) bool {
	raw, _ := s.Conn.Ask(ctx, "run", "get", api.Get{ID: id, Key: o.which.Key})
	run, err := lenient.Decode[api.Run](raw)
	if err != nil || run.RerunWarning == "" {
		return true
	}

	s.Term.Note("%s", run.RerunWarning)
	return s.Term.Confirm(ctx, "rerun it all the same?")
}
