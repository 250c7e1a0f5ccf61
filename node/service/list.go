package service

import (
	"context"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// lister lists the records of one entity that match a filter. While a page is read, records change. So each
// record has a place that stays the same, and whether it matches is decided when it is shown.
type lister struct {
	// next finds the next records after a place, at most limit. more says whether others follow.
	next func(after projection.Cursor, limit int) (places []projection.Cursor, more bool, err error)
	// show returns the records at some places, or nil for one that does not match. It may return only the first
	// ones, if these fill a page.
	show func(ctx context.Context, places []projection.Cursor) ([]record.Record, error)
}

// list answers with a page. Each record that matches all the time is on exactly one page.
func (rd *reader) list(ctx context.Context, r *request, p *page, of lister) (api.Page[jsontext.Value], error) {
	err := rd.catchUp(ctx, r)
	for p.more = true; p.more && !p.full && err == nil; {
		var places []projection.Cursor
		if places, p.more, err = of.next(p.last.Cursor, p.limit-len(p.records)); err != nil {
			break
		}
		err = p.fill(places, func(places []projection.Cursor) ([]record.Record, error) { return of.show(ctx, places) })
	}
	return p.answer(), err
}

// newestFirst makes lister.next for records whose place never changes.
func newestFirst[T any](rd *reader, over scanOf[T], match func(*T) bool, place func(*T) projection.Cursor) func(projection.Cursor, int) ([]projection.Cursor, bool, error) {
	return func(after projection.Cursor, limit int) (places []projection.Cursor, more bool, err error) {
		err = look(rd, over, after, func(t *T) bool {
			if more = match(t) && len(places) == limit; !more && match(t) {
				places = append(places, place(t))
			}
			return !more
		})
		return places, more, err
	}
}

// namedRecords makes lister.show for all other records.
func (rd *reader) namedRecords(r *request, entity eventlog.Entity, match func(projection.Record) bool) func(context.Context, []projection.Cursor) ([]record.Record, error) {
	return func(ctx context.Context, places []projection.Cursor) ([]record.Record, error) {
		records := make([]record.Record, len(places))
		_, err := rd.read(ctx, r, func(st *projection.State) {
			for n, at := range places {
				records[n] = nil // a view may be called again
				if found := st.Find(entity, at.ID); found != nil && match(found) {
					records[n] = record.Of(found, lastStatus(st, found), st)
				}
			}
		})
		for _, rec := range records {
			if rec != nil {
				rd.inWords(rec)
			}
		}
		return records, err
	}
}
