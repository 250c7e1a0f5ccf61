package reconcile

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/rowid"
	"github.com/belfryhq/belfry/node/client"
)

// An import knows its own cancels by these reasons, so they are stored data: never reword them.
const (
	reasonMissing = "the imported sheet no longer has it"
	// reasonReplaced is followed by an id. Belfry writes it for item.replace_many, and for again = replace.
	reasonReplaced = "replaced by "
)

func hasBegun(item *api.Item) bool {
	return item.Run != "" || item.Status != api.Queued && item.Status != api.Canceled
}

func isWaiting(item *api.Item) bool { return item.Status == api.Queued && !hasBegun(item) }

// isWithdrawn reports whether an import has canceled the item. Its row is new again, whereas a person's cancel lasts.
func isWithdrawn(item *api.Item) bool {
	reason := item.CancelReason
	return !hasBegun(item) && (reason == reasonMissing || strings.HasPrefix(reason, reasonReplaced))
}

func isInAList(item *api.Item) bool {
	row, _ := rowid.Split(item.ID)
	return row != ""
}

// readItems returns the items of a filter as one page. It stops after most, and then leaves Next set.
func readItems(ctx context.Context, c *client.Client, filter api.ItemList, most int) (all api.Page[*api.Item], _ error) {
	filter.Limit = new(api.PageMax)
	filter.Strong = true // an import may follow another at once, on another node

	for page, err := range client.Pages[api.Page[*api.Item]](ctx, c, "item.list", filter) {
		if err != nil {
			return all, err
		}

		all.Records = append(all.Records, page.Records...)
		all.Next = page.Next
		all.HistorySince = page.HistorySince

		if len(all.Records) >= most {
			break
		}
	}
	return all, nil
}

// readByID takes at most api.ManyMax ids.
func readByID(ctx context.Context, c *client.Client, ids []string) ([]*api.Item, error) {
	page, err := readItems(ctx, c, api.ItemList{ItemFilter: api.ItemFilter{IDs: ids}}, len(ids))
	return page.Records, err
}
