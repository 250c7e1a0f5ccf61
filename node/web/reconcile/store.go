package reconcile

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// failedPartsMax is how many parts may fail in a row. Then the rest is not sent.
const failedPartsMax = 3

// Result is what has become of a row. Its State and Stores say what has really happened, which may differ from the plan.
type Result struct {
	Row
	// Record is the item that now stands for the row, or nil. JSON is that as Belfry has sent it, if it is new.
	Record *api.Item
	JSON   jsontext.Value
	// Failure is an error that may pass, after which the row may or may not be stored.
	Failure error
}

// Tally counts the results of an import.
type Tally struct {
	New      int `json:"new"`
	Changed  int `json:"changed"`
	Restored int `json:"restored"`
	RunAgain int `json:"run_again"`

	Unchanged  int `json:"unchanged"`
	Ran        int `json:"ran"`
	Canceled   int `json:"canceled"`
	Superseded int `json:"superseded"`
	Refused    int `json:"refused"`
	Failed     int `json:"failed"`

	// These count items that the sheet no longer has.
	MissingCanceled int `json:"missing_canceled"`
	MissingKept     int `json:"missing_kept"`
}

func (t *Tally) add(r Result) {
	switch {
	case r.Failure != nil:
		t.Failed++
	case r.State == Refused:
		t.Refused++
	case r.State == Superseded:
		t.Superseded++
	case r.State == New:
		t.New++
	case r.State == Changed:
		t.Changed++
	case r.State == Unchanged:
		t.Unchanged++
	case r.State == Ran && r.Stores:
		t.RunAgain++
	case r.State == Ran:
		t.Ran++
	case r.Stores:
		t.Restored++
	default:
		t.Canceled++
	}
}

// Expected is the Tally of an import in which all goes as planned.
func (p *Plan) Expected() (t Tally) {
	for _, row := range p.Rows {
		t.add(Result{Row: row})
	}

	t.MissingKept = len(p.Missing)
	if p.CancelsMissing {
		t.MissingCanceled = len(p.Missing)
		t.MissingKept = 0
	}
	return t
}

// Store carries the plan out. After each part, it calls report with the results of its rows, and the tally so far.
// It continues after a failed part, and returns the first failure at the end.
func (p *Plan) Store(ctx context.Context, c *client.Client, report func([]Result, Tally) error) (Tally, error) {
	tally := Tally{MissingKept: len(p.Missing)}

	if err := p.cancelMissing(ctx, c, &tally); err != nil { // first, since a new row may need the key of one
		return tally, fmt.Errorf("the items that the sheet no longer has cannot be canceled: %w", err)
	}

	var first, last error
	failedParts := 0

	for _, part := range api.Parts(p.Rows, func(row Row) int { return len(row.Item) + len(row.replaces()) + len(`"",`) }) {
		if ctx.Err() != nil {
			return tally, context.Cause(ctx)
		}

		results := resultsOf(part)
		if failedParts < failedPartsMax {
			last = storePart(ctx, c, results)
		}

		failedParts++
		if last == nil {
			failedParts = 0
		}

		for n := range results {
			r := &results[n]
			if last != nil && r.Stores {
				r.Failure = last
			}
			if first == nil && r.Failure != nil {
				first = &FailedError{Line: r.Line, Err: r.Failure}
			}
			tally.add(*r)
		}

		if err := report(results, tally); err != nil {
			return tally, err
		}
	}
	return tally, first
}

// FailedError names the first row with a Result.Failure.
type FailedError struct {
	Line int
	Err  error
}

func (e *FailedError) Error() string { return e.Err.Error() }
func (e *FailedError) Unwrap() error { return e.Err }

func resultsOf(rows []Row) []Result {
	results := make([]Result, len(rows))
	for n, row := range rows {
		results[n] = Result{Row: row}
		if !row.Stores && row.State != Refused {
			results[n].Record = row.Stored
		}
	}
	return results
}

func (p *Plan) cancelMissing(ctx context.Context, c *client.Client, tally *Tally) error {
	if !p.CancelsMissing {
		return nil
	}

	for part := range slices.Chunk(p.Missing, api.ManyMax) {
		after, err := cancel(ctx, c, part)
		if err != nil {
			return err
		}

		for _, item := range after {
			if item.CancelReason == reasonMissing {
				tally.MissingCanceled++
				tally.MissingKept--
			}
		}
	}
	return nil
}

// storePart stores the rows that need an item. One whose old item has changed since the comparison gets that item's state.
func storePart(ctx context.Context, c *client.Client, results []Result) error {
	var storing []*Result
	for n := range results {
		if results[n].Stores {
			storing = append(storing, &results[n])
		}
	}

	if err := create(ctx, c, storing); err != nil {
		return err
	}

	late := map[string]*Result{}
	for n := range results {
		if r := &results[n]; r.State == Refused && r.Refusal.Field == "replaces" {
			late[r.Stored.ID] = r
		}
	}
	if len(late) == 0 {
		return nil
	}

	found, _ := readByID(ctx, c, slices.Collect(maps.Keys(late))) // otherwise the refusal tells
	for _, item := range found {
		if r := late[item.ID]; isWithdrawn(item) {
			r.Failure = errors.New("another import has changed its item in the meantime")
		} else {
			r.keep(item)
		}
	}
	return nil
}

// replaces returns the id of the item that the row's new one cancels, or "".
func (r Row) replaces() string {
	if r.Stored == nil || !isWaiting(r.Stored) {
		return ""
	}
	return r.Stored.ID
}

// keep says that an item stands for the row which this import has not made.
func (r *Result) keep(item *api.Item) {
	r.Stores = false
	r.Refusal = nil
	r.Record = item

	switch {
	case item == nil || isWaiting(item):
		r.State = Unchanged
	case hasBegun(item):
		r.State = Ran
	default:
		r.State = Canceled
	}
}

// cancel returns the items as they are afterwards.
func cancel(ctx context.Context, c *client.Client, items []*api.Item) ([]*api.Item, error) {
	ids := make([]string, len(items))
	for n, item := range items {
		ids[n] = item.ID
	}

	for {
		done, err := c.CancelItems(ctx, api.CancelMany{ItemFilter: api.ItemFilter{IDs: ids}, Reason: reasonMissing})
		if err != nil {
			return nil, err
		}
		if done.Canceled == 0 || done.Canceled >= done.Matched {
			break
		}
	}

	return readByID(ctx, c, ids)
}
