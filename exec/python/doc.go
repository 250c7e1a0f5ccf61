// Package python implements exec.Runtime: it runs functions in warm Python processes, the workers.
//
//	Runtime.Run ──▶ pool.go: an idle worker with the same key (key.go)?
//	                    │ no: start.go, process.go: the parent forks one, into its sandbox
//	                    ▼
//	  worker.go   wire.RunSpec ─▶ fd 3 ┌────────────────────┐ fd 4 ─▶ wire.Outcome, and output before it
//	              (message.go)         │ belfry_shim/serial │
//	  output.go                        └────────────────────┘ fd 1, 2 ─▶ output of subprocesses
//
// Quick runs go to a worker in a series of up to 16: see series.go.
//
// A worker serves another run only after an attempt without an exception. Otherwise it exits (retire.go), and everything
// that it has started is killed. The sandboxes protect against accidents and curiosity, not against a hostile tenant.
//
// A Runtime is safe for concurrent use. Each call of Run uses a worker of its own.
package python
