// Package itemfile reads scheduled items from CSV or JSON, for the CLI and the web UI.
//
//	text ─ Read ─ Prepare (times, ids) ─ ApplyTypes ─ item.create_many
//
// The id of an item is a hash of its content, so a repeated import stores nothing twice. Types come after the ids:
// a new annotation must not make a stored row look new.
package itemfile
