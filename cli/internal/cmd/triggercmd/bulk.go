package triggercmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/node/api"
)

// bulkChange is pause-many, resume-many or delete-many.
type bulkChange struct {
	verb, usage string
	flags       bind.Flags // besides the filters

	request any // a pointer
	// Within request:
	filter *api.TriggerList
	dryRun *bool
}

func pauseTriggers() cmdkit.Command {
	var in api.PauseTriggers
	until := crud.UntilFlag(&in.Until, "in each schedule's time zone unless it has an offset")

	return bulkChange{
		verb: "pause", usage: "pause all schedules that match a filter", flags: bind.Flags{until, bind.Reason(&in.Reason)},
		request: &in, filter: &in.TriggerList, dryRun: &in.DryRun,
	}.command()
}

func resumeTriggers() cmdkit.Command {
	var in api.ResumeTriggers
	return bulkChange{
		verb: "resume", usage: "resume all paused schedules that match a filter", flags: bind.Flags{bind.Reason(&in.Reason)},
		request: &in, filter: &in.TriggerList, dryRun: &in.DryRun,
	}.command()
}

func deleteTriggers() cmdkit.Command {
	var in api.DeleteTriggers
	return bulkChange{
		verb: "delete", usage: "delete all schedules that match a filter, and cancel their queued runs",
		request: &in, filter: &in.TriggerList, dryRun: &in.DryRun,
	}.command()
}

func (b bulkChange) command() cmdkit.Command {
	var opts crud.BulkOptions
	name := b.verb + "-many"

	return opts.Command("schedule", cmdkit.Command{
		Name: name, Usage: b.usage,
		Example: "belfry trigger " + name + " --key 'customer/42/*'\nbelfry trigger " + name + " --where customer=42 --dry-run",
		Flags:   append(filterFlags(b.filter), b.flags...),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return opts.Run(ctx, s, crud.BulkChange{
				Entity: "trigger", Name: name, Verb: b.verb, Done: b.verb + "d",
				HasFilter: b.filter.HasFilter(), Filters: "--key or --function", All: "schedule with a key, give --key '*'",
				Missed: "the others have changed meanwhile",
				Request: func(dryRun bool, _ uint64) any {
					*b.dryRun = dryRun
					return b.request
				},
			})
		},
	})
}
