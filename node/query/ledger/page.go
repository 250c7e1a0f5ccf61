package ledger

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// The shares of the three lists in the bytes of a page.
const (
	rowBytesMax    = api.PageBytesMax * 5 / 8
	changeBytesMax = api.PageBytesMax / 4
	manualBytesMax = api.PageBytesMax / 8
)

// cursor says where each list continues.
type cursor struct {
	Trigger string            `json:"t"`
	Period  api.LedgerPeriod  `json:"p"`
	History uint64            `json:"h"` // the commit at which it began
	Row     eventlog.Time     `json:"r"`
	Manual  projection.Cursor `json:"m"`
	Reruns  int               `json:"n"` // how many of the manual run and its reruns are on the earlier pages
	Changes int               `json:"c"` // on the earlier pages
}

// list is one of a page, bounded by its length and its bytes.
type list[V any] struct {
	values           []V
	limit, bytesLeft int
	full             bool // it has refused a value
}

func newList[V any](limit, bytes int) *list[V] {
	return &list[V]{values: []V{}, limit: limit, bytesLeft: bytes}
}

// add takes a value, or sets full.
func (l *list[V]) add(value V) {
	encoded, _ := json.Marshal(value, jsontext.AllowInvalidUTF8(true)) // the response reports a failure
	l.bytesLeft -= len(encoded)

	l.full = len(l.values) >= l.limit || l.bytesLeft < 0 && len(l.values) > 0
	if !l.full {
		l.values = append(l.values, value)
	}
}

// Page returns a page with at most limit entries in each list. It leaves out the names of users and of what runs ran.
func (l *Ledger) Page(ctx context.Context, in api.TriggerLedger, limit int) (*api.Ledger, error) {
	at, err := l.cursorOf(in)
	if err != nil {
		return nil, err
	}

	page := &api.Ledger{
		Trigger: eventlog.Ref{ID: l.id, Name: l.past.name}, TimeZone: l.past.zoneName(),
		From: at.Period.From, To: at.Period.To, Unknown: l.unknown(at.Period), Seal: l.store.History().Seal.String(),
	}
	if in.Cursor == "" {
		page.Totals = new(api.LedgerTotals)
		page.Namesakes = l.namesakes(at.Period.From)
	}

	rows := l.readRows(ctx, &at, limit, page.Totals)
	manual := l.readManual(&at, limit)
	changes, err := l.readChanges(ctx, &at, limit)
	if err != nil {
		return nil, err
	}

	page.Rows = rows.values
	page.Manual = manual.values
	page.Changes = changes.values
	if rows.full || manual.full || changes.full {
		page.Next = base64.RawURLEncoding.EncodeToString(api.JSON(at))
	}
	return page, checkDeadline(ctx)
}

func (l *Ledger) cursorOf(in api.TriggerLedger) (at cursor, _ error) {
	if in.Cursor == "" {
		period, err := l.period(in.From, in.To)
		return cursor{Trigger: l.id, Period: period, History: l.begins.Seq, Row: period.From, Manual: projection.Cursor{Time: period.From}}, err
	}

	encoded, err := base64.RawURLEncoding.DecodeString(in.Cursor)
	err = cmp.Or(err, json.Unmarshal(encoded, &at))

	switch {
	case err != nil || at.Trigger != l.id || at.Row <= 0 || at.Period.To > l.past.rowsUpTo(l.now)+oneDay:
		return at, api.Errorf(api.Invalid, "cursor", "the cursor is not valid: pass the next of the page before, or begin without one")
	case at.History != l.begins.Seq && l.unknown(at.Period) != nil:
		return at, api.Errorf(api.Conflict, "cursor", "retention has pruned a part of the period since the first page: begin again without a cursor")
	}
	return at, nil
}

// readRows moves the cursor past the rows of a page. With totals, it continues to count the rest of the period.
func (l *Ledger) readRows(ctx context.Context, at *cursor, limit int, totals *api.LedgerTotals) *list[api.LedgerRow] {
	rows := newList[api.LedgerRow](limit, rowBytesMax)
	var counted eventlog.Time

	for s := range l.slots(ctx, api.LedgerPeriod{From: at.Row, To: at.Period.To}) {
		if !rows.full {
			rows.add(l.rowOf(s))
			at.Row = s.time
		}

		switch {
		case totals == nil && rows.full:
			return rows
		case totals == nil:
		case totals.Rows == api.LedgerTotalsMax:
			totals.Until = counted
			return rows
		default:
			s.addTo(totals, l.now)
			counted = s.time
		}
	}

	if !rows.full {
		at.Row = at.Period.To + 1
	}
	return rows
}

// readManual moves the cursor past the manual runs of a page.
func (l *Ledger) readManual(at *cursor, limit int) *list[api.LedgerRun] {
	runs := newList[api.LedgerRun](limit, manualBytesMax)
	for started, e := range l.store.ManualRuns(l.id, at.Manual, at.Period.To) {
		if l.begins.Ended(&e.Job) {
			continue
		}

		for n, r := range l.withReruns(e) {
			if e.ID == at.Manual.ID && n < at.Reruns {
				continue
			}

			runs.add(l.describe(l.jobOf(r)))
			if runs.full {
				at.Manual = projection.Cursor{Time: started, ID: e.ID}
				at.Reruns = n
				return runs
			}
		}
	}

	at.Manual = projection.Cursor{Time: at.Period.To + 1}
	return runs
}

// readChanges moves the cursor past the changes of a page.
func (l *Ledger) readChanges(ctx context.Context, at *cursor, limit int) (*list[api.LedgerChange], error) {
	changes := newList[api.LedgerChange](limit, changeBytesMax)
	seen := 0

	err := l.newReplay().run(ctx, func(s step) {
		if changes.full || !s.isChangeIn(at.Period) || !l.shows(s.of) {
			return
		}

		seen++
		if seen > at.Changes {
			changes.add(s.change())
		}
	})

	at.Changes += len(changes.values)
	return changes, err
}
