// Package store keeps the rows of a projection.State on disk, in cockroachdb/pebble.
//
// The store is a cache of the event log, so it has no log of its own and never waits for the disk. After a crash it has an
// earlier checkpoint, always a whole one, and the node folds the rest again. Pebble checks each block that it reads. A
// store that has failed once stays failed: its owner removes it, and builds another one.
package store
