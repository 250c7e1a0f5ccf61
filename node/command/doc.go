// Package command decides what changes: it checks requests, and turns commands into events. It is
// pure: no clock, no I/O, no randomness, no logging. The exception is the expression.Cipher that the leader gives to rules
// and automations. It needs secrets.key, and gives the same result for the same key.
//
// A command holds everything that its decision needs besides the state: the time, ids, the author.
// A New… function makes a command of a request, and refuses requests that are invalid in any state.
// Decide then returns the events that follow from the command in the present state, or an error. It
// never changes the state: projection's Evolve does.
//
//	request ──New…──▶ Command ──Decide(state)──▶ []Event ──▶ Evolve
//	              ╲              ╲
//	               error     error
//
// If Decide returns neither events nor an error, there is nothing to change.
//
// # Concurrency
//
// Functions are safe for concurrent use while the state that they are given does not change. The
// leader's loop calls Decide; any goroutine may call a New… function.
package command
