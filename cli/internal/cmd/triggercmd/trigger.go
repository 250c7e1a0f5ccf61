package triggercmd

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/cli/internal/cmd/runcmd"
	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry trigger.
func Command() cmdkit.Command {
	n := triggerEntity()
	n.Kind.Examples = append(n.Kind.Examples, "belfry trigger backfill 'Weekly Report' --from 30d --wait",
		"belfry trigger backfill 'Weekly Report' --from 2026-11-01 --to 2026-11-30 --missing", "belfry trigger backfill 'Weekly Report' --cancel")

	g := cmdkit.Group("trigger", n.Kind.About,
		createTrigger(n), n.Get(), n.List(listFilter()), n.Count(listFilter()), updateTrigger(n), orKey(n.Delete()),
		orKey(pauseTrigger(n)), orKey(resumeTrigger(n)), orKey(backfillTrigger(n)), orKey(runTrigger(n)),
		orKey(previewTrigger(n.Example("preview"))), orKey(ledgerOfTrigger()), orKey(settleTrigger()),
		pauseTriggers(), resumeTriggers(), deleteTriggers(),
	)
	g.Aliases = []string{"schedule"}
	return g
}

// createTrigger says if another trigger has the same name. A script that runs twice would make a second schedule beside
// the first one.
func createTrigger(n crud.Entity[api.Trigger]) cmdkit.Command {
	const againHelp = "`WHAT` to do if a schedule has the key: refuse, keep or replace (default: refuse, unless it has the same fields)"

	n.Form.Required = []string{"cron_schedule"}
	cmd := n.Create(func(ctx context.Context, s *cmdkit.Session) error {
		if !n.Form.HasAny("name", "key") {
			return input.Usagef("create needs --name or --key: see %s --help", s.Command)
		}
		return n.Form.NeedsTarget(ctx, s)
	})
	cmd.Flags = append(cmd.Flags, n.Form.Into("again", bind.StringFlag("again", againHelp), crud.Text))

	create := cmd.Run
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		if err := create(ctx, s); err != nil || n.Form.HasAny("id", "key") {
			return err
		}

		name, _ := n.Form.Fields["name"].(string)
		if _, err := s.Conn.Ask(ctx, "trigger", "get", api.Get{Name: name}); api.Is(err, api.Ambiguous) {
			s.Term.Note("another schedule has this name, and both will run: delete one of them. With --key, running create twice makes only one schedule")
		}
		return nil
	}
	return cmd
}

// updateTrigger has --key only to name the schedule, since a key never changes.
func updateTrigger(n crud.Entity[api.Trigger]) cmdkit.Command {
	n.Form.Bind("key")
	return n.Update()
}

func runTrigger(n crud.Entity[api.Trigger]) cmdkit.Command {
	var opts struct {
		request api.TriggerRun
		wait    runwait.Options
	}

	cmd := n.Command("run", "start a manual run of a schedule now")
	cmd.Flags = append(bind.Flags{
		bind.RunData(&opts.request.Data),
		bind.OptionalString(&opts.request.Overlap, "overlap", "`WHAT` to do if the schedule has an unfinished run: skip refuses, allow runs both (default: the schedule's setting)"),
	}, opts.wait.Flags()...)
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) (err error) {
		opts.request.ID, err = s.Conn.Target(ctx, n.Name, s.Arg())
		if err != nil {
			return err
		}
		return runcmd.Start(ctx, s, n.Name, opts.request, opts.wait)
	}
	return cmd
}

func listFilter() crud.Filter {
	var in api.TriggerList
	return crud.Filter{Request: &in, Page: &in.List, Flags: filterFlags(&in)}
}

func filterFlags(in *api.TriggerList) bind.Flags {
	return bind.Flags{
		bind.OptionalBool(&in.Active, "active", "only active schedules; --active=false for paused ones"),
		crud.FunctionFilter(&in.Function),
		bind.String(&in.TimeZone, "time-zone", "only schedules in this time `ZONE`, such as Europe/Berlin"),
		crud.NameFilter(&in.Name),
		crud.KeyFilter(&in.Key),
		crud.WhereFilter(&in.Where),
	}
}

func triggerEntity() crud.Entity[api.Trigger] {
	n := crud.Of(eventlog.EntityTrigger, crud.Cells[api.Trigger]{
		"ZONE":   func(t api.Trigger) string { return cmp.Or(t.TimeZone, "UTC") }, // UTC is stored as ""
		"ACTIVE": func(t api.Trigger) string { return render.YesNo(bool(t.Active)) + render.Until(t.PausedUntil) },
		"LAST": func(t api.Trigger) string {
			if t.LastRun == nil {
				return ""
			}
			return render.Time(t.LastRun.ScheduledFor) + " " + string(t.LastRun.Status)
		},
	})

	n.KeyOf = func(t api.Trigger) string { return t.Key }
	n.AfterChange = func(ctx context.Context, s *cmdkit.Session, t api.Trigger) {
		if n.Form.HasAny("cron_schedule", "time_zone", "calendar", "on_closed") {
			explainSchedule(ctx, s, t)
		} else if n.Form.HasAny("data", "function") {
			cmdkit.NoteWarnings(s, t.Note)
		}
		noteSeam(s.Term, t)
	}
	n.InWords = func(t api.Trigger) map[string]string {
		if t.Backfill == nil {
			return nil
		}
		return map[string]string{"backfill": backfillInWords(t.Backfill)}
	}
	return n
}
