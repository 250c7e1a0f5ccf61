package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/projection"
)

func (h *triggers) pauseMany(ctx context.Context, r *request, in api.PauseTriggers) (any, error) {
	pause, err := command.NewPauseTrigger(h.changer.by(r), api.Pause{Reason: in.Reason, Until: in.Until})
	if err != nil {
		return nil, err
	}

	return h.changeMany(ctx, r, in.DryRun, &triggerChange{
		filter:  in.TriggerList,
		applies: pause.Prolongs,
		command: func(of query.Selected) command.Command {
			return command.PauseTrigger{By: h.changer.by(r), ID: of.ID, IfRevision: &of.Revision, Reason: in.Reason, Until: in.Until}
		},
	})
}

func (h *triggers) resumeMany(ctx context.Context, r *request, in api.ResumeTriggers) (any, error) {
	if _, err := command.NewResumeTrigger(h.changer.by(r), api.Pause{Reason: in.Reason}); err != nil {
		return nil, err
	}

	return h.changeMany(ctx, r, in.DryRun, &triggerChange{
		filter:  in.TriggerList,
		applies: func(t *projection.Trigger) bool { return !bool(t.Active) },
		command: func(of query.Selected) command.Command {
			return command.ResumeTrigger{By: h.changer.by(r), ID: of.ID, IfRevision: &of.Revision, Reason: in.Reason}
		},
	})
}

func (h *triggers) deleteMany(ctx context.Context, r *request, in api.DeleteTriggers) (any, error) {
	return h.changeMany(ctx, r, in.DryRun, &triggerChange{
		filter:  in.TriggerList,
		applies: func(*projection.Trigger) bool { return true },
		command: func(of query.Selected) command.Command {
			return command.Delete{By: h.changer.by(r), Entity: eventlog.EntityTrigger, ID: of.ID, IfRevision: &of.Revision}
		},
	})
}

// changeMany counts the schedules that it may not change, too, and names the first one. Otherwise a caller would take the
// change for complete while they still run.
func (h *triggers) changeMany(ctx context.Context, r *request, dryRun bool, c *triggerChange) (response api.ChangedTriggers, _ error) {
	if err := checkTriggerFilter(r.verb, c.filter); err != nil {
		return response, err
	}

	err := h.changer.inBulk(ctx, r, dryRun, 0, func(b *bulk) (hasMore bool, err error) {
		response.Matched, response.Changed, err = b.carryOut(ctx, c)

		// After a conflict, the next request selects again.
		if b.refusal != nil && !api.Is(b.refusal, api.Conflict) {
			response.Refusal = refusalOfSchedule(b.refused, b.refusal)
		}
		return response.Changed < response.Matched, err
	})
	if err == nil && response.Changed == 0 && response.Refusal != nil {
		return response, response.Refusal
	}
	return response, err
}

func refusalOfSchedule(id string, err error) *api.Error {
	refusal := *api.AsError(err)
	refusal.Message = id + ": " + refusal.Message
	return &refusal
}

func checkTriggerFilter(verb string, in api.TriggerList) error {
	_, name := split(verb)
	switch {
	case in.Limit != nil:
		return api.Errorf(api.Invalid, "limit", "%s changes all schedules that match: leave limit out", name)
	case in.Cursor != "":
		return api.Errorf(api.Invalid, "cursor", "%s changes all schedules that match: leave cursor out", name)
	case !in.HasFilter():
		return api.Errorf(api.Invalid, "", `%s needs a filter, such as key or function: for every schedule with a key, give {"key": "*"}`, name)
	}
	return nil
}

// triggerChange is a bulkChange of the schedules that match a filter.
type triggerChange struct {
	filter api.TriggerList
	// applies leaves out the schedules that the change does not concern.
	applies func(*projection.Trigger) bool
	command func(query.Selected) command.Command
}

// selected leaves out what the request has changed already, and what was created after its first change.
func (c *triggerChange) selected(ctx context.Context, b *bulk) (query.Found, error) {
	return b.changer.reader.SelectTriggers(ctx, b.r.caller(), c.filter, func(t *projection.Trigger) bool {
		existed := b.tally.events == 0 || t.Seq <= b.until || t.CreatedDate < b.tally.first
		return existed && !b.tally.subjects[t.ID] && c.applies(t)
	})
}

func (c *triggerChange) commandFor(of query.Selected) command.Command { return c.command(of) }

func (*triggerChange) checksRevisions() bool { return true }
