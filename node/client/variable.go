package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// SetVariable stores a plain variable, or replaces its value. The next run has the new value. Without Force, it fails as
// api.Conflict if a secret has the name.
func (c *Client) SetVariable(ctx context.Context, in api.VariableSet) (api.StoredVariable, error) {
	return call[api.StoredVariable](ctx, c, "variable", "set", in)
}

// Variables lists the stored variables with their values.
func (c *Client) Variables(ctx context.Context) (api.StoredVariables, error) {
	return call[api.StoredVariables](ctx, c, "variable", "list", api.ReadInput{})
}

// DeleteVariable deletes a variable. Without Force, it fails as api.InUse while a function needs the variable.
func (c *Client) DeleteVariable(ctx context.Context, in api.VariableDelete) (api.Deleted, error) {
	return call[api.Deleted](ctx, c, "variable", "delete", in)
}
