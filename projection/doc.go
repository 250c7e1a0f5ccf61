// Package projection folds the log into its present state: records, indexes and counts. It is pure: no clock, no randomness,
// no logging. It reads and writes the rows of a store only through Reader and Writer.
//
//	events ──Evolve──▶ State: rows in use ──Checkpoint──▶ store: all rows, and indexes ──▶ Snapshot: lists, counts
//	                      ▲                                  │
//	                      └──────a row that memory lacks─────┘
//
// Evolve accepts every event, because a stored event has happened. node/command decides which
// events may follow, and node/scheduler when.
//
// A Job is whatever runs once: an item, or the run of a trigger or a call. Each job is a row with its whole record.
// rows.go lists all kinds of rows, table.go moves them between memory and the store, and index.go has the indexes.
// statement.go says how rows outlast a cut of the log.
//
// # Concurrency
//
// A State has no lock: one writer, or many readers, at a time. node/scheduler guards it.
package projection
