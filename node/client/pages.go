package client

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"iter"

	"github.com/belfryhq/belfry/node/api"
)

// ErrIncomplete ends an iteration over records if Belfry reports that some may be missing, or may have come twice.
var ErrIncomplete = errors.New("the list is incomplete")

// Pages iterates over the responses of an operation that has a cursor, such as "run.list" or "audit.events". P is the
// type of a response; use jsontext.Value for the JSON as Belfry sent it.
//
// It begins at the cursor of the request, and asks for a page only when the loop needs it. A page may be empty although
// more follow. An error ends the iteration. If request is a pointer, the loop may change the limit for the next page.
func Pages[P any](ctx context.Context, c Asker, operation string, request any) iter.Seq2[P, error] {
	return func(yield func(P, error) bool) {
		cursor := ""
		for {
			var page P
			next, err := readPage(ctx, c, operation, request, cursor, &page)
			if !yield(page, err) || next == "" {
				return
			}

			cursor = next
		}
	}
}

// readPage fills a page, and returns the cursor of the next one. That is "" after the last page, and after an error.
func readPage(ctx context.Context, c Asker, operation string, request any, cursor string, page any) (next string, err error) {
	field := cursorField(operation)
	if cursor != "" {
		request, err = withField(request, field, cursor)
		if err != nil {
			return "", err
		}
	}

	raw, err := Call[jsontext.Value](ctx, c, operation, request)
	if err != nil {
		return "", err
	}

	err = decodeResponse(operation, raw, page)
	if err != nil {
		return "", err
	}

	var link struct {
		Next string `json:"next"`
	}
	err = decodeResponse(operation, raw, &link)
	if err != nil || field == positionField && link.Next == cursor {
		return "", err
	}
	return link.Next, nil
}

// positionField is the cursor into a log. At the end of the log, it may stay the same.
const positionField = "after"

// cursorField names the field of a request that takes next from the previous response.
func cursorField(operation string) string {
	if request := api.OperationOf(operation).Request; request != nil {
		if _, ok := request.FieldByName("After"); ok {
			return positionField
		}
	}
	return "cursor"
}

// withField returns a copy of a request in which one field has another value.
func withField(request any, name, value string) (any, error) {
	fields := map[string]jsontext.Value{}
	if request != nil {
		body, err := json.Marshal(request, lenient(), json.Deterministic(true))
		if err != nil {
			return nil, err
		}
		if err := json.Unmarshal(body, &fields, lenient()); err != nil {
			return nil, err
		}
	}

	fields[name] = api.JSON(value)
	return fields, nil
}

// All iterates over the records on all pages of List. The limit of the filter is the size of a page. An error ends the
// iteration: see also [ErrIncomplete]. To learn whether retention has shortened the list, use [Pages].
func (r Records[In, Filter, R]) All(ctx context.Context, filter Filter) iter.Seq2[R, error] {
	return func(yield func(R, error) bool) {
		for page, err := range Pages[api.Page[R]](ctx, r.client, r.entity+".list", filter) {
			if page.Incomplete != "" {
				err = fmt.Errorf("%w: %s", ErrIncomplete, page.Incomplete)
			}
			if err != nil {
				var none R
				yield(none, err)
				return
			}

			for _, record := range page.Records {
				if !yield(record, nil) {
					return
				}
			}
		}
	}
}

// AllRuns iterates over the runs on all pages of ListRuns, as [Records.All] does.
func (c *Client) AllRuns(ctx context.Context, in api.RunList) iter.Seq2[api.Run, error] {
	return Records[struct{}, api.RunList, api.Run]{c, "run"}.All(ctx, in)
}
