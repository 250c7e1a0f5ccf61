package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// Hooks are URLs at which the webhooks of vendors become messages. Only the first answer of Create has the URL.
func (c *Client) Hooks() Records[api.HookInput, api.NamedList, api.Hook] {
	return Records[api.HookInput, api.NamedList, api.Hook]{c, "hook"}
}

// RenewHook gives a hook a new URL, and ends the old one. Its messages are then sent as the caller.
func (c *Client) RenewHook(ctx context.Context, in api.HookRenew) (api.Hook, error) {
	return call[api.Hook](ctx, c, "hook", "renew", in)
}

// HookDeliveries lists the last deliveries of a hook, the newest first.
func (c *Client) HookDeliveries(ctx context.Context, in api.HookDeliveriesInput) (api.HookDeliveries, error) {
	return call[api.HookDeliveries](ctx, c, "hook", "deliveries", in)
}
