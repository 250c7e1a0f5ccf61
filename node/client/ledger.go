package client

import (
	"context"
	"io"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/csvexport"
)

// exportPageRows is the largest page of a ledger.
const exportPageRows = 1000

// TriggerLedger returns a page of what became of each due time of a trigger. [Pages] iterates over all pages.
func (c *Client) TriggerLedger(ctx context.Context, in api.TriggerLedger) (api.Ledger, error) {
	return call[api.Ledger](ctx, c, "trigger", "ledger", in)
}

// ExportLedger writes all pages of a ledger to w as CSV that is safe for spreadsheets. The last line has the seal of the
// log. After an error, that line is missing.
func (c *Client) ExportLedger(ctx context.Context, in api.TriggerLedger, w io.Writer) error {
	if in.Cursor != "" {
		return api.Errorf(api.Invalid, "cursor", "an export covers its whole period: leave out the cursor")
	}

	if in.Limit == nil {
		in.Limit = new(exportPageRows)
	}
	return csvexport.WriteLedger(w, Pages[api.Ledger](ctx, c, "trigger.ledger", in))
}
