package runcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/node/api"
)

// filterOptions select runs.
type filterOptions struct {
	request api.RunList
	// These may be names: resolve puts their ids into the request.
	trigger, item, calledBy *string
	// These flags were given. A search has other defaults for them.
	choseUnstarted, choseBuiltIn bool
}

// flags lacks --status, whose help differs between the commands.
func (o *filterOptions) flags() bind.Flags {
	in := &o.request
	return bind.Flags{
		bind.OptionalString(&o.trigger, "trigger", "only runs of the schedule `NAME_OR_ID`"),
		bind.OptionalString(&o.item, "item", "only runs of the item `NAME_OR_ID`"),
		crud.FunctionFilter(&in.Function),
		bind.Ref(&in.RunningUser, "running-user", "only runs that ran as the user `NAME_OR_ID`"),
		crud.NameFilter(&in.Name),
		crud.KeyFilter(&in.Key),
		bind.Ref(&in.Rule, "rule", "only runs of items that the rule `NAME_OR_ID` has created").NotEmpty(),
		bind.String(&in.Pool, "pool", "only runs of the `POOL`; app:POOL for its tasks alone, code:POOL for its stored code").NotEmpty(),
		bind.String(&in.Executor, "executor", "only runs whose last attempt the executor `NAME` has or had").NotEmpty(),
		bind.Time(&in.DueAfter, "due-after", "only runs due at `TIME` or later, or a duration ago such as 12h"),
		bind.Time(&in.DueBefore, "due-before", "only runs due before `TIME`, or a duration ago such as 12h"),
		bind.Time(&in.Since, "since", "only runs created since `TIME`, or a duration ago such as 12h"),
		bind.Time(&in.Until, "until", "only runs created before `TIME`, or a duration ago such as 12h"),
		bind.Time(&in.EndedSince, "ended-since", "only runs that ended since `TIME`, or a duration ago such as 12h"),
		bind.Time(&in.EndedUntil, "ended-until", "only runs that ended before `TIME`, or a duration ago such as 12h"),
		crud.ExpiredFilter(&in.ExpiredSince),
		bind.Bool(&in.Waiting, "waiting", "only runs that wait in a step: for a time, a signal or calls"),
		bind.String(&in.Approver, "approver", "only runs that wait for an approval from the user `ID`").NotEmpty(),
		bind.OptionalString(&o.calledBy, "called-by", "only runs that steps of the run `NAME_OR_ID` have started").NotEmpty(),
		bind.Bool(&in.Untriggered, "untriggered", "only runs of items and calls, not of schedules"),
		bind.Bool(&in.WithoutBuiltIn, "without-built-in", "no runs of built-in tasks, such as celery.chord_unlock, unless they have failed").Given(&o.choseBuiltIn),
		bind.Bool(&in.InStats, "in-stats", "only runs that run stats counts: no canceled runs, reruns or test runs"),
		bind.String(&in.RetryOf, "retry-of", "only reruns of the run `ID`"),
		bind.String(&in.Batch, "batch", "only the reruns of one retry-many: the `BATCH` that it printed"),
		bind.Bool(&in.Unresolved, "unresolved", "only runs that failed and still need attention"),
		bind.String(&in.Failure, "failure", "only runs that need attention and failed with the same function and error as the run `ID`"),
		bind.Bool(&in.SameMessage, "same-message", "with --failure, only runs whose error has exactly the message of that run"),
		bind.String(&in.ExceptMessages, "except-messages", "with --failure, no runs with the message of one of the runs `IDS`, separated by commas"),
	}
}

func (o *filterOptions) stateFlag() bind.Flag {
	const usage = "only queued runs and items in this `STATE` of run queues: due, blocked, late (either), retrying, later, or a reason such as no_executor"
	return bind.String(&o.request.State, "state", usage).NotEmpty()
}

func (o *filterOptions) resolve(ctx context.Context, s *cmdkit.Session) (err error) {
	if o.trigger != nil {
		o.request.Trigger, err = s.Conn.ID(ctx, "trigger", *o.trigger)
		if err != nil {
			return err
		}
	}

	if o.calledBy != nil {
		o.request.CalledBy, err = runOrItem(ctx, s, *o.calledBy)
		if err != nil {
			return err
		}
	}

	if o.item != nil {
		o.request.Item, err = s.Conn.ID(ctx, "item", *o.item)
	}
	return err
}

func listFilter() crud.Filter { return new(filterOptions).filter() }

func searchFilter() crud.Filter {
	var opts filterOptions
	var in api.RunSearch

	filter := opts.filter()
	filter.Request = &in
	filter.Page = &in.List
	filter.Text = &in.Text
	filter.Flags = append(filter.Flags, crud.ArgumentFilter(&in.Argument))
	filter.Brief = &in.Brief
	filter.Resolve = func(ctx context.Context, s *cmdkit.Session) error {
		err := opts.resolve(ctx, s)
		opts.findAllJobs()
		opts.request.List = in.List
		opts.request.Brief = in.Brief
		in.RunList = opts.request
		return err
	}
	return filter
}

// findAllJobs sets the defaults of a search. It hides built-in tasks, since their data repeats that of other tasks.
func (o *filterOptions) findAllJobs() {
	in := &o.request
	if !o.choseUnstarted {
		in.Unstarted = true
	}
	if !o.choseBuiltIn {
		in.WithoutBuiltIn = in.Function == nil && in.Trigger == "" && in.Item == "" && in.Pool == ""
	}
}

func (o *filterOptions) filter() crud.Filter {
	in := &o.request
	unstarted := bind.Bool(&in.Unstarted, "unstarted", "also the items that are queued, or were canceled before their start").Given(&o.choseUnstarted)
	return crud.Filter{
		Request: in, Page: &in.List, Where: &in.Where, Brief: &in.Brief, Resolve: o.resolve, ShowsData: &in.Data,
		Flags: append(bind.Flags{crud.StatusFilter(&in.Status), o.stateFlag(), unstarted}, o.flags()...),
		ListFlags: bind.Flags{
			bind.Bool(&in.Data, "data", "show a summary of the data of each run; with -o json, include all of it"),
			bind.String(&in.Order, "order", "`oldest` lists the oldest first (default: the newest first)"),
		},
	}
}
