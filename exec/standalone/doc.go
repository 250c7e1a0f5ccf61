// Package standalone implements `belfry exec`, an executor in its own process. It finds Python, logs in
// at a running node, and starts the executor.
//
//	Start: credentials ─▶ Python ─▶ connect ─▶ heartbeat ─▶ a node asks: "ready"
//	                                  ▲  │
//	                                  └──┘ for ever, at most a second apart
//
// The process stores nothing. If it is killed, the node closes its attempts and starts their runs on
// other executors.
//
// Do not call Start and Stop at the same time. Done and Err may be called at any time.
package standalone
