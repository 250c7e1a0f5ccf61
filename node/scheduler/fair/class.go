package fair

import "github.com/belfryhq/belfry/projection"

// Executors have several kinds of slots, so some runs can start while those before them wait. The queue therefore indexes
// its lines by class, and passes over all lines of a class in one step.

// class is what lines have in common if they compete for the same slots.
type class struct {
	slots         int // the setting of the function
	runsPerWorker int // 1 for any value of that setting above 0
	ofTrigger     bool
	short         bool // only of triggers
	limited       bool // the function has a limit
}

// mayBypass says that executors may have slots for this class alone: spare ones, dedicated ones, or shared workers.
func (c class) mayBypass() bool { return c.ofTrigger || c.slots > 0 || c.runsPerWorker > 0 }

// entry stands for a pool, a flow or a line in the index of one class. Entries form a tree of heaps as their nodes do.
type entry struct {
	class   class
	node    *node
	parent  *entry
	sibling *entry // the next entry of the same node

	kids     seatHeap[*entry] // those that could start a run now
	place    int32
	priority int32 // of its first run in the class
	isLine   bool
	aside    bool // of a pool: see Queue.SetClassesAside
}

func (e *entry) seat() *int32 { return &e.place }

// before also compares entries of different classes, if their nodes have the same parent.
func (e *entry) before(other *entry) bool {
	if e.priority != other.priority {
		return e.priority > other.priority
	}
	return e.node.before(other.node)
}

// precedes says whether the entry of a line has its turn before that of another line in its pool, which may be nil.
func (e *entry) precedes(other *entry) bool {
	switch {
	case other == nil:
		return true
	case e.node.parent == other.node.parent || e.priority != other.priority:
		return e.before(other)
	}
	return e.node.parent.before(other.node.parent)
}

// firstLine is the entry of the first line at or below an entry that could start a run.
func (e *entry) firstLine() *entry {
	for !e.isLine {
		e = e.kids[0]
	}
	return e
}

// refresh puts an entry and those above it into their places.
func (e *entry) refresh() {
	for ; e.parent != nil; e = e.parent {
		ready := e.node.place > 0 && (e.isLine || len(e.kids) > 0)
		if ready {
			e.priority = e.firstLine().node.priority
		}
		e.parent.kids.keep(e, ready)
	}
}

// entryOf finds or makes the entry of a pool or a flow.
func (n *node) entryOf(c class) *entry {
	for e := n.entries; e != nil; e = e.sibling {
		if e.class == c {
			return e
		}
	}

	n.entries = &entry{class: c, node: n, sibling: n.entries}
	if n.parent != nil {
		n.entries.parent = n.parent.entryOf(c)
	}
	return n.entries
}

// classify follows anything that may change the class of a line.
func (l *line) classify() {
	c := class{slots: l.slots, ofTrigger: l.ofTrigger, short: l.ofTrigger && l.short(), limited: l.parent.gate.flow.limit != nil}
	c.runsPerWorker = min(l.runsPerWorker, 1)

	if old := l.entries; old != nil {
		if old.class == c {
			return
		}
		old.parent.kids.keep(old, false)
		old.parent.refresh()
	}

	l.entries = &entry{class: c, node: &l.node, parent: l.parent.entryOf(c), isLine: true}
	l.entries.refresh()
}

// SetClassesAside hides whole classes of runs from First and FirstBypass until Restore. It calls blocked with a sample for
// each class that waits in a pool. A sample has only Slots, RunsPerWorker, OfTrigger and Short.
//
// First still returns the runs of limits, since their lines take turns across classes.
func (q *Queue) SetClassesAside(pool string, blocked func(sample Choice) bool) {
	root := q.pools[pool]
	if root == nil {
		return
	}

	for e := root.entries; e != nil; e = e.sibling {
		if e.aside || len(e.kids) == 0 {
			continue
		}

		sample := Choice{Due: &projection.Due{OfTrigger: e.class.ofTrigger}, Short: e.class.short, Slots: e.class.slots, RunsPerWorker: e.class.runsPerWorker}
		if blocked(sample) {
			e.aside = true
			q.classesAside = append(q.classesAside, e)
		}
	}
}

// HasAsync says that a run with runs_per_worker could start in one of the pools of Turns.
func (q *Queue) HasAsync(pool string) bool {
	for e := q.pools[pool].entries; e != nil; e = e.sibling {
		if e.class.runsPerWorker > 0 && len(e.kids) > 0 {
			return true
		}
	}
	return false
}

// firstOfOtherClasses is First while classes are set aside.
func (q *Queue) firstOfOtherClasses(pool *node) (_ Choice, found bool) {
	var first *entry
	for e := pool.entries; e != nil; e = e.sibling {
		hidden := e.aside && !e.class.limited
		if !hidden && len(e.kids) > 0 && e.firstLine().precedes(first) {
			first = e.firstLine()
		}
	}

	switch {
	case first == nil:
		return Choice{}, false
	case first.class.limited:
		return q.choice(firstLeaf(first.node.parent)), true
	}
	return q.choice(first.node.kids[0]), true
}
