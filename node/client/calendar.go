package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// Calendars name the days on which triggers do not run.
func (c *Client) Calendars() Records[api.CalendarInput, api.NamedList, api.Calendar] {
	return Records[api.CalendarInput, api.NamedList, api.Calendar]{c, "calendar"}
}

// BackfillTrigger runs a trigger for its occurrences in a past time, one after the other.
func (c *Client) BackfillTrigger(ctx context.Context, in api.TriggerBackfill) (api.Backfilled, error) {
	return call[api.Backfilled](ctx, c, "trigger", "backfill", in)
}

// SettleTrigger assigns a completed run to a due time of a schedule, or waives that time. It returns the row of the ledger.
func (c *Client) SettleTrigger(ctx context.Context, in api.TriggerSettle) (api.LedgerRow, error) {
	return call[api.LedgerRow](ctx, c, "trigger", "settle", in)
}
