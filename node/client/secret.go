package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// SetSecret stores a secret, or replaces its value. The next run has the new value. No method reads a value back.
func (c *Client) SetSecret(ctx context.Context, in api.SecretSet) (api.Secret, error) {
	return call[api.Secret](ctx, c, "secret", "set", in)
}

// Secrets lists the stored secrets, without their values.
func (c *Client) Secrets(ctx context.Context) (api.Secrets, error) {
	return call[api.Secrets](ctx, c, "secret", "list", api.ReadInput{})
}

// DeleteSecret deletes a secret. Without Force, it fails as api.InUse while a function or a hook names the secret.
func (c *Client) DeleteSecret(ctx context.Context, in api.SecretDelete) (api.Deleted, error) {
	return call[api.Deleted](ctx, c, "secret", "delete", in)
}

// CheckSecrets tells where the names that functions and hooks use get their values, and which have none.
func (c *Client) CheckSecrets(ctx context.Context, in api.SecretCheck) (api.Variables, error) {
	return call[api.Variables](ctx, c, "secret", "check", in)
}

// RekeySecrets encrypts a portion of the secrets and stored results with the first key of secrets.key. Call it again with
// Next as the Cursor, until that is "".
func (c *Client) RekeySecrets(ctx context.Context, in api.SecretRekey) (api.RekeyProgress, error) {
	return call[api.RekeyProgress](ctx, c, "secret", "rekey", in)
}
