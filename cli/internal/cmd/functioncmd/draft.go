package functioncmd

import (
	"context"
	"errors"
	"os"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/runwait"
	"github.com/belfryhq/belfry/cli/internal/textfile"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

type draftOptions struct {
	request api.DraftRun
	file    string
	wait    runwait.Options
}

func runDraft(n crud.Entity[api.Function]) cmdkit.Command {
	var opts draftOptions
	cmd := n.Command("run-draft", "run unsaved code once with its settings and secrets, and wait for the end; the saved version stays live")
	cmd.Flags = slices.Concat(bind.Flags{
		bind.Parsed(&opts.request.Code, "file", "the `FILE` with the code; that of a project brings its includes, lock and settings; - for standard input", opts.readCode).Required(),
		bind.RunData(&opts.request.Data),
		bind.Parsed(&opts.request.Lock, "lock", "the `FILE` with the exact versions of its packages; '' for the newest ones (default: as when you save it)", readDraftLock),
		bind.Bool(&opts.request.WithRetries, "with-retries", "retry as the function does; without it, the first failure ends the run"),
	}, opts.wait.Flags())
	cmd.Run = opts.run
	return cmd
}

func (o *draftOptions) readCode(v bind.Value) (string, error) {
	o.file = v.Text
	return v.File()
}

// readProject adds what the file's project says about the function.
func (o *draftOptions) readProject(ctx context.Context, s *cmdkit.Session) error {
	if info, _ := os.Stat(o.file); o.file == "-" || info == nil || !info.Mode().IsRegular() {
		return nil
	}

	warning, err := project.FillDraft(&o.request, o.file, textfile.ToUTF8, func() (api.Function, error) {
		saved, err := client.Call[api.Function](ctx, s.Conn, "function.get", api.Get{ID: o.request.ID})
		if api.Is(err, api.Forbidden) { // a narrowed token may only run drafts
			return saved, nil
		}
		return saved, err
	})
	if faults, found := errors.AsType[project.Faults](err); found {
		return cmderr.Usagef("%v", faults)
	}

	cmdkit.NoteWarnings(s, warning)
	return err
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
	if err := o.readProject(ctx, s); err != nil {
		return err
	}

	run, err := client.Call[api.Meta](ctx, s.Conn, "function.run_draft", o.request)
	if err != nil {
		return err
	}

	o.wait.Wait = true
	return o.wait.Await(ctx, s, "run", run.ID)
}
