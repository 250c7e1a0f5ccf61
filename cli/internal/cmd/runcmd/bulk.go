package runcmd

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/bulk"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/node/api"
)

// cancelRuns is run cancel-many.
func cancelRuns() cmdkit.Command {
	return cmdkit.Command{
		Name: "cancel-many", ChangesMany: true, Usage: "cancel all open runs that match a filter, and the items that have not begun",
		Example: `belfry run cancel-many --key 'cust/1/*' --reason unsubscribed
belfry run cancel-many --function campaign --waiting --dry-run`,
		Unbound: append(runFilterFlags()[1:],
			cmdkit.TextFlag("status", "only those with this `STATUS`: Queued or Processing"),
			cmdkit.TextFlag("reason", "`TEXT` for the history"),
			cmdkit.BoolFlag("dry-run", "only count the runs"),
			cmdkit.BoolFlag("yes", "do not ask for confirmation", "y"),
		),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			filter, err := runFilter(ctx, s, api.List{})
			if err != nil {
				return err
			}
			in := api.CancelRuns{RunList: filter, Reason: s.Line.Flags.String("reason")}
			return bulk.Run(ctx, s, in.HasFilter(), bulk.Change{
				Entity: "run", Name: "cancel-many", Verb: "cancel", Done: "canceled", Filters: "--function or --key", All: "queued run and item, give --status Queued",
				Missed:  "the others were told to stop and have not ended yet, see belfry run list --status Processing",
				Request: func(dryRun bool, _ uint64) any { in.DryRun = dryRun; return in },
			})
		},
	}
}

// retryRuns is run retry-many.
func retryRuns() cmdkit.Command {
	return cmdkit.Command{
		Name: "retry-many", ChangesMany: true, Usage: "repeat the failed runs that match a filter and need attention, each with its own input, as new runs",
		Example: `belfry run retry-many --ended-since 12h --dry-run
belfry run retry-many --function mail --since 2d
belfry run retry-many --ids run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE,run_01KAQ3V9M2Z8Y4T6R1W5X7C0DF`,
		Unbound: append(runFilterFlags()[1:],
			cmdkit.TextFlag("status", "all runs with this `STATUS`: Failed, Canceled or Completed; by default, failed ones that need attention"),
			cmdkit.TextFlag("ids", "only the runs `ID,ID,…`"),
			cmdkit.BoolFlag("keep-steps", "keep the finished steps of each run, and go on where it failed"),
			cmdkit.BoolFlag("dry-run", "only count the runs"),
			cmdkit.BoolFlag("yes", "do not ask for confirmation", "y"),
		),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			filter, err := runFilter(ctx, s, api.List{})
			if err != nil {
				return err
			}
			in := api.RetryMany{RunList: filter, KeepSteps: s.Line.Flags.Bool("keep-steps")}
			if s.Line.Flags.IsSet("ids") {
				in.IDs = strings.FieldsFunc(s.Line.Flags.String("ids"), func(r rune) bool { return r == ',' || r == ' ' })
			}
			return bulk.Run(ctx, s, in.HasFilter(), bulk.Change{
				Entity: "run", Name: "retry-many", Verb: "retry", Done: "retried", Filters: "--function or --since", All: "failed run, give --status Failed",
				Missed:  "the others were repeated or lost their function meanwhile, or the queue of their key is full: retry those later",
				Request: func(dryRun bool, counted uint64) any { in.DryRun, in.Seq = dryRun, counted; return in },
			})
		},
	}
}
