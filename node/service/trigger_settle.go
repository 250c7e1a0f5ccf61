package service

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// settle assigns a run to a row of the ledger, or waives it. It responds with that row.
func (h *triggers) settle(ctx context.Context, r *request, in api.TriggerSettle) (any, error) {
	past, err := h.changer.past(ctx, r)
	if err != nil {
		return nil, err
	}

	row, err := h.reader.LedgerRow(ctx, r.caller(), in.ID, in.Time)
	if err != nil {
		return nil, err
	}

	c, err := command.NewSettleTrigger(h.changer.by(r), in, row.Time)
	if err != nil {
		return nil, err
	}

	canBeSettled := row.Missing || row.Outcome == api.LedgerUnknown || row.Settlement != nil
	if !canBeSettled && !in.Undo && len(past) == 0 {
		return nil, api.Errorf(api.IllegalTransition, "time", "this time is %s, and needs no settlement: choose one that trigger.ledger shows as missing", row.Outcome)
	}

	if err := h.changer.store(ctx, r, c); err != nil {
		return nil, err
	}
	return h.reader.LedgerRow(ctx, r.caller(), in.ID, row.Time.String())
}
