package leader

import "time"

// leaderlessTimeouts is how long, in timeouts, the process that decides may be dead before
// nodes report it: 6 s. Most failovers have ended by then.
const leaderlessTimeouts = 4

// Status is what a node knows of the others.
type Status struct {
	// Nodes has all nodes that have sent a heartbeat, also this one, sorted by name.
	Nodes []NodeStatus
	// TwoClocks says that the clocks of the only two live nodes differ, and that it is unknown which one
	// is wrong.
	TwoClocks bool
	// ClockUnchecked says that this node has not compared its clock with the others since its start, or since the clock has
	// jumped. If it leads, what is due waits.
	ClockUnchecked bool
	// Leaderless says that the process that decides has been dead for some seconds, and no other one was elected. What is
	// due waits.
	Leaderless bool
	// Unreachable has the nodes that other nodes hear and this one does not, sorted. They run, but the link to them is cut.
	Unreachable []string
}

// NodeStatus describes a node, as of its last heartbeat.
type NodeStatus struct {
	Name           string
	Alive, Leaving bool
	// ClockOff is how far the clock of a live node is ahead of the others, if it is wrong. Otherwise
	// it is 0.
	ClockOff time.Duration
	Condition
}
