package itemcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/bulk"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/node/api"
)

// cancelItems is item cancel-many.
func cancelItems() cmdkit.Command {
	return cmdkit.Command{
		Name: "cancel-many", ChangesMany: true, Usage: "cancel all queued items that match a filter",
		Example: `belfry item cancel-many --function hello --due-before +1d --dry-run
belfry item cancel-many --name "christmas mail" --reason "wrong list"
belfry item cancel-many --key 'lead/42/*'`,
		Unbound: append(itemFilterFlags()[1:],
			cmdkit.TextFlag("status", "only `STATUS` Queued is possible; without other filters, it cancels every queued item"),
			cmdkit.TextFlag("reason", "`TEXT` for the history"),
			cmdkit.BoolFlag("dry-run", "only count the items"),
			cmdkit.BoolFlag("yes", "do not ask for confirmation", "y"),
		),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in := api.CancelMany{ItemFilter: itemFilter(s.Line), Reason: s.Line.Flags.String("reason")}
			return bulk.Run(ctx, s, !in.IsZero(), bulk.Change{
				Entity: "item", Name: "cancel-many", Verb: "cancel", Done: "canceled", Filters: "--function or --due-before", All: "queued item, give --status Queued",
				Missed:  "the others have started meanwhile",
				Request: func(dryRun bool, _ uint64) any { in.DryRun = dryRun; return in },
			})
		},
	}
}

// moveItems is item update-many.
func moveItems() cmdkit.Command {
	return cmdkit.Command{
		Name: "update-many", ChangesMany: true, Usage: "move all queued items that match a filter to another time",
		Example: `belfry item update-many --function hello --by 1h --dry-run
belfry item update-many --name "christmas mail" --at 2099-12-23T18:00:00Z`,
		Unbound: append(itemFilterFlags()[1:],
			cmdkit.TextFlag("status", "only `STATUS` Queued is possible; without other filters, it moves every queued item"),
			cmdkit.TextFlag("at", "the new `TIME` of all of them"),
			zoneOfTimes("--at"),
			overdueFlag(),
			cmdkit.TextFlag("by", "move each one by a `DURATION` such as 1h; -1h moves to earlier"),
			cmdkit.BoolFlag("dry-run", "only count the items"),
			cmdkit.BoolFlag("yes", "do not ask for confirmation", "y"),
		),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			at, err := localTime(s, "at")
			if err != nil {
				return err
			}
			in := api.UpdateMany{ItemFilter: itemFilter(s.Line), Set: api.ItemMove{RunDateTime: at, By: s.Line.Flags.String("by")}}
			if (in.Set.RunDateTime == "") == (in.Set.By == "") {
				return cmderr.Usagef("update-many needs either --at or --by: see belfry item update-many --help")
			}
			if err := checkDue(s.Line, in.Set.RunDateTime); err != nil {
				return cmderr.Usagef("--at: %v", err)
			}
			return bulk.Run(ctx, s, !in.IsZero(), bulk.Change{
				Entity: "item", Name: "update-many", Verb: "move", Done: "moved", Filters: "--function or --due-before", All: "queued item, give --status Queued",
				Missed:  "the others have started meanwhile",
				Request: func(dryRun bool, _ uint64) any { in.DryRun = dryRun; return in },
			})
		},
	}
}
