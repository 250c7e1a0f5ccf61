package fair

import (
	"cmp"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// flow has the runs of a limit, or those of a function or an automation without one.
type flow struct {
	queue  *Queue
	id     string
	limit  *projection.Limit // nil without one
	whole  gate
	groups map[string]*gate // those with runs; a flow without groups has one, named ""
	lines  map[lineKey]*line
	// unsorted are the runs whose group is not read yet. The first one leaves first, so that a new run overtakes none of its group.
	unsorted seatHeap[*run]
	requests map[requestInLeaf]int // how many runs wait; empty unless ordersRequests
	took     mean
}

type lineKey struct {
	target    string
	pool      string // of items that have another pool than their function
	ofTrigger bool
}

// keyOf gives an item that names its function's pool the same line as one that names none. So they keep their order.
func (q *Queue) keyOf(target, ownPool string, ofTrigger bool) lineKey {
	key := lineKey{target: target, ofTrigger: ofTrigger}
	if ownPool == "" {
		return key
	}

	if f := q.state.FunctionByRef(target, true); f != nil && f.Pool != ownPool {
		key.pool = ownPool
	}
	return key
}

// line has a function's trigger runs, or its other runs, in one pool.
type line struct {
	node
	pool, task    string // see Choice
	took          mean
	ofTrigger     bool
	slots         int  // the setting of its function
	runsPerWorker int  // likewise
	frequent      bool // see frequentEvery
}

// mean is how long the last attempts took.
type mean struct {
	duration time.Duration
	last     eventlog.Time // when the last one ended; 0 before the first
}

// add weighs the last eight attempts most.
func (m *mean) add(d time.Duration, at eventlog.Time) {
	if m.last == 0 {
		m.duration = d
	}
	m.duration, m.last = m.duration+(d-m.duration)/8, at
}

func (f *flow) hasGroups() bool { return f.limit != nil && f.limit.GroupBy != "" }
func (f *flow) hasRate() bool   { return f.limit != nil && f.limit.HasRate() }

// fits says that the flow's tree is right for a changed limit, too.
func (f *flow) fits(l *projection.Limit) bool {
	was := f.limit
	return l != nil && l.GroupBy == was.GroupBy && slices.Equal(l.Functions, was.Functions) && (l.All.Step > 0) == (was.All.Step > 0)
}

// groupOf reads the job, which may take a read of the store.
func (f *flow) groupOf(job string) string {
	if !f.hasGroups() {
		return ""
	}
	return f.queue.state.GroupOf(f.limit, job)
}

// leaf finds or makes the leaf of a group in a line.
func (f *flow) leaf(key lineKey, group string) *node {
	q, byTurn := f.queue, f.limit != nil && f.limit.All.Step > 0
	l := f.lines[key]
	if l == nil {
		l = &line{node: node{byTurn: byTurn}, pool: NoPool, ofTrigger: key.ofTrigger}
		if function := q.state.FunctionByRef(key.target, true); function != nil {
			l.slots = function.Slots
			l.runsPerWorker = function.RunsPerWorker
			l.pool = cmp.Or(key.pool, function.Pool)
			l.task = function.Task.Name
		}

		l.parent = f.whole.under(q.poolOf(l), false)
		l.classify()
		f.lines[key] = l
	}
	g := f.groups[group]
	if g == nil {
		g = &gate{flow: f, group: group}
		f.groups[group] = g
		g.read(q.now)
	}
	leaf := g.under(&l.node, byTurn)
	leaf.line = l
	return leaf
}

// place puts a run into its group.
func (f *flow) place(d *projection.Due, group string) {
	key := f.queue.keyOf(d.Target, d.Pool(), d.OfTrigger)
	if d.StartsCalls {
		key = lineKey{}
	}
	leaf := f.leaf(key, group)
	d.Holder = leaf
	leaf.keepRun(d, true)
	leaf.count(1, 0)
	f.queue.noteFrequency(leaf.line, d)
}

// sort places some of the unsorted runs.
func (f *flow) sort(most int) {
	for ; most > 0 && len(f.unsorted) > 0; most-- {
		d := (*projection.Due)(f.unsorted[0])
		group := f.groupOf(d.ID)
		f.Drop(d)
		f.place(d, group)
	}
}

// Drop implements projection.Holder for the unsorted runs.
func (f *flow) Drop(d *projection.Due) {
	f.unsorted.keep((*run)(d), false)
	d.Holder = nil
}

// dissolve takes the flow out of the tree, and returns its runs to the state.
func (f *flow) dissolve() {
	q := f.queue
	putBack := func(runs []*run) {
		for _, r := range runs {
			r.Holder, r.Seat = nil, 0
			q.state.PutBack((*projection.Due)(r))
		}
	}
	putBack(f.unsorted)
	for _, g := range f.groups {
		q.timers.keep(g, false)
		for leaf := g.nodes; leaf != nil; leaf = leaf.sibling {
			putBack(leaf.runs)
		}
	}
	q.timers.keep(&f.whole, false)
	for n := f.whole.nodes; n != nil; n = n.sibling {
		n.keep(false)
		n.parent.waiting, n.parent.running = n.parent.waiting-n.waiting, n.parent.running-n.running
	}
	for _, l := range f.lines {
		delete(q.parked, l)
	}
	delete(q.flows, f.id)
	delete(q.limits, f.id)
}
