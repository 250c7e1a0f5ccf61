package triggercmd

import (
	"cmp"
	"context"
	"errors"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmd/runcmd"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry trigger.
func Command() cmdkit.Command {
	n := triggerEntity()
	n.Kind.Examples = append(n.Kind.Examples, "belfry trigger backfill 'Weekly Report' --from 30d --wait", "belfry trigger backfill 'Weekly Report' --cancel")
	g := cmdkit.Group("trigger", n.Kind.About,
		noteTwins(n.Create(crud.NeedsTarget("trigger"))),
		n.Get(), n.List(triggerFilterFlags(), triggerFilter), n.Count(triggerFilterFlags(), triggerFilter), n.Update(), n.Delete(),
		pauseTrigger(n), resumeTrigger(n), backfillTrigger(n),
		runcmd.Now("trigger", n.Argument, "run it now, besides its schedule", n.Example("run"),
			[]cli.Flag{cmdkit.CallData(), cmdkit.TextFlag("overlap", "`WHAT` to do if another run of the trigger has not ended: skip fails, allow runs both (default: the trigger's)")},
			func(ctx context.Context, s *cmdkit.Session) (any, error) {
				data, err := s.Line.Data("data")
				if err != nil {
					return nil, err
				}
				id, err := s.Conn.ID(ctx, "trigger", s.Arg())
				return api.TriggerRun{ID: id, Data: data, Overlap: cmdkit.Given(s.Line, "overlap", s.Line.Flags.String)}, err
			}),
		previewTrigger(n.Example("preview")),
	)
	g.Aliases = []string{"schedule"}
	return g
}

// noteTwins completes the create of triggers: it says if another trigger has the same name. A script that runs twice
// would make a second schedule beside the first one.
func noteTwins(v cmdkit.Command) cmdkit.Command {
	create := v.Run
	v.Run = func(ctx context.Context, s *cmdkit.Session) error {
		if err := create(ctx, s); err != nil || s.Line.Flags.IsSet("id") {
			return err
		}
		_, err := s.Conn.Ask(ctx, "trigger", "get", api.Get{Name: s.Line.Flags.String("name")})
		if apiErr, ok := errors.AsType[*api.Error](err); ok && apiErr.Code == api.Ambiguous {
			s.Term.Note("another trigger has this name, and each keeps its schedule: delete one of them. With --id, a repeated create makes no second one")
		}
		return nil
	}
	return v
}

func triggerFilterFlags() []cli.Flag {
	return []cli.Flag{
		cmdkit.BoolFlag("active", "only active triggers; --active=false for paused ones"),
		cmdkit.TextFlag("function", "of the function `NAME_OR_ID`"),
		cmdkit.TextFlag("time-zone", "of the time `ZONE`, such as Europe/Berlin"),
		crud.NameFilter(),
	}
}

func triggerFilter(_ context.Context, s *cmdkit.Session, page api.List) (any, error) {
	return api.TriggerList{List: page, Active: cmdkit.Given(s.Line, "active", s.Line.Flags.Bool), Function: s.Line.Ref("function"), Name: s.Line.Flags.String("name"), TimeZone: s.Line.Flags.String("time-zone")}, nil
}

func triggerEntity() crud.Entity[api.Trigger] {
	n := crud.Of(eventlog.EntityTrigger, crud.Cells[api.Trigger]{
		"ZONE":   func(t api.Trigger) string { return cmp.Or(t.TimeZone, "UTC") }, // earlier releases have no zones
		"ACTIVE": func(t api.Trigger) string { return render.YesNo(bool(t.Active)) + render.Until(t.PausedUntil) },
		"LAST": func(t api.Trigger) string {
			if t.LastRun == nil {
				return ""
			}
			return render.Time(t.LastRun.ScheduledFor) + " " + string(t.LastRun.Status)
		},
	}, nil)
	n.AfterChange = explainSchedule
	n.InWords = func(t api.Trigger) map[string]string {
		if t.Backfill == nil {
			return nil
		}
		return map[string]string{"backfill": backfillInWords(t.Backfill)}
	}
	return n
}
