package fair

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// gate lets the runs of a flow, or of one of its groups, start or not. It counts across pools and functions.
type gate struct {
	flow  *flow
	group string
	nodes *node         // that it governs, linked by sibling
	opens eventlog.Time // see projection.Gate.Opens

	running, waiting int32
	place            int32 // among the timers
}

func (g *gate) seat() *int32            { return &g.place }
func (g *gate) before(other *gate) bool { return g.opens < other.opens }

func (g *gate) isWhole() bool { return g == &g.flow.whole }

func (g *gate) bound() projection.Bound {
	switch l := g.flow.limit; {
	case l == nil:
		return projection.Bound{}
	case g.isWhole():
		return l.All
	default:
		return l.Each
	}
}

func (g *gate) open() bool {
	q := g.flow.queue
	if most := g.bound().Concurrency; g.opens > q.now || most > 0 && int(g.running) >= most {
		return false
	}
	return !q.stalled || !g.isWhole() || !g.flow.hasRate()
}

// hasRoomForTwo says whether the concurrency allows another run after the next one.
func (g *gate) hasRoomForTwo() bool {
	most := g.bound().Concurrency
	return most == 0 || int(g.running)+2 <= most
}

// read takes the times of the gate from the state.
func (g *gate) read(now eventlog.Time) {
	switch f := g.flow; {
	case g.isWhole():
		g.opens = f.queue.state.Gate(f.id, nil, now).Opens()
	case f.hasGroups():
		g.opens = f.queue.state.Gate(f.id, &g.group, now).Opens()
	}
	g.changed()
}

// changed follows anything that may open or close the gate.
func (g *gate) changed() {
	g.setTimer()
	for n := g.nodes; n != nil; n = n.sibling {
		n.refresh()
	}
}

func (g *gate) setTimer() {
	q := g.flow.queue
	q.timers.keep(g, g.waiting > 0 && g.opens > q.now)
}

func (g *gate) count(waiting, running int32) {
	was := g.open()
	if g.waiting, g.running = g.waiting+waiting, g.running+running; g.open() != was {
		g.changed()
	} else {
		g.setTimer()
	}
}

// under finds or makes the node that the gate governs below a parent.
func (g *gate) under(parent *node, byTurn bool) *node {
	for n := g.nodes; n != nil; n = n.sibling {
		if n.parent == parent {
			return n
		}
	}
	g.nodes = &node{parent: parent, gate: g, sibling: g.nodes, byTurn: byTurn}
	return g.nodes
}

// release forgets an idle leaf, and with its last one the group. The state keeps the group's times.
func (g *gate) release(leaf *node) {
	if !g.flow.hasGroups() {
		return
	}
	link := &g.nodes
	for *link != leaf {
		link = &(*link).sibling
	}
	if *link = leaf.sibling; g.nodes == nil {
		delete(g.flow.groups, g.group)
	}
}
