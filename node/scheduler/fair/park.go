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

// ParkRun is Park for one run, which the others of its line may pass.
func (q *Queue) ParkRun(c Choice) {
	q.Remove(c)
	q.parkedRuns = append(q.parkedRuns, c.Due)
}

// ParkedRuns visits the runs of ParkRun that are still queued.
func (q *Queue) ParkedRuns(yield func(*projection.Due) bool) {
	for _, due := range q.parkedRuns {
		if !due.Stale && !yield(due) {
			return
		}
	}
}

// Unpark returns all parked lines and runs. Call it when an executor may have further tasks.
func (q *Queue) Unpark() {
	for l := range q.parked {
		l.aside = false
		l.refresh()
	}
	clear(q.parked)

	q.UnparkRuns()
}

// UnparkRuns returns only the runs of ParkRun. Call it when a version of a task may have gone.
func (q *Queue) UnparkRuns() {
	for _, due := range q.parkedRuns {
		q.state.PutBack(due)
	}
	q.parkedRuns = nil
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
