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

// noteFrequency follows a new run of a line.
func (q *Queue) noteFrequency(l *line, d *projection.Due) {
	if l.ofTrigger && l.took.last == 0 && l.waiting == 1 { // reading the job may take a read of the store
		t := q.state.Trigger(q.state.Job(d.ID).Trigger)
		l.frequent = t != nil && t.NextRun > d.For && t.NextRun.Std().Sub(d.For.Std()) <= frequentEvery
		l.classify()
	}
}

// FirstBypass is First for a pool whose first run waits for a slot. It returns the first run that fits, among the runs of
// triggers and of functions that set their slots or runs_per_worker. Its cost grows with the functions that do not fit,
// so call SetClassesAside first.
func (q *Queue) FirstBypass(pool string, fits func(Choice) bool) (first Choice, found bool) {
	root := q.pools[pool]
	if root == nil || q.behind {
		return Choice{}, false
	}

	search := bypassSearch{queue: q, fits: fits}
	for e := root.entries; e != nil; e = e.sibling {
		if e.class.mayBypass() && !e.aside {
			search.visit(e.kids, 0)
		}
	}
	return search.first, search.line != nil
}

// bypassSearch is one call of FirstBypass.
type bypassSearch struct {
	queue *Queue
	fits  func(Choice) bool
	first Choice // the best run so far
	line  *entry // of that run; nil before the first
}

// visit searches a heap from an index downwards. Nothing below an entry precedes it.
func (s *bypassSearch) visit(heap seatHeap[*entry], index int) {
	if index >= len(heap) || !heap[index].firstLine().precedes(s.line) {
		return
	}

	if e := heap[index]; e.isLine {
		s.try(e)
	} else {
		s.visit(e.kids, 0)
	}

	s.visit(heap, 2*index+1)
	s.visit(heap, 2*index+2)
}

func (s *bypassSearch) try(line *entry) {
	// A run must not use up its limit ahead of the run whose turn it is there. A trigger may use the rate, which returns.
	leaf := line.node.kids[0]
	harmless := line.class.ofTrigger && leaf.gate.hasRoomForTwo() && leaf.gate.flow.whole.hasRoomForTwo()
	if line.class.limited && !harmless {
		leaf = firstLeaf(line.node.parent)
	}

	if next := s.queue.choice(leaf); leaf.parent == line.node && s.fits(next) {
		s.first = next
		s.line = line
	}
}
