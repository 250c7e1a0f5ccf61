// Package verify checks a node's event log in a process of its own, since it needs memory for every run in the log.
//
//	the node: Verify                             the process: Serve
//	event log ──> messages ─────── stdin ──────> eventlog/check judges them, and a fold of their own follows them
//	scheduler ──> hashes of its state ─────────> compared with that fold
//	audit.verify <── counts, then the verdict ── stdout
//
// The process gets everything from the node, so it needs no credentials. It ends with the node, because its standard input
// ends. It has a low priority, one processor and a limit of memory.
package verify
