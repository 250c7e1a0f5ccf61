package service

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// ruleItemsAtOnce is how many items the deletion of a rule cancels before it looks for more.
const ruleItemsAtOnce = 20_000

// deleteRule deletes a rule. It first cancels the items that would not fit the commit of the deletion.
// Clients continue after a timeout with the field open.
func (h *records) deleteRule(ctx context.Context, r *request, in api.RuleDelete) (any, error) {
	c := command.Delete{By: h.changer.by(r), Entity: eventlog.EntityRule, ID: in.ID, IfRevision: in.IfRevision, CancelItems: in.CancelItems}

	answer, err := h.changer.change(ctx, r, c)
	if !api.Is(err, api.InUse) || !c.CancelItems {
		return answer, err
	}
	if r.dryRun {
		return api.Deleted{ID: in.ID, Deleted: true}, nil
	}

	for api.Is(err, api.InUse) {
		if time.Now().After(lastStart(ctx)) {
			return nil, api.Errorf(api.Timeout, "open", "the rule still has items to cancel, and is not deleted yet: send the request again, and it continues")
		}

		err = h.cancelRuleItems(ctx, r, c)
		if err == nil {
			c.By = h.changer.by(r)
			answer, err = h.changer.change(ctx, r, c)
		}
	}
	return answer, r.callerError(err)
}

// cancelRuleItems cancels the newest items first. Otherwise an item with one_at_a_time could start without its predecessors.
func (h *records) cancelRuleItems(ctx context.Context, r *request, c command.Delete) error {
	queued := projection.Range{Order: projection.ItemsByCreation, Scope: projection.OfRule(c.ID), Statuses: []projection.Status{projection.Queued}}

	var items []string
	err := h.scheduler.Query(ctx, func(v *projection.Snapshot) error {
		for e := range v.Scan(queued) {
			if e.FirstClaimed == 0 {
				items = append(items, e.ID)
			}
			if len(items) == ruleItemsAtOnce {
				break
			}
		}
		return nil
	})
	if err != nil || len(items) == 0 {
		return err
	}

	did, err := h.changer.decide(ctx, r, scheduler.Request{Commands: c.CancelItemsFirst(items), Until: lastStart(ctx)})
	if err != nil {
		return err
	}
	return did.Results[0].Err
}
