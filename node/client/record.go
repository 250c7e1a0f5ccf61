package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// Records asks for the records of one entity. In has the fields for a create or an update, Filter
// selects the records of a list, and R is the record.
type Records[In, Filter, R any] struct {
	client *Client
	entity string
}

// Functions are named containers of Python code. Python checks code before it is stored.
func (c *Client) Functions() Records[api.FunctionInput, api.NamedList, api.Function] {
	return Records[api.FunctionInput, api.NamedList, api.Function]{c, "function"}
}

// Triggers are schedules. Deleting one cancels its runs that wait. api.TriggerID gives the id of the one with a key.
func (c *Client) Triggers() Records[api.TriggerInput, api.TriggerList, api.Trigger] {
	return Records[api.TriggerInput, api.TriggerList, api.Trigger]{c, "trigger"}
}

// Items are single runs at a future time. They are canceled with CancelItem: Items().Delete always fails.
func (c *Client) Items() Records[api.ItemInput, api.ItemList, api.Item] {
	return Records[api.ItemInput, api.ItemList, api.Item]{c, "item"}
}

// Rules turn messages, and events of Belfry, into items. Deleting one cancels its items that wait.
func (c *Client) Rules() Records[api.RuleInput, api.NamedList, api.Rule] {
	return Records[api.RuleInput, api.NamedList, api.Rule]{c, "rule"}
}

// Automations are sequences of steps.
func (c *Client) Automations() Records[api.AutomationInput, api.NamedList, api.Automation] {
	return Records[api.AutomationInput, api.NamedList, api.Automation]{c, "automation"}
}

// Users call Belfry. Each run runs as one of them.
func (c *Client) Users() Records[api.UserInput, api.NamedList, api.User] {
	return Records[api.UserInput, api.NamedList, api.User]{c, "user"}
}

// Create stores a new record.
func (r Records[In, Filter, R]) Create(ctx context.Context, in In) (R, error) {
	return call[R](ctx, r.client, r.entity, "create", in)
}

// Get reads one record. A name that several records have is refused as ambiguous.
func (r Records[In, Filter, R]) Get(ctx context.Context, idOrName string) (R, error) {
	return call[R](ctx, r.client, r.entity, "get", api.GetOf(r.entity, idOrName))
}

// List reads a page of records, newest first.
func (r Records[In, Filter, R]) List(ctx context.Context, filter Filter) (api.Page[R], error) {
	return call[api.Page[R]](ctx, r.client, r.entity, "list", filter)
}

// Count counts the records that List would show on all its pages. With Where it may need several requests.
func (r Records[In, Filter, R]) Count(ctx context.Context, filter Filter) (api.Counted, error) {
	return r.client.count(ctx, r.entity, filter)
}

func (c *Client) count(ctx context.Context, entity string, filter any) (api.Counted, error) {
	var total api.Counted
	for part, err := range Pages[api.Counted](ctx, c, entity+".count", filter) {
		if err != nil {
			return api.Counted{}, err
		}

		total.Count += part.Count
		total.Searched += part.Searched
		total.HistorySince = part.HistorySince
	}
	return total, nil
}

// Update changes the record with the id in.ID. Fields that are not set keep their values.
func (r Records[In, Filter, R]) Update(ctx context.Context, in In) (R, error) {
	return call[R](ctx, r.client, r.entity, "update", in)
}

// Delete deletes a record. It fails while something open or active refers to the record, and for items: use
// CancelItem.
func (r Records[In, Filter, R]) Delete(ctx context.Context, in api.Delete) (api.Deleted, error) {
	if r.entity == "item" {
		return api.Deleted{}, api.Errorf(api.Invalid, "", "an item cannot be deleted: cancel it with CancelItem")
	}
	return call[api.Deleted](ctx, r.client, r.entity, "delete", in)
}
