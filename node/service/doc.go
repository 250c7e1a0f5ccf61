// Package service answers requests of callers over NATS: it reads a request, has the scheduler decide it, and
// replies when the answer is stored.
//
//	belfry.api.<user>.<entity>.<verb> ──▶ endpoint ──▶ worker ──▶ route ──▶ handler ──▶ changer or query.Reader ──▶ Scheduler
//	                                                               │
//	                                                               │ another node leads: forward
//	belfry.node.<leader>.<entity>.<verb> ◀──────────────────────────┘
//
// Each kind of record has its handler, whose methods are the verbs: see newVerbs. The changer decides commands and recognises
// repeated requests. Package query answers the reads. Each verb is wrapped in byRole, which checks the caller's role
// first, and hides contents afterwards.
//
// Any node answers any request. It reads from its own state, and forwards changes and strong reads to the leader. A
// forwarded request is not forwarded again.
//
// A member also has subjects under its own name. Its NATS server sends its callers there, so that no other node
// makes them wait.
//
// # Retries
//
// An error has one of three outcomes (api.Outcome). Each kind of failure is retried in one place
// only. The scheduler's committer repeats an append until its outcome is known. This package looks
// for the leader, and forwards the request again, until the deadline. The client repeats a request
// whose outcome is NotStored or Unknown.
//
// # Concurrency
//
// Each request has a worker, at most requestsMax at a time. When all are busy, requests wait, and
// connections take turns. Lists and large requests have a few workers of their own, since a
// thousand at a time would leave no processor time for anything else. Forwarded requests have their
// own workers as well. Otherwise two nodes whose callers all wait for the other node would both
// stop answering. Start and Stop are for one caller.
package service
