// Package output reads what functions print, while they run and beyond the 4 KiB that travel with a result.
//
// An executor holds the newest lines in memory, and a node requests them when a caller reads. Long output
// goes in chunks to a JetStream stream with limits. Checkpoints in the same stream replace an executor that has crashed:
//
//	executor ── chunks, checkpoints ──▶ BELFRY_LOGS ──▶ Stream ── wakes ──▶ caller
//	    ▲                                                │  ▲                 │
//	    └─────────── the newest lines, a change? ────────┘  └───── Read ──────┘
//
// Stored output of 0.6.0 has each line as a chunk. exec/EXECUTOR.md has the reasons.
//
// A Stream is safe for concurrent use.
package output
