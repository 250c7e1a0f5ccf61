// Package sheet reads scheduled items from CSV or a workbook, for the CLI and the web UI.
//
//	sheet ─ columns and values ─ due times ─ ids ─ types ─ checks ─ item.create_many
//
// The id of an item is a hash of its content, so a repeated import stores nothing twice. Types come after the ids:
// a new annotation must not make a stored row look new.
package sheet
