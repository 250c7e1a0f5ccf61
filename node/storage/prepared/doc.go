// Package prepared builds the store of this release while a node of another release runs, and hands it to the next start.
//
//	nats/…/N.blk ──Build──▶ state/prepared-FORM/ ──Adopt──▶ state/ ──▶ the loader checks it, and folds the rest
//
// Build only reads the node's files. It needs no connection and no key, so the node may be of any release, or stopped. A lock
// on the folder state keeps two preparations apart, and a preparation from a start or an erasure. The node's store does not
// use that lock.
package prepared
