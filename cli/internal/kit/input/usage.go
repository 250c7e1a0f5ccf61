package input

import "fmt"

// This file marks the errors of a wrong command line.

// UsageError is a wrong command line.
type UsageError struct{ text string }

func (e *UsageError) Error() string { return e.text }

// Usagef returns a UsageError, which ends the program with status 2.
func Usagef(format string, args ...any) error {
	return &UsageError{fmt.Sprintf(format, args...)}
}

// NotedError is an error with a note, which is printed on a line after it.
type NotedError struct {
	Err  error
	Note string // "" for none
}

func (e *NotedError) Error() string { return e.Err.Error() }

func (e *NotedError) Unwrap() error { return e.Err }

// ErrWindows refuses the commands that run a part of Belfry. On Windows there is only the command line.
var ErrWindows = Usagef("Belfry does not run on Windows: run it on Linux or macOS, and name it with --nats")
