package projection

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Cursor is a place in an order.
type Cursor struct {
	Time eventlog.Time `json:"time"`
	ID   string        `json:"id"`
}

// Compare orders cursors by time, and then by id.
func (c Cursor) Compare(other Cursor) int {
	return cmp.Or(cmp.Compare(c.Time, other.Time), cmp.Compare(c.ID, other.ID))
}

// triggerOrder has the triggers by creation. Almost every insertion is at the end.
type triggerOrder []*Trigger

func (t *Trigger) created() Cursor { return Cursor{t.CreatedDate, t.ID} }

// search is the number of triggers that stand before c.
func (o triggerOrder) search(c Cursor) int {
	n, _ := slices.BinarySearchFunc(o, c, func(t *Trigger, c Cursor) int { return t.created().Compare(c) })
	return n
}

// ScanTriggers returns copies of at most limit matching triggers that are older than c, newest first. It looks at most at
// steps triggers, so that a reader holds its lock for a bounded time. A zero c begins at the newest. done says that the
// oldest was reached.
func (s *State) ScanTriggers(c Cursor, steps, limit int, match func(*Trigger) bool) (found []Trigger, next Cursor, done bool) {
	n := len(s.triggersByAge)
	if c != (Cursor{}) {
		n = s.triggersByAge.search(c)
	}
	for ; n > 0 && steps > 0 && len(found) < limit; n, steps = n-1, steps-1 {
		t := s.triggersByAge[n-1]
		if next = t.created(); match(t) {
			found = append(found, t.Copy())
		}
	}
	return found, next, n == 0
}
