// Package reclaim removes history that was cut from a node's files.
//
// The scheduler cuts the log and purges its stream. That leaves bytes in other places:
//
//	after each cut     the store writes its files again, and the leader removes output that is older than history
//	for an erasure     the leader purges all output, at the erasure's mark
//	                   the leader removes the files of pruned runs and rewrites the others, after the erasure's cut
//	                   each node empties the Raft logs of its streams, and checks the first blocks of logs and streams
//	                   each node deletes a store that is prepared for an upgrade
//
// Each step may be repeated. A node notes a completed erasure in a file, so one that was down does its part when it starts.
package reclaim
