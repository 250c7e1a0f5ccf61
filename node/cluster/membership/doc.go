// Package membership manages the members of the cluster. With Raft, they agree on their addresses, on shared secrets,
// and on the id of the event stream. Raft's leader also leads the cluster: see Lead.
//
//	PutMember ─┐                       ┌─▶ State ─▶ snapshots
//	PutSecret ─┼─▶ Raft's log on disk ─┤
//	…         ─┘                       └─▶ State of the other members
//
// This package decides nothing about events and runs. The state machine reads no clock and has no
// side effects. Two leaders at once do no harm, because the event log itself rejects conflicting writes.
//
// # A node's way into the cluster
//
//	no cluster    form: the nodes of --join form a cluster, or this one joins theirs (formation.go)
//	a member      register: the leader accepts this process (register.go, admission.go)
//	a new member  reconcile: the leader gives it a vote when it has caught up (reconcile.go)
//	a lost member a new node replaces it, under the next generation of its name (replacement.go)
//	an upgrade    the leader allows newer events when all members read them (event_level.go)
//
// # The parts of a Cluster
//
//	store, fsm    Raft's log and snapshots on disk, and the State that follows from them
//	raftNode      Raft itself, which reaches the other members through the network and the port
//	leadership    the terms in which this node leads
//	roster        who belongs to the cluster, and at which address
//	client        sends requests to other nodes; Cluster.answer answers theirs
//	formation     finds or forms the cluster, only at the start
//	registration  has the leader accept this process
//	changes       the leader's changes to the members
//
// # The event stream
//
// If a node does not find the stream, the stream may have been lost. So the node creates one only if
// State says that there was none:
//
//	(none) ── IntendStream(id): the first wins ──▶ creating ── StreamCreated(id) ──▶ created
//	                                                               RaiseLowWater(id, seq) ⤺
//
// A stream that ends below its low-water mark has lost events.
//
// A Cluster is safe for concurrent use.
package membership
