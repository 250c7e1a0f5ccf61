// Package health says how a node and its cluster are: whether the node is ready, what is wrong, and
// what to do about it.
//
// /readyz, /status, /metrics and cluster.status show it to people. Heartbeats tell the other members, so that a node that
// cannot store does not lead them.
//
//	Phase    whether the node starts, serves or stops; it exists before the other parts of the node
//	Storage  whether the node's NATS server stores streams
//	Local    what is wrong with this node alone
//	Monitor  the node in its cluster
package health
