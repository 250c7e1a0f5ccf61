// Package projection folds the log into its present state: records, the due index, queries and
// snapshots. It is pure: no clock, no I/O, no randomness, no logging.
//
// Evolve accepts every event, because a stored event has happened. node/command decides which
// events may follow, and node/scheduler when.
//
//	events ──Evolve──▶ partition 0: functions, users        ─┐
//	                   partition p: items with their runs    ├─▶ due index, newest-first order,
//	                   cluster: the leader, the nodes       ─┘   references, request memory
//
// A Job is whatever runs once: an item, or the run of a trigger or a call. An ended job keeps
// only its fixed fields in memory; JobFromLog reads the rest from the log.
//
// # Concurrency
//
// A State has no lock: one writer, or many readers, at a time. node/scheduler guards it.
package projection
