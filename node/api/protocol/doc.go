// Package protocol defines the headers, frames and trace context that clients and nodes exchange.
//
// A backup and a long wait begin their response before its outcome is known. Such a response is a sequence of frames:
//
//	kind (1 byte) | length (4 bytes, big-endian) | payload
//
// Any number of Data frames come first, and one Result or Failure frame comes last. So a reader always detects a
// truncated response. HTTP alone does not: nginx speaks HTTP/1.0 to a node, where a lost connection looks like the end of
// the body, and it drops trailers.
//
// # Concurrency
//
// The package has no state.
package protocol
