package logging

import (
	"context"
	"log/slog"
)

// CannotWrite logs that a component could not write to the node's disk. All components use this
// message, so that a full disk is a single series of lines.
func CannotWrite(log *slog.Logger, args ...any) {
	log.Error("this node cannot write to its disk: make room, or check the disk", args...)
}

// topic is what a line is about, and whether the line reports a problem.
type topic struct {
	name  string
	alarm bool
}

type topicKey struct{}

// Alarm returns the context for a line about a lasting problem, such as a node that does not answer.
// The line is repeated each minute until another line about the same topic comes. The name of a topic
// is a part of the system, such as "node n3".
func Alarm(name string) context.Context {
	return context.WithValue(context.Background(), topicKey{}, topic{name, true})
}

// State returns the context for a line that ends the alarm of a topic, such as a node that answers
// again.
func State(name string) context.Context {
	return context.WithValue(context.Background(), topicKey{}, topic{name, false})
}
