// Package clusterkey reads the key that closes a Belfry, and derives its certificates.
//
//	<data>/cluster.key ── HKDF ──┬─▶ Ed25519: nodes show it to each other, on Raft's port and the routes of NATS
//	                             └─▶ ECDSA P-256: nodes show it to callers, executors and browsers
//
// All nodes derive the same keys, so they store no private key besides cluster.key, and nothing expires.
package clusterkey
