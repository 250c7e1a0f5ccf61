// Package csvexport writes ledgers and results as CSV that is safe for spreadsheets.
//
// node/manual/reference/api-trigger.md describes the file of a ledger.
package csvexport
