package runcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/node/api"
)

type cancelManyOptions struct {
	filter   filterOptions
	reason   string
	ids      []string
	runsOnly bool
	bulk     crud.BulkOptions
}

func cancelRuns() cmdkit.Command {
	var opts cancelManyOptions
	return opts.bulk.Command("run", cmdkit.Command{
		Name: "cancel-many", Usage: "cancel all unfinished runs that match a filter, and the matching items that have not started",
		Example: `belfry run cancel-many --key 'cust/1/*' --reason unsubscribed
belfry run cancel-many --function campaign --waiting --dry-run`,
		Flags: append(opts.filter.flags(),
			bind.Status(&opts.filter.request.Status, "status", "only those with this `STATUS`: Queued or Processing"),
			opts.filter.stateFlag(),
			bind.List(&opts.ids, "ids", "only the runs `ID,ID,…`"),
			bind.Bool(&opts.runsOnly, "runs-only", "do not cancel items that have not started; canceled items cannot be rerun"),
			bind.Reason(&opts.reason),
		),
		Run: opts.run,
	})
}

func (o *cancelManyOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if err := o.filter.resolve(ctx, s); err != nil {
		return err
	}

	in := api.CancelRuns{RunList: o.filter.request, RunsOnly: o.runsOnly, Reason: o.reason}
	if o.ids != nil {
		in.IDs = &o.ids
	}

	return o.bulk.Run(ctx, s, crud.BulkChange{
		Entity: "run", Name: "cancel-many", Verb: "cancel", Done: "canceled",
		HasFilter: in.HasFilter(), Filters: "--function or --key", All: "queued run and item, give --status Queued",
		Missed: "the others were told to stop and have not ended yet, see belfry run list --status Processing",
		Request: func(dryRun bool, _ uint64) any {
			in.DryRun = dryRun
			return in
		},
	})
}

type retryManyOptions struct {
	filter  filterOptions
	request api.RetryMany // without the filter
	bulk    crud.BulkOptions
}

func retryRuns() cmdkit.Command {
	var opts retryManyOptions
	in := &opts.request
	return opts.bulk.Command("run", cmdkit.Command{
		Name: "retry-many", Usage: "rerun the failed runs that match a filter and need attention, each as a new run with the same input",
		Example: `belfry run retry-many --ended-since 12h --dry-run
belfry run retry-many --function mail --since 2d
belfry run retry-many --ids run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE,run_01KAQ3V9M2Z8Y4T6R1W5X7C0DF`,
		Flags: append(opts.filter.flags(),
			bind.Status(&opts.filter.request.Status, "status", "all runs with this `STATUS`: Failed, Canceled or Completed; by default, failed ones that need attention"),
			bind.List(&in.IDs, "ids", "only the runs `ID,ID,…`"),
			bind.Bool(&in.KeepSteps, "keep-steps", "keep the finished steps of each run, and continue where it failed"),
			bind.Bool(&in.Restart, "restart", "do the finished steps of each run again"),
			bind.Bool(&in.Repeat, "repeat", "also rerun work that is done or may have been done, such as after a timeout"),
			bind.Bool(&in.SkipDoubtful, "skip-doubtful", "leave out completed runs and those with finished steps, instead of refusing"),
			bind.String(&in.RunAs, "run-as", "run them as the user `NAME_OR_ID` (default: the same users as before)"),
		),
		Run: opts.run,
	})
}

func (o *retryManyOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if err := o.filter.resolve(ctx, s); err != nil {
		return err
	}

	in := o.request
	in.RunList = o.filter.request

	return o.bulk.Run(ctx, s, crud.BulkChange{
		Entity: "run", Name: "retry-many", Verb: "retry", Done: "retried",
		HasFilter: in.HasFilter(), Filters: "--function or --since", All: "failed run, give --status Failed",
		Missed: "the others were rerun or lost their function meanwhile, or the queue of their key is full: try those again later",
		Request: func(dryRun bool, counted uint64) any {
			in.DryRun = dryRun
			in.Seq = counted
			return in
		},
	})
}
