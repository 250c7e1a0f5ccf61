package service

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/projection"
)

// dueOrder lists items by due time. No index has that order, so it looks at all items for each page. While
// the pages are read, the items keep the places that they had when the list began.
type dueOrder struct {
	reader *reader
	over   scanOf[projection.Job]
	match  func(*projection.Job) bool
	began  uint64 // where the log ended then
	unsure bool   // an item may have had another place
}

// incompleteOrder is the answer's Incomplete for a dueOrder that is unsure.
const incompleteOrder = "items have moved since this list began, and Belfry does not remember from where: some may be missing or come twice; list again without the cursor"

func (rd *reader) listByDue(ctx context.Context, r *request, p *page, of lister, over scanOf[projection.Job], match func(*projection.Job) bool) (any, error) {
	d := dueOrder{reader: rd, over: over, match: match, unsure: p.last.ID != "" && p.last.began == 0}
	if p.last.began == 0 {
		if _, err := rd.read(ctx, r, func(st *projection.State) { p.last.began = st.Seq() }); err != nil {
			return nil, err
		}
	}
	d.began, of.next = p.last.began, d.next
	answer, err := rd.list(ctx, r, p, of)
	if d.unsure {
		answer.Incomplete = incompleteOrder
	}
	return answer, err
}

// next is lister.next.
func (d *dueOrder) next(after projection.Cursor, limit int) (places []projection.Cursor, more bool, err error) {
	var state *projection.State // of the present look
	items := func(st *projection.State, from projection.Cursor, steps, limit int, see func(*projection.Job) bool) ([]projection.Job, projection.Cursor, bool) {
		state = st
		return d.over(st, from, steps, limit, see)
	}
	keepFirst := func() {
		slices.SortFunc(places, comparePlaces)
		places = places[:min(len(places), limit+1)]
	}
	err = look(d.reader, items, projection.Cursor{}, func(job *projection.Job) bool {
		if !d.match(job) {
			return true
		}
		at, known := state.DuePlace(job, d.began)
		d.unsure = d.unsure || !known
		if after.ID == "" || comparePlaces(at, after) > 0 {
			if places = append(places, at); len(places) > 2*limit+100 {
				keepFirst()
			}
		}
		return true
	})
	if keepFirst(); len(places) > limit {
		return places[:limit], true, err
	}
	return places, false, err
}

func comparePlaces(a, b projection.Cursor) int {
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.ID, b.ID))
}
