// Package sim runs clusters in simulated time, throws faults at them, and judges the result with eventlog/check.
//
// The scheduler, the service, the keeper of the leader, the projection, the store and the executor are those of the product. The
// simulation replaces the rest: the log (testing/memlog), Raft, the network, the disks, the clocks, the clients and the
// code of functions.
//
// TestSeeds runs random clusters. TestRequests sends random requests to clusters without faults. TestAYear and its
// neighbours run a complete node, with NATS and Raft, for simulated months and years.
//
//	seed ──▶ World ── nodes ─────── scheduler.Scheduler ──▶ memlog, with faults
//	           │  │     ├────────── store on a disk in memory, with faults
//	           │  │     └────────── service.Service       ╲
//	           │  └── hosts ─────── exec.Executor          ▶ network, with faults
//	           │        └ runtime: writes the journal; replay models code with steps
//	           ├── clients:   send requests and messages, and record the answers
//	           ├── raftModel: replaces Raft, and has the leader decide
//	           ├── nemesis:   crashes, pauses, slow disks, latency, splits, elections, two leaders, wrong clocks, damaged stores
//	           └── judge:     log + answers + journal + faults ──▶ check
//
// # Leaders
//
// The raftModel elects a node that answers. It replaces a leader that is dead, suspended or cut off, and now and then one
// that works. The former leader learns of that late, so two nodes may lead at once. In half of the worlds, nodes have
// keepers: they send heartbeats, compare their clocks, and a leader with a fault hands over. In the others, a node with a
// wrong clock goes on to lead. A world may also have one node.
//
// # Silence
//
// An executor that is paused or cut off keeps its subscriptions, so it is only silent. A killed one loses them, and a request
// to it fails at once, as in NATS. The simulation has no NATS servers, so only testing/cluster covers a frozen one.
//
// # Stores
//
// Each node has a file system in memory. A crash keeps only what was synced. The seed draws after how few rows a node saves,
// and how little memory its store has, so that decisions read files. The nemesis loses a store, puts back an earlier one or
// that of another node, lets a read fail, and changes a bit. A changed bit stays until the node finds it.
//
// # Cuts
//
// In half of the worlds, a client limits and erases history. The world keeps what is purged. The judge gets the whole log,
// and logs that begin at a cut. Each of these must fold to the same state as the whole one.
//
// # Time
//
// The unit of time is a second, as in the product, or a minute, so that schedules run for days. The seed chooses it.
// All timeouts and intervals grow with it.
//
// # Concurrency
//
// All parts of a World run in one synctest bubble and end with it. A seed fixes what happens and when. But the Go
// runtime chooses the order of goroutines that run at the same moment, so a seed reproduces a failure nearly always,
// not always. If it does not, repeat it a hundred times with SIM_LOG=1.
package sim
