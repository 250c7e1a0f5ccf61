package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// SetHistory changes how much history Belfry keeps, and says what goes next. With DryRun it only says so.
func (c *Client) SetHistory(ctx context.Context, in api.HistorySet) (api.HistoryLimits, error) {
	return call[api.HistoryLimits](ctx, c, "history", "set", in)
}

// CutHistory erases all history so far, for all users. It returns when the request is stored. ClusterStatus shows the progress.
func (c *Client) CutHistory(ctx context.Context) (api.HistoryErasing, error) {
	return call[api.HistoryErasing](ctx, c, "history", "cut", struct{}{})
}
