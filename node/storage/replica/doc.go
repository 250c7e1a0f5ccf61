// Package replica decides whether a member may use its copy of the event stream.
//
// A member reads its copy before its NATS server starts. The server would cut off the damaged part
// of a file, and could then become leader without those events. An older copy is as dangerous: if
// most copies are old, their servers elect a leader among them, and the newest events are lost. So
// the member compares its copy with those of the others:
//
//	read the files ──▶ damaged, or older than it was ─────────────▶ wait until the others have all
//	      │                                                         events, then move the copy aside
//	      ├──▶ most others are older, and run or have stored other events ──▶ move the copy aside
//	      ├──▶ most others are older, and wait, too ──▶ wait, and name the member to back up and restore
//	      └──▶ otherwise the server may start
//
// After a copy was moved aside, the server fills a new one from the others. Nothing is deleted.
//
// A copy that ends before the others' history begins has no event to compare. Its server starts, and replaces it. If it were
// moved aside, each member that is down through an erasure would keep the erased data.
package replica
