package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// Limits bound how many runs of functions are under way, and how often they start.
func (c *Client) Limits() Records[api.LimitInput, api.NamedList, api.Limit] {
	return Records[api.LimitInput, api.NamedList, api.Limit]{c, "limit"}
}

// PauseLimit keeps the runs of a limit, or of one of its groups, from starting. Attempts that are under way go on.
func (c *Client) PauseLimit(ctx context.Context, in api.LimitPause) (api.Limit, error) {
	return call[api.Limit](ctx, c, "limit", "pause", in)
}

// ResumeLimit ends the pause and the snooze of a limit, or of one of its groups.
func (c *Client) ResumeLimit(ctx context.Context, in api.LimitPause) (api.Limit, error) {
	return call[api.Limit](ctx, c, "limit", "resume", in)
}
