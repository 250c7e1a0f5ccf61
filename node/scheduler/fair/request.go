package fair

import "github.com/belfryhq/belfry/projection"

// The functions of a group take turns, but the runs of one request keep their order across them: a file may have a charge
// and then its refund. Within one function, the order of the leaf is enough.

// requestInLeaf names the waiting runs of one request in one leaf.
type requestInLeaf struct {
	leaf    *node
	request uint32
}

func (f *flow) ordersRequests() bool { return f.hasGroups() && len(f.limit.Functions) > 1 }

// keepRun puts a run into a leaf, or takes it out. count must follow.
func (n *node) keepRun(d *projection.Due, in bool) {
	before := len(n.runs)
	if in && (before == 0 || d.Priority < n.lowest) {
		n.lowest = d.Priority
	}
	n.runs.keep((*run)(d), in)

	f := n.gate.flow
	if d.Request == 0 || !f.ordersRequests() {
		return
	}

	key := requestInLeaf{n, d.Request}
	f.requests[key] += len(n.runs) - before
	if f.requests[key] == 0 {
		delete(f.requests, key)
	}
}

// yields says that the first run of a leaf must wait, since another leaf of its group may have an earlier run of the same
// request. The first run of the whole group never yields.
func (n *node) yields() bool {
	if len(n.runs) == 0 || len(n.gate.flow.requests) == 0 {
		return false
	}

	first := n.runs[0]
	for other := n.gate.nodes; other != nil; other = other.sibling {
		if n.gate.flow.requests[requestInLeaf{other, first.Request}] > 0 && other.runs[0].before(first) {
			return true
		}
	}
	return false
}
