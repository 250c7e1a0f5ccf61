// Package reconcile brings the stored items in line with the rows of an import, for the CLI and the web UI.
//
//	rows ─ find their items ─ compare ─ Plan ─ cancel missing items ─ item.replace_many ─ Tally
//
// It uses only the API, with the rights of the importing user, and keeps no state. So an interrupted import continues
// when it is repeated.
package reconcile
