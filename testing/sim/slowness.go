package sim

import (
	"sync/atomic"
	"time"
)

const (
	// syncMax is the longest delay of a slow disk for one append, and latencyMax that of the network in one direction. They
	// do not grow with the unit of time, since the timeouts of requests do not either.
	syncMax    = 1500 * time.Millisecond
	latencyMax = 300 * time.Millisecond
)

// delay is a duration to which several faults may add at once.
type delay struct{ nanoseconds atomic.Int64 }

func (d *delay) get() time.Duration { return time.Duration(d.nanoseconds.Load()) }

// add lengthens the delay until undo is called.
func (d *delay) add(more time.Duration) (undo func()) {
	d.nanoseconds.Add(int64(more))
	return func() { d.nanoseconds.Add(-int64(more)) }
}

// slowDown adds up to most to some delays, for a while.
func (w faultRun) slowDown(most time.Duration, delays ...*delay) {
	more := w.random.between(0, most)
	for _, d := range delays {
		defer d.add(more)()
	}

	time.Sleep(w.random.between(w.plan.scale, 30*w.plan.scale))
}

// disks returns the delays of all nodes' appends.
func (w *World) disks() (all []*delay) {
	for _, n := range w.nodes {
		all = append(all, &n.syncDelay)
	}
	return all
}

// pauseTogether pauses processes. One pause in five may outlast the executor timeout.
func (w faultRun) pauseTogether(processes []*condition) bool {
	longest := executorTimeout - 5
	if w.random.oneIn(5) {
		longest = executorTimeout + 30
	}

	for _, c := range processes {
		c.pause()
		defer c.resume()
	}

	time.Sleep(w.random.between(0, time.Duration(longest)*w.plan.scale))
	return len(processes) > 0
}

// conditionsOf returns those of the processes that run on nodes and hosts.
func conditionsOf(nodes []*node, hosts ...*host) (all []*condition) {
	for _, n := range nodes {
		if p := n.process(); p != nil {
			all = append(all, p.condition)
		}
	}

	for _, h := range hosts {
		if c := h.running(); c != nil {
			all = append(all, c)
		}
	}
	return all
}
