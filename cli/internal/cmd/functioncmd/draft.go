package functioncmd

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/runwait"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

type draftOptions struct {
	request api.DraftRun
	wait    runwait.Options
}

func runDraft(n crud.Entity[api.Function]) cmdkit.Command {
	var opts draftOptions
	cmd := n.Command("run-draft", "run unsaved code once with its settings and secrets, and wait for the end; the saved version stays live")
	cmd.Flags = slices.Concat(bind.Flags{
		bind.Parsed(&opts.request.Code, "file", "the `FILE` with the code; - for standard input", bind.Value.File).Required(),
		bind.RunData(&opts.request.Data),
		bind.Parsed(&opts.request.Lock, "lock", "the `FILE` with the exact versions of its packages; '' for the newest ones (default: as when you save it)", readDraftLock),
		bind.Bool(&opts.request.WithRetries, "with-retries", "retry as the function does; without it, the first failure ends the run"),
	}, opts.wait.Flags())
	cmd.Run = opts.run
	return cmd
}

func readDraftLock(v bind.Value) (*string, error) {
	if v.Text == "" {
		return new(""), nil
	}

	text, err := v.File()
	return &text, err
}

func (o *draftOptions) run(ctx context.Context, s *cmdkit.Session) error {
	o.request.ID = s.Arg()
	run, err := client.Call[api.Meta](ctx, s.Conn, "function.run_draft", o.request)
	if err != nil {
		return err
	}

	o.wait.Wait = true
	return o.wait.Await(ctx, s, "run", run.ID)
}
