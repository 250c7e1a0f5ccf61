package leader

import (
	"maps"
	"slices"
	"time"
)

// detector tells from their heartbeats which nodes are alive.
//
// A silent node counts as dead only while this node receives its own heartbeats. If those are
// missing, this process was suspended or has lost its connection. Then the detector is unreliable
// until its own heartbeats have come back for a whole timeout.
type detector struct {
	timeout, gapMax time.Duration

	since   time.Time           // since when own heartbeats have come back without a gap
	lastOwn time.Time           // when an own heartbeat last came back
	last    map[string]received // by node
}

// received is the last heartbeat of a node.
type received struct {
	heartbeat
	at time.Time
}

// receiveOwn takes one of this node's own heartbeats.
func (d *detector) receiveOwn(h heartbeat, now time.Time) {
	if now.Sub(d.lastOwn) > d.gapMax {
		d.since = now
	}
	d.lastOwn = now
	d.receive(h, now)
}

func (d *detector) receive(h heartbeat, now time.Time) { d.last[h.Node] = received{h, now} }

// reliable tells whether silence means that a node is dead.
func (d *detector) reliable(now time.Time) bool {
	return now.Sub(d.lastOwn) <= d.gapMax && now.Sub(d.since) >= d.timeout
}

// alive tells whether a heartbeat of a node came within the timeout.
func (d *detector) alive(node string, now time.Time) bool {
	last, known := d.last[node]
	return known && now.Sub(last.at) < d.timeout
}

// runs tells whether a process is alive.
func (d *detector) runs(process string, now time.Time) bool {
	for node, last := range d.last {
		if last.Process == process {
			return d.alive(node, now)
		}
	}
	return false
}

// living returns the nodes that are alive, sorted.
func (d *detector) living(now time.Time) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.last)), func(name string) bool { return !d.alive(name, now) })
}
