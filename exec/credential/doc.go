// Package credential gives each executor the key with which it logs in at a node, and keeps passwords out of shown addresses.
//
//	<data>/executors.key ── 32 bytes ── HKDF(name) ──▶ the NKey of the executor with that name
//
// The node creates the file and accepts the keys (node/cluster/broker). `belfry exec` reads the file and logs
// in with its own key (exec/standalone). Anyone who can read the file can act as any executor, but not as
// a node or a user. A stolen key only allows acting as one executor.
//
// In the other direction, executors and callers verify a node by the fingerprint of its certificate: see Pin.
package credential
