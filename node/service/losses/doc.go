// Package losses counts the deliveries that a node has refused, and the messages that paused rules have dropped.
//
// The counts stay out of the event log: a node without a leader must count, too, and strangers must not grow the log.
// Of a delivery they contain only a hash of Belfry's id for it, so an erasure need not reach them.
package losses
