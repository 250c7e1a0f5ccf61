package reconcile

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// askAgainMax is how many items are sent again at once. Belfry reads each item that has ended from its log, so a request
// with many of them can time out.
const askAgainMax = 100

// create stores the items of rows. It sends those that timed out again, in small groups, until a group gets no further.
func create(ctx context.Context, c *client.Client, rows []*Result) error {
	if len(rows) == 0 {
		return nil
	}
	if err := send(ctx, c, rows); err != nil {
		return err
	}

	isSettled := func(r *Result) bool { return r.Failure == nil }

	for group := range slices.Chunk(slices.DeleteFunc(rows, isSettled), askAgainMax) {
		if send(ctx, c, group) != nil || !slices.ContainsFunc(group, isSettled) {
			break // the rows keep their failures
		}
	}
	return nil
}

// created is an api.ItemResults with the JSON of the records.
type created struct {
	Results  []jsontext.Value `json:"results"`
	Existing []int            `json:"existing"`
}

// request replaces only if it must, since a token may allow only item.create_many.
func request(ctx context.Context, c *client.Client, rows []*Result) (created, error) {
	var in api.ItemsReplace
	for _, r := range rows {
		in.Items = append(in.Items, r.Item)
		in.Replaces = append(in.Replaces, r.replaces())
	}

	if cmp.Or(in.Replaces...) == "" {
		return client.Call[created](ctx, c, "item.create_many", api.ItemsInput{Items: in.Items})
	}
	return client.Call[created](ctx, c, "item.replace_many", in)
}

func send(ctx context.Context, c *client.Client, rows []*Result) error {
	response, err := request(ctx, c, rows)
	switch {
	case api.Is(err, api.TooLarge) && len(rows) == 1:
		rows[0].refuse(api.Errorf(api.TooLarge, "", "the item has %d bytes, and its data may have %d: store it elsewhere and pass a reference", len(rows[0].Item), api.DataBytesMax))
		return nil
	case api.Is(err, api.Timeout):
		return errors.New("no response in time") // the API's text is about single requests
	case err != nil:
		return err
	case len(response.Results) != len(rows):
		return fmt.Errorf("%d items have %d results", len(rows), len(response.Results))
	}

	for n, raw := range response.Results {
		var result api.ItemResult
		if err := json.Unmarshal(raw, &result); err != nil {
			return err
		}

		rows[n].JSON = raw
		rows[n].settle(result, slices.Contains(response.Existing, n))
	}
	return nil
}

func (r *Result) settle(result api.ItemResult, existed bool) {
	r.Failure = nil

	switch err := result.Error; {
	case err != nil && err.Outcome() != api.Rejected:
		r.Failure = err
	case existed && err != nil:
		r.Stores = false
		r.State = Canceled
	case existed:
		r.keep(result.Item)
	case err != nil && r.DerivedID && err.Code == api.AlreadyExists && err.Field != "key": // with other types, by an import that could not compare
		r.keep(nil)
	case err != nil:
		r.refuse(err)
	default:
		r.Record = result.Item
	}
}

func (r *Result) refuse(err *api.Error) {
	r.Stores = false
	r.State = Refused
	r.Refusal = err
}
