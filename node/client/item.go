package client

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/node/api"
)

// CreateItems creates up to api.ManyMax items independently. The results are in the same order; each
// is a record or an error.
func (c *Client) CreateItems(ctx context.Context, in api.ItemsInput) (api.ItemResults, error) {
	return call[api.ItemResults](ctx, c, "item", "create_many", in)
}

// StartItem makes a queued item due now.
func (c *Client) StartItem(ctx context.Context, in api.ItemStart) (api.Item, error) {
	return call[api.Item](ctx, c, "item", "start", in)
}

// CancelItem cancels an item before its run starts. Use CancelRun afterwards.
func (c *Client) CancelItem(ctx context.Context, in api.Cancel) (api.Item, error) {
	return call[api.Item](ctx, c, "item", "cancel", in)
}

// CancelItems cancels the queued items that match a filter, or counts them. Repeat it while it matches
// more than it cancels.
//
// A filter that is "" or nil is not set, and so widens the change: see "Filters of bulk changes" in the package comment.
func (c *Client) CancelItems(ctx context.Context, in api.CancelMany) (api.CanceledMany, error) {
	return call[api.CanceledMany](ctx, c, "item", "cancel_many", in)
}

// MoveItems moves the queued items that match a filter to another time, or counts them. Repeat it while
// it matches more than it updates, with the same request id: see WithRequestID.
//
// A filter that is "" or nil is not set, and so widens the change: see "Filters of bulk changes" in the package comment.
func (c *Client) MoveItems(ctx context.Context, in api.UpdateMany) (api.UpdatedMany, error) {
	return call[api.UpdatedMany](ctx, c, "item", "update_many", in)
}

// WaitItem waits until an item has ended, and returns it. It survives outages. If ctx ends first, it
// returns the item as last seen, and an error.
func (c *Client) WaitItem(ctx context.Context, id string) (api.Item, error) {
	return wait(ctx, c, "item", id, pollWait, func(i api.Item) bool { return i.Status.Final() })
}

// Wait is WaitItem or WaitRun, by the name of the entity. It returns the record as Belfry sent it.
func (c *Client) Wait(ctx context.Context, entity, id string) (jsontext.Value, error) {
	return c.Watch(ctx, entity, id, func(*api.Wait) {})
}

// Watch is Wait, and calls waits whenever it sees the run in a wait: after a second, and then every ten seconds.
func (c *Client) Watch(ctx context.Context, entity, id string, waits func(*api.Wait)) (jsontext.Value, error) {
	return wait(ctx, c, entity, id, firstPollWait, func(record jsontext.Value) bool {
		var seen struct {
			Status  api.Status `json:"status"`
			Waiting *api.Wait  `json:"waiting"`
		}
		err := json.Unmarshal(record, &seen, lenient())
		if err == nil && seen.Waiting != nil {
			waits(seen.Waiting)
		}
		return err == nil && seen.Status.Final()
	})
}

// pollWait is how long one request waits for the end of a run. The first one of Watch is short, so that it soon sees a wait.
const (
	pollWait      = "10s"
	firstPollWait = "1s"
)

// wait polls a record until it has ended. first is how long the first request waits.
func wait[R any](ctx context.Context, c *Client, entity, id, first string, ended func(R) bool) (R, error) {
	var seen R
	for length := first; ; length = pollWait {
		record, err := call[R](ctx, c, entity, "get", api.GetEnded{Get: api.GetOf(entity, id), Wait: length})
		switch {
		case err == nil:
			if seen = record; ended(seen) {
				return seen, nil
			}
		case temporary(err) == nil:
			return seen, err
		}
		if !sleep(ctx, pollInterval) {
			return seen, context.Cause(ctx)
		}
	}
}
