// Package leader has the cluster led by a node that is fit for it.
//
//	every node    heartbeat ──▶ bus ──▶ every node: which nodes live, whose clock is wrong
//	the leader    Lead: its scheduler decides; a leader with a fault hands over to a node without one
//	a stop        Leave: hands over before the node ends
//
// Safety does not depend on this package. The event log refuses what a former leader writes. If two nodes lead at once,
// or one continues after it was suspended, the worst result is an unnecessary election.
//
// The package uses Raft, NATS and the scheduler only through the three interfaces of [Config], so
// that the simulation can replace them. A Keeper is safe for concurrent use.
package leader
