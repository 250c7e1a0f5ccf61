// Package isolation sends executors and callers away from a node that cannot serve them because of the network.
//
// A node is isolated if it reaches no majority of the members over NATS, or if it cannot reach a leader that another
// node reaches. It cannot tell the first case from the death of the others. So it refuses no connection: cluster.status
// must still answer, and a client that knows no other node must come back. It closes connections instead, and the
// client's library tries the next address.
//
//	State    whether the node is isolated, and what waits on it; it exists before the other parts of the node
//	Watcher  finds that out, and closes the connections
package isolation
