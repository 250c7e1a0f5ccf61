// Package compare proves that two programs give the same answers for the same event log. `make compare` runs it.
//
//	make requests ─▶ log ─▶ backup ─▶ the earlier program restores it ─┬─▶ copy ─▶ the earlier program ─┐
//	                                                                   └─▶ copy ─▶ this program ────────┴─▶ all reads
//
// A restored node runs nothing, so both logs stay the same, except for the events of each start. The hold interrupts
// open attempts: no run of the comparison is Processing.
//
// # Concurrency
//
// The logs are compared one after the other. Both programs get each request at the same time.
package compare
