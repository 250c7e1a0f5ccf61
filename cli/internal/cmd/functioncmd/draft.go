package functioncmd

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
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

	warning, err := project.FillDraft(ctx, &o.request, o.file, input.Decode, func() (api.Function, error) {
		saved, err := client.Call[api.Function](ctx, s.Conn, "function.get", api.Get{ID: o.request.ID})
		if api.Is(err, api.Forbidden) { // a narrowed token may only run drafts
			return saved, nil
		}
		return saved, err
	})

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
	run, err := o.start(ctx, s)
	if err != nil {
		return err
	}

	o.wait.Wait = true
	return o.wait.Await(ctx, s, "run", run.ID)
}

// start starts the draft. It leaves out what Belfry refuses of the project, with a warning: first the settings, then the files.
func (o *draftOptions) start(ctx context.Context, s *cmdkit.Session) (api.Meta, error) {
	plain := o.request
	if err := o.readProject(ctx, s); err != nil {
		return api.Meta{}, err
	}

	for {
		run, err := client.Call[api.Meta](ctx, s.Conn, "function.run_draft", o.request)

		switch {
		case err == nil:
			return run, nil
		case o.request.Settings != nil && refusesSettings(err):
			cmdkit.NoteWarnings(s, "the draft uses the saved settings: "+err.Error())
			o.request.Settings = nil
		case (o.request.Files != nil || o.request.Lock != plain.Lock) && refusesFiles(err):
			cmdkit.NoteWarnings(s, "the draft uses the saved files and settings: "+err.Error())
			o.request = plain
		default:
			return run, err
		}
	}
}

// refusesSettings is also true during an upgrade, if a setting is new.
func refusesSettings(err error) bool {
	field, _, _ := strings.Cut(api.FieldOf(err), ".")
	return api.Is(err, api.UpgradePending) || api.Is(err, api.Invalid) && field == "settings"
}

func refusesFiles(err error) bool {
	field, _, _ := strings.Cut(api.FieldOf(err), ".")
	return (field == "files" || field == "lock") && api.OutcomeOf(err) == api.Rejected
}
