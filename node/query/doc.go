// Package query answers the reads of the API: single records, lists, counts, overviews, output and the audit.
//
//	                   ┌─▶ Scheduler.Read  ─▶ State: definitions, triggers, one job by its id or key
//	service ─▶ Reader ─┼─▶ Scheduler.Query ─▶ Snapshot: the indexes and counts of all jobs, as of one sequence
//	                   └─▶ eventlog.Cached ─▶ the audit, versions, and the output of earlier attempts
//
// A node has one Reader. Its methods take the Caller, and fail if that user may not ask for the verb. They know
// nothing of NATS or forwarding, and they do not hide contents: package service does that.
//
// A request about many jobs becomes a selection (filter.go). A snapshot reads a selection from the kept counts, or
// from the narrowest index (scan.go, due.go). Only the jobs of a page, and those that `where` looks at, are read whole.
package query
