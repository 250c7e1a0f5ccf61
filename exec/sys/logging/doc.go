// Package logging keeps repetitions out of the log. Operators see one line when a problem begins, one
// each minute while it lasts, and one when it ends.
//
// Components log as usual, with log/slog, and do not limit their lines. The Handler folds
// repetitions:
//
//	log.Warn("an executor sent a malformed report", "executor", name)
//
// appears once. If it happens 267,600 times within a minute, a second line says so
// (repeated=267599). If it goes on, a line follows each minute.
//
// Two lines are repetitions if they have the same message and name the same part of the system, such
// as a node or an executor: see identifying. Other attributes may differ, such as a count or an error.
//
// If a component knows when a problem begins and ends, it passes that in the context of its lines:
//
//	log.WarnContext(Alarm("node n3"), "a node does not answer", "node", "n3")
//	log.InfoContext(State("node n3"), "a node answers again", "node", "n3")
//
// An alarm is repeated each minute until another line about the same topic comes.
// Other handlers ignore these contexts. All functions and methods may be called from any goroutine.
package logging
