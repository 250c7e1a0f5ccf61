package itemcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
)

type cancelManyOptions struct {
	request api.CancelMany
	bulk    crud.BulkOptions
}

func cancelItems() cmdkit.Command {
	var opts cancelManyOptions
	return opts.bulk.Command("item", cmdkit.Command{
		Name: "cancel-many", Usage: "cancel all queued items that match a filter",
		Example: `belfry item cancel-many --function hello --due-before +1d --dry-run
belfry item cancel-many --name "christmas mail" --reason "wrong list"
belfry item cancel-many --key 'lead/42/*'`,
		Flags: append(filterFlags(&opts.request.ItemFilter),
			bind.Status(&opts.request.Status, "status", "the `STATUS` must be Queued; without other filters, this cancels every queued item"),
			bind.Reason(&opts.request.Reason),
		),
		Run: opts.run,
	})
}

func (o *cancelManyOptions) run(ctx context.Context, s *cmdkit.Session) error {
	in := o.request
	return o.bulk.Run(ctx, s, crud.BulkChange{
		Entity: "item", Name: "cancel-many", Verb: "cancel", Done: "canceled",
		HasFilter: !in.IsZero(), Filters: "--function or --due-before", All: "queued item, give --status Queued",
		Missed: "the others have started meanwhile",
		Request: func(dryRun bool, _ uint64) any {
			in.DryRun = dryRun
			return in
		},
	})
}

type updateManyOptions struct {
	filter api.ItemFilter
	at     string
	by     string
	due    dueOptions
	bulk   crud.BulkOptions
}

func moveItems() cmdkit.Command {
	var opts updateManyOptions
	return opts.bulk.Command("item", cmdkit.Command{
		Name: "update-many", Usage: "move all queued items that match a filter to another time",
		Example: `belfry item update-many --function hello --by 1h --dry-run
belfry item update-many --name "christmas mail" --at 2099-12-23T18:00:00Z`,
		Flags: append(filterFlags(&opts.filter),
			bind.Status(&opts.filter.Status, "status", "the `STATUS` must be Queued; without other filters, this moves every queued item"),
			bind.String(&opts.at, "at", "the new `TIME` of all of them").NoFilter(),
			opts.due.zoneFlag("--at", "each item's, or UTC on a machine in UTC"),
			opts.due.overdueFlag(),
			bind.String(&opts.by, "by", "move each one by a `DURATION` such as 1h; -1h moves it earlier").NoFilter(),
		),
		Run: opts.run,
	})
}

func (o *updateManyOptions) run(ctx context.Context, s *cmdkit.Session) error {
	at, err := o.due.inUTC(s, o.at)
	if err != nil {
		return err
	}
	if (at == "") == (o.by == "") {
		return input.Usagef("update-many needs either --at or --by: see belfry item update-many --help")
	}
	if err := o.due.check(s, at, at); err != nil {
		return input.Usagef("--at: %v", err)
	}
	if err := checkZoneOfMove(ctx, s, at, o.filter); err != nil {
		return err
	}

	in := api.UpdateMany{ItemFilter: o.filter, Set: api.ItemMove{RunDateTime: at, TimeZone: o.due.zone, By: o.by}}
	return o.bulk.Run(ctx, s, crud.BulkChange{
		Entity: "item", Name: "update-many", Verb: "move", Done: "moved",
		HasFilter: !in.IsZero(), Filters: "--function or --due-before", All: "queued item, give --status Queued",
		Missed: "the others have started meanwhile",
		Request: func(dryRun bool, _ uint64) any {
			in.DryRun = dryRun
			return in
		},
	})
}
