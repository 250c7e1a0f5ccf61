// Package rekey encrypts stored values again, with the first key of secrets.key.
//
// It works in portions, each on a snapshot of the store, and the client carries the cursor between them. Meanwhile a rerun
// may copy an old ciphertext to a row behind the cursor. So passes follow each other until one has replaced nothing.
package rekey
