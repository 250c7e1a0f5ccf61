package client

import (
	"cmp"
	"context"
	"fmt"
	"iter"

	"github.com/belfryhq/belfry/node/api"
)

// SearchRuns iterates over the runs that contain a text, newest first. Leave the loop to stop the search. If Belfry could
// not search some output, [ErrIncomplete] follows the last run. To show progress, use [Pages] with "run.search".
func (c *Client) SearchRuns(ctx context.Context, in api.RunSearch) iter.Seq2[api.Run, error] {
	return search[api.Run](ctx, c, "run.search", in)
}

// SearchItems iterates over the items that contain a text, as [Client.SearchRuns] does over runs.
func (c *Client) SearchItems(ctx context.Context, in api.ItemSearch) iter.Seq2[api.Item, error] {
	return search[api.Item](ctx, c, "item.search", in)
}

func search[R any](ctx context.Context, c *Client, operation string, request any) iter.Seq2[R, error] {
	return func(yield func(R, error) bool) {
		var none R
		var incomplete string
		for page, err := range Pages[api.Page[R]](ctx, c, operation, request) {
			if err != nil {
				yield(none, err)
				return
			}

			incomplete = cmp.Or(incomplete, page.Incomplete)
			for _, record := range page.Records {
				if !yield(record, nil) {
					return
				}
			}
		}

		if incomplete != "" {
			yield(none, fmt.Errorf("%w: %s", ErrIncomplete, incomplete))
		}
	}
}
