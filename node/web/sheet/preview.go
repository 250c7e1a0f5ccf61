package sheet

import (
	"cmp"
	"context"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// ErrTooLarge refuses a sheet beyond the limits of the web UI.
func ErrTooLarge() error { return previewLimits.exceeded() }

// ReadOnNode is Read within the limits of the web UI, and with all checks.
func (in Import) ReadOnNode(ctx context.Context, now time.Time, c *client.Client) (*File, error) {
	return in.readOnNode(ctx, now, func(t target) (definition, error) { return fetch(ctx, c, t) })
}

func (in Import) readOnNode(ctx context.Context, now time.Time, lookUp lookUp) (*File, error) {
	if len(in.File) > PreviewBytesMax {
		return nil, ErrTooLarge()
	}

	in.Zone = cmp.Or(in.Zone, "UTC") // so that each due time gets an offset
	in.Check = true

	f, err := in.read(ctx, now, previewLimits, lookUp)
	if refusal := api.AsError(err); refusal != nil && refusal.Code == api.Invalid && refusal.Field == "file" {
		refusal.Message = "the sheet cannot be read: " + refusal.Message
	}
	return f, err
}
