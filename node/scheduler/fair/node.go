package fair

import "github.com/belfryhq/belfry/projection"

// run is a due job in a heap.
type run projection.Due

func (r *run) seat() *int32 { return &r.Seat }

func (r *run) before(other *run) bool {
	return (*projection.Due)(r).Compare((*projection.Due)(other)) < 0
}

// node is a pool, a flow within a pool, a line or a leaf.
type node struct {
	parent  *node
	gate    *gate  // nil for a pool and a line
	sibling *node  // the next node of the same gate
	line    *line  // of a leaf
	entries *entry // one for each class of its lines, linked by sibling; nil for a leaf

	kids seatHeap[*node] // those that could start a run now
	runs seatHeap[*run]  // of a leaf

	turn             uint64 // when it last started a run, or began to wait
	place            int32
	priority         int32 // of its first run
	lowest           int32 // of a leaf: no run has a lower priority
	running, waiting int32
	// byTurn says that it shares a rate with its siblings, and not slots. There, "fewest running" would starve long runs.
	byTurn bool
	aside  bool // see Queue.SetLineAside and Queue.Park
}

func (n *node) seat() *int32 { return &n.place }

func (n *node) before(other *node) bool { return n.ahead(other, n.byTurn) }

func (n *node) ahead(other *node, byTurn bool) bool {
	switch {
	case n.priority != other.priority:
		return n.priority > other.priority
	case !byTurn && n.running != other.running:
		return n.running < other.running
	}
	return n.turn < other.turn
}

// keep puts a node and its entries into their places, or takes them out.
func (n *node) keep(in bool) {
	n.parent.kids.keep(n, in)
	for e := n.entries; e != nil; e = e.sibling {
		e.refresh()
	}
}

// refresh puts a node and those above it into their places.
func (n *node) refresh() {
	for ; n.parent != nil; n = n.parent {
		switch {
		case len(n.runs) > 0:
			n.priority = n.runs[0].Priority
		case len(n.kids) > 0:
			n.priority = n.kids[0].priority
		}
		n.keep(len(n.runs)+len(n.kids) > 0 && !n.aside && (n.gate == nil || n.gate.open()) && !n.yields())
	}
}

// count changes how many runs of a leaf wait and run.
func (n *node) count(waiting, running int32) {
	q := n.gate.flow.queue
	for at := n; at != nil; at = at.parent {
		if at.waiting == 0 && waiting > 0 || waiting < 0 && running > 0 {
			q.turn++
			at.turn = q.turn
		}
		at.waiting, at.running = at.waiting+waiting, at.running+running
		// A heap can repair only one changed entry at a time, and a gate that opens or closes moves several.
		if at.place > 0 {
			at.keep(true)
		}
	}
	n.gate.count(waiting, running)
	n.gate.flow.whole.count(waiting, running)
	n.refresh()
	if waiting != 0 && len(n.gate.flow.requests) > 0 {
		n.gate.changed() // the other leaves may begin or cease to yield
	}
	if n.waiting == 0 && n.running == 0 {
		n.gate.release(n)
	}
}

// Drop implements projection.Holder for a leaf.
func (n *node) Drop(d *projection.Due) {
	n.keepRun(d, false)
	d.Holder = nil
	n.count(-1, 0)
}

// visit calls f with each run below a node that no gate holds back, until f returns false.
func (n *node) visit(f func(*projection.Due) bool) bool {
	for _, r := range n.runs {
		if !f((*projection.Due)(r)) {
			return false
		}
	}
	for _, kid := range n.kids {
		if !kid.visit(f) {
			return false
		}
	}
	return true
}
