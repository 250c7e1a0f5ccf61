package isolation

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// failuresMax bounds the failed requests that wait for the Watcher. The callers of further ones leave a little later.
const failuresMax = 1024

// ErrIsolated is the cause with which the context of Track ends.
var ErrIsolated = errors.New("this node is cut off from its cluster")

// State says whether a node is isolated. It is safe for concurrent use. A nil State is never isolated.
type State struct {
	cause    atomic.Pointer[error]  // nil while the node is not isolated
	problem  atomic.Pointer[string] // see Problem
	failures chan string            // the inboxes of callers whose requests have just failed

	mu       sync.Mutex
	requests map[*request]struct{}
}

// request is an HTTP request that may last for minutes.
type request struct {
	since time.Time
	end   context.CancelCauseFunc
}

// NewState returns the state of a node that is not isolated.
func NewState() *State {
	return &State{failures: make(chan string, failuresMax), requests: map[*request]struct{}{}}
}

// Err says why the node is isolated, and what to do. It is nil if the node is not isolated.
func (s *State) Err() error {
	if s == nil {
		return nil
	}
	if cause := s.cause.Load(); cause != nil {
		return *cause
	}
	return nil
}

// Isolated reports whether Err is an error.
func (s *State) Isolated() bool { return s.Err() != nil }

// Problem describes a fault of the network that this node has, whether or not it isolates the node. It is "" without one.
func (s *State) Problem() string {
	if s == nil {
		return ""
	}
	if problem := s.problem.Load(); problem != nil {
		return *problem
	}
	return ""
}

// Track returns a context that also ends with ErrIsolated, some seconds into an isolation. Call done after the request.
func (s *State) Track(ctx context.Context) (_ context.Context, done func()) {
	if s == nil {
		return ctx, func() {}
	}

	ctx, end := context.WithCancelCause(ctx)
	r := &request{since: time.Now(), end: end}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests[r] = struct{}{}

	return ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.requests, r)
		end(nil)
	}
}

// endRequests ends the tracked requests that began before a time.
func (s *State) endRequests(before time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for r := range s.requests {
		if r.since.Before(before) {
			r.end(ErrIsolated)
		}
	}
}

// NoteFailure notes that a caller on NATS has just got unavailable or timeout on this reply subject. It does not block.
func (s *State) NoteFailure(reply string) {
	if !s.Isolated() {
		return
	}

	select {
	case s.failures <- inboxOf(reply):
	default:
	}
}

// inboxOf returns the first two words of a subject. They are the same in a reply and in the subscription for it.
func inboxOf(subject string) string {
	prefix, rest, _ := strings.Cut(subject, ".")
	connection, _, _ := strings.Cut(rest, ".")
	return prefix + "." + connection
}
