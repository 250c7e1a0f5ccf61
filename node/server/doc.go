// Package server builds a node from a Config, and starts and stops it.
//
// Node.start lists the steps of a start in their order. The packages below do the work. Stop stops the parts
// in reverse order.
//
//	data directory ─▶ ports, disk, Python ─▶ Raft ─▶ NATS ─▶ event stream ─▶ scheduler ─▶ executor ─▶ API ─▶ join
//
// # Concurrency
//
// One goroutine calls Start and then Stop. The other methods may be called from any goroutine after Start.
package server
