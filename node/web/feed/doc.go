// Package feed passes events on as they are stored.
//
//	event log ── Feed.read ──> ring of commits ──┬─> a Reader for each listener that wants every event
//	                                             └─> Feed.summarize ──> ring of changes ──> web pages
//
// A node reads its log once for all of them, and only while somebody listens.
package feed
