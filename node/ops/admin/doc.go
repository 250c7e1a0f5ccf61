// Package admin changes the cluster on request: it removes nodes, and transfers leadership. It also keeps the leader of the
// event stream on the node that leads the cluster.
//
// The leader removes a node step by step. Each step looks at the present state and may be repeated,
// so the next leader continues where the last one stopped:
//
//	leaving ──▶ does not lead ──▶ has no replica of a stream ──▶ no NATS server ──▶ no member
package admin
