// Package exec executes runs: an Executor takes the attempts that the leader has claimed for it, runs
// each once, and reports how it ended until the report is stored.
//
//	wire.Run ─▶ receive.go ─▶ workload.go: from the leader (leader.go), and new (fence.go)?
//	                              │
//	                           queued ──▶ running ──▶ ended ──▶ forgotten
//	                              │          │          │  wire.Stored
//	            slot.go           │     Runtime.Run     │
//	            report.go         │          └─▶ wire.Report, each 500 ms until it is stored
//	                              └─ handed back after 1 s without a slot
//
// The leader decides what runs and what is retried. An Executor only carries it out, and stores
// nothing on disk. Its heartbeats list all attempts that it has, so the leader notices when a run
// never arrived.
//
// The leader has a window: how many attempts it may have open here. It covers the slots and a short
// backlog; see window.go. With automatic slots, scaler.go decides how many there are, and occupancy.go which run may take one.
//
// An Executor is safe for concurrent use. Between Start and Stop it has a session, with a connection to the bus, a
// receiver and slots. They share the workload, whose lock guards all attempts. The goroutines are receive, keepTime, one for
// each slot and one for each check in progress.
package exec
