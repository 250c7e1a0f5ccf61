package projectcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/envfile"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/cli/project/application"
	"github.com/belfryhq/belfry/cli/project/tobroker"
	"github.com/belfryhq/belfry/node/api"
)

// batchDefault is how many tasks a killed move may send twice. Each batch costs one commit.
const batchDefault = 100

type moveOptions struct {
	module   string
	importer appImporter
	batch    *int
	dryRun   bool
	undo     bool
	yes      bool
}

// MoveToBroker is belfry item move-to-broker.
func MoveToBroker() cmdkit.Command {
	var opts moveOptions
	return cmdkit.Command{
		Name: "move-to-broker", Usage: "move the queued tasks of a Celery application to another broker, and pause its beat entries", Argument: "[DIR]",
		Notes: `The command imports the application as apply does, and publishes to the broker in the application's settings.
It pauses the Celery tasks, waits for the running ones, and resumes the tasks at its end. It names the work that stays in Belfry.
If it is interrupted, the tasks stay paused: run it again. After a crash, it sends at most one batch twice.`,
		Example: `CELERY_BROKER_URL=redis://localhost belfry item move-to-broker --app shop.celery --dry-run
belfry item move-to-broker --app shop.celery --env-file redis.env
belfry item move-to-broker --app shop.celery --undo`,
		Flags: bind.Flags{
			bind.String(&opts.module, "app", "the `MODULE` of the application, as for celery -A").NotEmpty().DefaultText("app in belfry.toml"),
			bind.String(&opts.importer.python, "python", "`PROGRAM` that imports the application").Default(application.DefaultPython()),
			envfile.Bind(&opts.importer.variables.Env, "env-file", "`FILE` with variables for the application, KEY=value"),
			envfile.Bind(&opts.importer.variables.Secrets, "secrets-file", "`FILE` with more variables, whose values are masked in errors; without it, those of --env-file are masked"),
			bind.OptionalInt(&opts.batch, "batch", "publish `N` tasks before Belfry cancels them; 1 is slow, and sends at most one task twice").DefaultText("100"),
			bind.Bool(&opts.dryRun, "dry-run", "only check the broker, and count what would move"),
			bind.Bool(&opts.undo, "undo", "resume the schedules and tasks that a move has paused; moved tasks stay in the other broker"),
			bind.Yes(&opts.yes),
		},
		Run: opts.run,
	}
}

func (o *moveOptions) run(ctx context.Context, s *cmdkit.Session) error {
	batch := *cmp.Or(o.batch, new(batchDefault))
	if batch < 1 || batch > api.ManyMax {
		return input.Usagef("--batch is %d: give a number from 1 to %d", batch, api.ManyMax)
	}
	if s.Arg() == "" && o.module == "" {
		return input.Usagef("the application is missing: give --app, or the directory of its belfry.toml")
	}

	dir := cmp.Or(s.Arg(), ".")
	p, err := project.OpenWithApp(dir, o.module, input.Decode)
	if err != nil {
		return reportFaults(s, err, "nothing was moved")
	}
	if p.App() == "" {
		return input.Usagef("the project %s has no application: give --app", p.Name)
	}

	env, mask, err := o.importer.environment(s.Term)
	if err != nil {
		return err
	}
	belfry, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}

	publisher, err := application.StartPublisher(ctx, application.Config{Module: p.App(), Python: o.importer.python, Dir: dir, SourceRoot: p.SourceRoot(), Env: env})
	if err != nil {
		return printTraceback(s.Term, masked(err, mask))
	}
	defer publisher.Close()

	cfg := tobroker.Config{Belfry: belfry, Publisher: publisher, Module: p.App(), BatchSize: batch, DryRun: o.dryRun}
	do := o.move
	if o.undo {
		do = o.resume
	}
	return printTraceback(s.Term, masked(do(ctx, s, cfg), mask))
}

func (o *moveOptions) move(ctx context.Context, s *cmdkit.Session, cfg tobroker.Config) error {
	cfg.Progress = func(moved int) { s.Term.Progress("%s %s", o.tense("moved", "can move"), render.Count(moved, "task")) }
	cfg.Waiting = func(running int) {
		s.Term.EndProgress()
		s.Term.Note("waiting for %s: see belfry run list --status Processing", render.Count(running, "running task"))
	}

	move, err := tobroker.Prepare(ctx, cfg)
	if err != nil {
		s.Term.Note("nothing was changed")
		return err
	}

	question := fmt.Sprintf("move the queued tasks of %s to %s, and pause its beat entries?", cfg.Module, move.Broker())
	if !o.dryRun && !o.yes && s.Term.IsTerminal(s.Term.In) && !s.Term.Confirm(ctx, question) {
		return errors.New("nothing was changed")
	}

	result, err := move.Run(ctx)
	s.Term.EndProgress()
	if err != nil && !o.dryRun {
		s.Term.Note("moved only %s, and the tasks stay paused: run the command again, or add --undo to resume them", render.Count(result.Moved, "task"))
	}
	if err != nil {
		return err
	}

	if s.JSON {
		return s.Term.PrintAsJSON(result)
	}
	return o.printMove(s, result)
}

func (o *moveOptions) printMove(s *cmdkit.Session, result tobroker.Result) error {
	var b strings.Builder
	for _, stay := range result.Stayed {
		fmt.Fprintf(&b, "%s %d of %s: %s\n", o.tense("left", "would leave"), stay.Count, render.Printable(stay.Function), render.Printable(stay.Reason))
	}
	for _, name := range result.Schedules {
		fmt.Fprintf(&b, "%s the schedule %q\n", o.tense("paused", "would pause"), name)
	}
	if result.Running > 0 {
		fmt.Fprintf(&b, "would wait for %s\n", render.Count(result.Running, "running task"))
	}
	fmt.Fprintf(&b, "%s %s to %s\n", o.tense("moved", "would move"), render.Count(result.Moved, "task"), render.Printable(result.Broker))
	err := s.Term.Print(b.String())

	if result.Ended > 0 {
		s.Term.Note("warning: %d of them ended in Belfry during their batch, as by a revoke or a second move: the other broker has them all the same", result.Ended)
	}
	if len(result.Schedules) > 0 && !o.dryRun {
		s.Term.Note("start celery beat with the other broker now, since Belfry no longer fires its entries")
	}
	return err
}

func (o *moveOptions) resume(ctx context.Context, s *cmdkit.Session, cfg tobroker.Config) error {
	resumed, err := tobroker.Undo(ctx, cfg)
	if err != nil {
		return err
	}

	if s.JSON {
		return s.Term.PrintAsJSON(resumed)
	}
	functions := render.Count(len(resumed.Functions), "function")
	return s.Term.Print(fmt.Sprintf("%s %s and %s\n", o.tense("resumed", "would resume"), functions, render.Count(len(resumed.Schedules), "schedule")))
}

func (o *moveOptions) tense(done, planned string) string {
	if o.dryRun {
		return planned
	}
	return done
}
