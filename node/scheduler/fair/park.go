package fair

import (
	"iter"

	"github.com/belfryhq/belfry/projection"
)

// Park hides the line of a run from First and Ready until Unpark. So tasks without an executor cost later turns nothing.
func (q *Queue) Park(c Choice) {
	l := c.leaf.line
	q.parked[l] = struct{}{}
	l.aside = true
	l.refresh()
}

// Unpark returns all parked lines. Call it when an executor may have further tasks.
func (q *Queue) Unpark() {
	for l := range q.parked {
		l.aside = false
		l.refresh()
	}
	clear(q.parked)
}

// Parked visits the parked lines with runs that wait only for an executor. It yields the first of these runs, and all of them.
func (q *Queue) Parked() iter.Seq2[Choice, iter.Seq[*projection.Due]] {
	return func(yield func(Choice, iter.Seq[*projection.Due]) bool) {
		for l := range q.parked {
			if len(l.kids) == 0 || !l.parent.gate.open() {
				continue
			}

			runs := func(each func(*projection.Due) bool) { l.visit(each) }
			if !yield(q.choice(l.kids[0]), runs) {
				return
			}
		}
	}
}
