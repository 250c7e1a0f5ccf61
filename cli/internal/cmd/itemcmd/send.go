package itemcmd

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/web/sheet"
)

const (
	// FailedPartsMax is how many parts may fail in a row. Then the rest is not sent.
	FailedPartsMax = 3
	// askAgainMax is how many items are sent again at once. Belfry reads each item that has ended from its log, so
	// a request with many of them can time out.
	askAgainMax = 100
)

// storeAll sends the items of a file part by part and prints the results. It goes on after a failed part.
func storeAll(ctx context.Context, c *client.Client, sent *itemResults) error {
	inARow := 0
	var err error
	for _, part := range api.Parts(sent.file.Rows, func(row sheet.Row) int { return len(row.Item) }) {
		if inARow < FailedPartsMax {
			var answer manyAnswer
			answer, err = askUnlessRefused(ctx, c, part)
			if err == nil {
				inARow = 0
				if err := sent.add(part, answer); err != nil {
					return err
				}
				continue
			}
			if ctx.Err() != nil {
				sent.term.EndProgress()
				return fmt.Errorf("interrupted: %s: run the command again to continue", sent.summary())
			}
			inARow++
		}
		if err := sent.addFailed(part, err); err != nil {
			return err
		}
	}
	return sent.end()
}

// manyAnswer is an api.ItemResults with the JSON of the records.
type manyAnswer struct {
	Results  []jsontext.Value `json:"results"`
	Existing []int            `json:"existing,omitzero"`
	failed   bool             // there was no answer
}

func askMany(ctx context.Context, c *client.Client, part []sheet.Row) (manyAnswer, error) {
	items := make([]jsontext.Value, len(part))
	for n, r := range part {
		items[n] = r.Item
	}
	raw, err := c.Ask(ctx, "item", "create_many", api.ItemsInput{Items: items})
	if apiErr, ok := errors.AsType[*api.Error](err); ok && apiErr.Code == api.TooLarge && len(part) == 1 {
		apiErr.Message = fmt.Sprintf("the item has %d bytes, and its data may have %d: store it elsewhere and pass a reference", len(items[0]), api.DataBytesMax)
		refused, _ := json.Marshal(api.ErrorBody{Error: apiErr}) // strings only
		return manyAnswer{Results: []jsontext.Value{refused}}, nil
	} else if ok && apiErr.Code == api.Timeout {
		err = errors.New("no response in time") // the API's text is about single requests
	}
	if err != nil {
		return manyAnswer{}, err
	}
	answer, err := render.Decode[manyAnswer](raw)
	if err == nil && len(answer.Results) != len(part) {
		err = fmt.Errorf("%d items have %d results", len(part), len(answer.Results))
	}
	return answer, err
}

// askUnlessRefused is askUntilSettled. A row that the import has refused gets that as its result, and is not sent.
func askUnlessRefused(ctx context.Context, c *client.Client, part []sheet.Row) (manyAnswer, error) {
	all := manyAnswer{Results: make([]jsontext.Value, len(part))}
	var sent []sheet.Row
	var places []int

	for n, row := range part {
		if row.Refusal == nil {
			sent = append(sent, row)
			places = append(places, n)
			continue
		}

		reason, _ := withFlag(row.Refusal)
		all.Results[n] = api.JSON(api.ErrorBody{Error: reason})
	}

	if len(sent) == 0 {
		return all, nil
	}

	answer, err := askUntilSettled(ctx, c, sent)
	if err != nil {
		return all, err
	}

	for n, result := range answer.Results {
		all.Results[places[n]] = result
	}
	for _, n := range answer.Existing {
		all.Existing = append(all.Existing, places[n])
	}
	return all, nil
}

// askUntilSettled is askMany. It sends the items that timed out again, in small groups, until a group gets no further.
func askUntilSettled(ctx context.Context, c *client.Client, part []sheet.Row) (manyAnswer, error) {
	answer, err := askMany(ctx, c, part)
	if err != nil {
		return answer, err
	}
	var open []int // places
	for n, raw := range answer.Results {
		if unsettled(raw) {
			open = append(open, n)
		}
	}
	for places := range slices.Chunk(open, askAgainMax) {
		group := make([]sheet.Row, len(places))
		for n, place := range places {
			group[n] = part[place]
		}
		again, err := askMany(ctx, c, group)
		if err != nil || !slices.ContainsFunc(again.Results, func(raw jsontext.Value) bool { return !unsettled(raw) }) {
			break // the items keep their errors
		}
		for n, place := range places {
			answer.Results[place] = again.Results[n]
		}
		for _, n := range again.Existing {
			answer.Existing = append(answer.Existing, places[n])
		}
	}
	return answer, nil
}

// unsettled reports whether the result of an item is an error that may pass.
func unsettled(raw jsontext.Value) bool {
	r, err := render.Decode[api.ErrorBody](raw)
	return err == nil && r.Error != nil && r.Error.Outcome() != api.Rejected
}

// failedAnswer makes the results of a part without an answer.
func failedAnswer(part []sheet.Row, err error) manyAnswer {
	apiErr, ok := errors.AsType[*api.Error](err)
	if !ok {
		apiErr = api.Errorf(api.Timeout, "", "%v", err)
	}
	raw, _ := json.Marshal(api.ErrorBody{Error: apiErr}) // strings only
	return manyAnswer{Results: slices.Repeat([]jsontext.Value{raw}, len(part)), failed: true}
}
