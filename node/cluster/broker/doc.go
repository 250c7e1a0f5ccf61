// Package broker opens connections to NATS. A Broker is the embedded server, an External is a NATS that
// the user runs.
//
// Neither knows what its connections carry. The embedded server always syncs a write to a stream to
// disk before it acknowledges it. Broker.Streams has the streams of that server, and Broker.Peers the servers that
// store them together.
//
// # Accounts
//
// Permissions say which subjects a client may use. That is not enough, because a client chooses the
// subject of the reply, which is published with the rights of the responder. In a common account, a
// caller could write to the event stream by sending a request with "belfry.events.x" as the reply
// subject. So callers, nodes and executors have separate accounts. Only these subjects pass between
// them:
//
//	      CALLERS              │      BELFRY (JetStream)       │       EXECUTORS
//	                           │                               │
//	caller ── belfry.api.> ──▶ a node's                        │
//	       ── $SRV.>       ──▶ service                         │
//	       ── $JS.API.STREAM.INFO.BELFRY_EVENTS ──▶            │
//	       ── $JS.API.STREAM.MSG.GET.BELFRY_EVENTS ──▶         │
//	                           │  a node ── belfry.run.*.* ──────▶ executor
//	                           │         ── belfry.exec.*.* ─────▶
//	                           │         ◀── belfry.announce.* ────
//	                           │         ◀── belfry.result.*.* ────
//	                           │         ◀── belfry.logs.> ────────
//	                           │         ◀── replies to requests ──
//
// # Identities
//
// The first two connect from inside this process only:
//
//   - A node ([Broker.NodeConn]) may do everything in BELFRY. It must not reply to announcements and
//     reports, because the executor chooses their reply subjects.
//   - A node's service ([Broker.ServiceConn]) may publish replies to callers, but not to internal
//     subjects.
//   - An executor ([Broker.ExecutorConn]) may use the subjects with its name, answer a request once
//     within 30 s, and read its own inbox. An executor in a separate process connects over TCP. Its key
//     is made from [Config.ExecutorSecret] and its name (exec/credential).
//   - A caller ([Broker.CallerConn]) gives a token, and may then publish as its user and read its own inbox. On an open
//     Belfry it may connect without credentials, and ask as any user. Wrong credentials are refused.
//
// An External uses the same credentials for all of them, and does not separate them.
//
// A Broker and an External are safe for concurrent use.
package broker
