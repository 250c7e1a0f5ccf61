package runcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/node/api"
)

// filterOptions select runs.
type filterOptions struct {
	request api.RunList
	// These may be names: resolve puts their ids into the request.
	trigger, item, calledBy *string
}

// flags lacks --status, whose help differs between the commands.
func (o *filterOptions) flags() bind.Flags {
	in := &o.request
	return bind.Flags{
		bind.OptionalString(&o.trigger, "trigger", "of the trigger `NAME_OR_ID`"),
		bind.OptionalString(&o.item, "item", "of the item `NAME_OR_ID`"),
		crud.FunctionFilter(&in.Function),
		bind.Ref(&in.RunningUser, "running-user", "that ran as the user `NAME_OR_ID`"),
		crud.NameFilter(&in.Name),
		crud.KeyFilter(&in.Key),
		bind.Ref(&in.Rule, "rule", "whose item the rule `NAME_OR_ID` has made").NotEmpty(),
		bind.Time(&in.DueAfter, "due-after", "scheduled for `TIME` or later, or a duration ago such as 12h"),
		bind.Time(&in.DueBefore, "due-before", "scheduled before `TIME`, or a duration ago such as 12h"),
		bind.Time(&in.Since, "since", "created since `TIME`, or a duration ago such as 12h"),
		bind.Time(&in.Until, "until", "created before `TIME`, or a duration ago such as 12h"),
		bind.Time(&in.EndedSince, "ended-since", "that ended since `TIME`, or a duration ago such as 12h"),
		bind.Time(&in.EndedUntil, "ended-until", "that ended before `TIME`, or a duration ago such as 12h"),
		crud.ExpiredFilter(&in.ExpiredSince),
		bind.Bool(&in.Waiting, "waiting", "that wait in a step: for a time, a signal or calls"),
		bind.String(&in.Approver, "approver", "whose present wait names the user `ID` in by").NotEmpty(),
		bind.OptionalString(&o.calledBy, "called-by", "that steps of the run `NAME_OR_ID` have started").NotEmpty(),
		bind.Bool(&in.Untriggered, "untriggered", "of items and calls, not of triggers"),
		bind.Bool(&in.InStats, "in-stats", "that run stats counts: no canceled runs, repetitions and tries"),
		bind.String(&in.RetryOf, "retry-of", "that repeat the run `ID`"),
		bind.String(&in.Batch, "batch", "that one retry-many started: the `BATCH` that it printed"),
		bind.Bool(&in.Unresolved, "unresolved", "that failed and still need attention"),
		bind.String(&in.Failure, "failure", "that need attention and failed with the same function and error as the run `ID`"),
	}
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

func listFilter() crud.Filter {
	var opts filterOptions
	in := &opts.request
	return crud.Filter{
		Request: in, Page: &in.List, Where: &in.Where, Resolve: opts.resolve,
		Flags:     append(bind.Flags{crud.StatusFilter(&in.Status)}, opts.flags()...),
		ListFlags: bind.Flags{bind.Bool(&in.Data, "data", "with the input of each run, for -o json")},
	}
}
