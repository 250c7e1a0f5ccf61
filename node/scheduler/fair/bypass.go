package fair

import (
	"time"

	"github.com/belfryhq/belfry/projection"
)

const (
	// shortRun bounds the runs that count as short. It allows for a cold start on a busy machine.
	shortRun = 2 * time.Second
	// frequentEvery bounds the interval of a schedule whose runs count as short until the first has ended. Otherwise a new
	// leader would let it wait behind all triggers with long runs.
	frequentEvery = 10 * time.Second
)

func (l *line) short() bool {
	if l.took.last == 0 {
		return l.frequent
	}
	return l.took.duration < shortRun
}

// noteBypass follows a new run of a line. Executors may have slots for that line alone: spare ones, or dedicated ones.
func (q *Queue) noteBypass(l *line, d *projection.Due) {
	if l.ofTrigger || l.slots > 0 {
		q.bypassing[l] = struct{}{}
	}

	if l.ofTrigger && l.took.last == 0 && l.waiting == 1 { // reading the job may take a read of the store
		t := q.state.Trigger(q.state.Job(d.ID).Trigger)
		l.frequent = t != nil && t.NextRun > d.For && t.NextRun.Std().Sub(d.For.Std()) <= frequentEvery
	}
}

// FirstBypass is First for a pool whose first run waits for a slot. It returns the first run that fits, among the runs of
// triggers and of functions that set their slots. Its cost does not depend on the other functions.
func (q *Queue) FirstBypass(pool string, fits func(Choice) bool) (first Choice, found bool) {
	if q.behind {
		return Choice{}, false
	}

	root := q.pools[pool]
	for l := range q.bypassing {
		if l.waiting == 0 {
			delete(q.bypassing, l)
			continue
		}

		ready := l.place > 0 && l.parent.place > 0 && l.parent.parent == root
		if !ready || found && !l.precedes(first.leaf.line) {
			continue
		}

		// A run must not use up its limit ahead of the run whose turn it is there. A trigger may use the rate, which returns.
		leaf := l.kids[0]
		harmless := l.ofTrigger && leaf.gate.hasRoomForTwo() && leaf.gate.flow.whole.hasRoomForTwo()
		if leaf.gate.flow.limit != nil && !harmless {
			leaf = firstLeaf(l.parent)
		}

		if next := q.choice(leaf); leaf.line == l && fits(next) {
			first = next
			found = true
		}
	}
	return first, found
}

// precedes says whether a line has its turn before another one of its pool.
func (l *line) precedes(other *line) bool {
	if l.parent == other.parent || l.priority != other.priority {
		return l.before(&other.node)
	}
	return l.parent.before(other.parent)
}
