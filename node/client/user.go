package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// HandOverUser deletes a user and gives their work to in.HandOverTo, or previews that. Repeat it until the response says
// Deleted, unless it is a dry run. It needs a superuser.
func (c *Client) HandOverUser(ctx context.Context, in api.UserDelete) (api.UserDeleted, error) {
	return call[api.UserDeleted](ctx, c, "user", "delete", in)
}

// CreateToken makes a token. Only this answer contains it. A token for another user needs a superuser.
func (c *Client) CreateToken(ctx context.Context, in api.TokenCreate) (api.NewTokenInfo, error) {
	return call[api.NewTokenInfo](ctx, c, "user", "token_create", in)
}

// ListTokens reads the tokens, sessions and links of a user, without their secrets.
func (c *Client) ListTokens(ctx context.Context, in api.TokenList) (api.Tokens, error) {
	return call[api.Tokens](ctx, c, "user", "token_list", in)
}

// DeleteToken revokes a token, a session or a link, and ends its connections.
func (c *Client) DeleteToken(ctx context.Context, in api.TokenDelete) (api.Deleted, error) {
	return call[api.Deleted](ctx, c, "user", "token_delete", in)
}

// CreateLink makes a link that logs a user in on the page. It works once, within api.LinkLifetime.
func (c *Client) CreateLink(ctx context.Context, in api.LinkCreate) (api.Link, error) {
	return call[api.Link](ctx, c, "user", "link", in)
}

// SetRole changes the role of a user. It needs a superuser.
func (c *Client) SetRole(ctx context.Context, in api.SetRole) (api.SetRole, error) {
	return call[api.SetRole](ctx, c, "user", "set_role", in)
}

// Roles reads the role of each user.
func (c *Client) Roles(ctx context.Context, in api.RoleList) (api.Roles, error) {
	return call[api.Roles](ctx, c, "user", "roles", in)
}
