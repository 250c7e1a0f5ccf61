package query

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// A list by due time has the open items first, the soonest at the top, and then those that have ended, the latest at
// the top. Items move and end while its pages are read. So each item keeps the place that it had when the list
// began. Otherwise it could appear twice, or never.

const (
	// afterAllTimes is later than any due time. An ended item has this less its due time as its place.
	afterAllTimes eventlog.Time = 1 << 52
	// tiesMax is how many ended items with one due time are reversed in memory. More of them get a scan of their own.
	tiesMax = 100
	// movesMax is how many moves since the first page a later page reads and keeps in memory.
	movesMax = 100_000
)

// incompleteOrder is the answer's Incomplete beyond movesMax, and for a cursor of an early release, which does not say
// when its list began.
const incompleteOrder = "items have moved since this list began, and Belfry does not remember from where: some may be missing or come twice; list again without the cursor"

// dueOrder lists a selection of items by due time.
type dueOrder struct {
	v     *snapshot
	after cursor
	moved map[string]eventlog.Time // the due times that items had when the list began, if they have changed
}

func (d *dueOrder) of(s selection) ordered {
	wasOpen, hadEnded := s.that(d.wasOpen), s.only(ended()...).that(func(e *projection.Entry) bool { return !d.wasOpen(e) })
	if d.v.Seq() == d.after.began {
		wasOpen = s.only(open()...)
	}
	return func(yield func(projection.Cursor, *projection.Entry) bool) {
		if d.after.Time > afterAllTimes/2 || d.list(wasOpen, d.soonestFirst, yield) {
			d.list(hadEnded, d.latestFirst, yield)
		}
	}
}

// wasOpen relies on a job never changing after its end.
func (d *dueOrder) wasOpen(e *projection.Entry) bool {
	return !e.Status.Final() || e.Seq > d.after.began
}

func (d *dueOrder) place(e *projection.Entry) projection.Cursor {
	if !d.wasOpen(e) {
		return projection.Cursor{Time: afterAllTimes - e.RunDateTime, ID: e.ID}
	}
	if due, moved := d.moved[e.ID]; moved {
		return projection.Cursor{Time: due, ID: e.ID}
	}
	return projection.Cursor{Time: e.RunDateTime, ID: e.ID}
}

func (d *dueOrder) isAhead(at projection.Cursor) bool {
	return d.after.ID == "" || at.Compare(d.after.Cursor) > 0
}

// list yields one half of the list: it sorts a small one, and scans a large one. It returns false if yield does.
func (d *dueOrder) list(s selection, scan func(projection.Range) entries, yield func(projection.Cursor, *projection.Entry) bool) bool {
	plan, most := d.v.plan(s)
	if most == 0 {
		return true
	}
	small := d.v.lookUp(s)
	if small == nil && most <= sortMax && plan.Scope != (projection.Scope{}) {
		small = d.v.Scan(plan)
	}
	source := scan(byDue(s, plan))
	if few, ok := d.v.collect(s, small); ok {
		sortBy(few, d.place)
		source = slices.Values(few)
	}
	for e := range d.v.matching(s, source) {
		if at := d.place(e); d.isAhead(at) && !yield(at, e) {
			return false
		}
	}
	return true
}

// soonestFirst scans the index from the cursor on, and puts the items that have moved at their old places.
func (d *dueOrder) soonestFirst(r projection.Range) entries {
	if r.Ascending = true; d.after.ID != "" && d.after.Time >= r.From.Time {
		r.From = d.after.Cursor
	}
	return func(yield func(*projection.Entry) bool) {
		var moved []projection.Cursor
		for id, due := range d.moved {
			if at := (projection.Cursor{Time: due, ID: id}); d.isAhead(at) {
				moved = append(moved, at)
			}
		}
		slices.SortFunc(moved, projection.Cursor.Compare)
		movedBefore := func(end projection.Cursor) bool {
			for ; len(moved) > 0 && moved[0].Compare(end) < 0; moved = moved[1:] {
				if !yield(d.v.Job(moved[0].ID).Entry()) {
					return false
				}
			}
			return true
		}
		for e := range d.v.Scan(r) {
			if _, elsewhere := d.moved[e.ID]; !elsewhere && (!movedBefore(r.Order.Place(&e.Job)) || !yield(e)) {
				return
			}
		}
		movedBefore(projection.Cursor{Time: afterAllTimes})
	}
}

// latestFirst scans the index backward from the cursor on. Items with the same due time keep the order of their ids.
func (d *dueOrder) latestFirst(r projection.Range) entries {
	return func(yield func(*projection.Entry) bool) {
		var from projection.Cursor // of the items with one due time that are read forward
		if d.after.Time > afterAllTimes/2 {
			from = projection.Cursor{Time: afterAllTimes - d.after.Time, ID: d.after.ID}
		}
		for more := true; more; from, more = d.backward(r, yield) {
			if from.ID == "" {
				continue
			}
			for e := range d.v.Scan(projection.Range{Order: r.Order, Statuses: r.Statuses, Ascending: true, From: from, To: projection.Cursor{Time: from.Time + 1}}) {
				if !yield(e) {
					return
				}
			}
			r.To = projection.Cursor{Time: from.Time, ID: eventlog.PrefixItem}
		}
	}
}

// backward yields a range until more than tiesMax items have one due time. Then it returns a place before all of these.
func (d *dueOrder) backward(r projection.Range, yield func(*projection.Entry) bool) (from projection.Cursor, more bool) {
	var ties []projection.Entry
	flush := func() bool {
		for ; len(ties) > 0; ties = ties[:len(ties)-1] {
			if !yield(&ties[len(ties)-1]) {
				return false
			}
		}
		return true
	}
	for e := range d.v.Scan(r) {
		if len(ties) > 0 && e.RunDateTime != ties[0].RunDateTime && !flush() {
			return from, false
		}
		if ties = append(ties, *e); len(ties) > tiesMax {
			return projection.Cursor{Time: e.RunDateTime, ID: eventlog.PrefixItem}, true
		}
	}
	flush()
	return from, false
}
