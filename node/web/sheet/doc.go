// Package sheet reads scheduled items from CSV or a workbook, for the CLI and the web UI. The package reconcile stores them.
//
//	sheet ─ columns and values ─ identities ─ due times ─ ids ─ types ─ checks
//
// The id of an item is a hash of its content, so a repeated import stores nothing twice. Types come after the ids:
// a new annotation must not make a stored row look new.
package sheet
