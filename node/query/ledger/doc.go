// Package ledger tells what became of each time of a schedule. It reads one snapshot of the store, and never the log.
//
//	changes of the trigger and its calendar ─▶ phases ─▶ the times that were due ─┐
//	skipped spans ────────────────────────────────────────────────────────────────┼─▶ slots ─▶ rows, totals, missing times
//	runs by occurrence, with their reruns ────────────────────────────────────────┘
//
// It works through a period in windows of at most a day, so its memory does not grow with the period.
package ledger
