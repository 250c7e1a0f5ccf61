package python

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
)

// parents holds the parent of all workers. If it is killed, the next worker gets another one. Its methods are safe for
// concurrent use.
type parents struct {
	program program
	log     *slog.Logger

	starting sync.Mutex // one start at a time
	mu       sync.Mutex // guards the rest; free while Python starts, so that close does not wait for that
	closed   bool
	current  *parent // nil before the first worker, with Config.OnDemand
}

// live returns the parent of workers. If it was killed, live starts another one.
func (s *parents) live(ctx context.Context) (*parent, error) {
	s.starting.Lock()
	defer s.starting.Unlock()
	s.mu.Lock()
	p, closed := s.current, s.closed
	s.mu.Unlock()
	switch {
	case closed:
		return nil, errClosed
	case p == nil:
	case !p.isOver():
		return p, nil
	default:
		s.log.Warn("the process that starts Python workers was killed: starting another")
	}

	p, err := s.program.start(ctx)
	if err != nil {
		return nil, fmt.Errorf("python: no parent for workers: %w", err)
	}
	if !s.adopt(p) {
		p.close()
		return nil, errClosed
	}
	return p, nil
}

// adopt makes p the parent of future workers. After close, it returns false.
func (s *parents) adopt(p *parent) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.current = p
	}
	return !s.closed
}

// close ends the parent with all its workers. No other one starts afterwards.
func (s *parents) close() {
	s.mu.Lock()
	s.closed = true
	p := s.current
	s.mu.Unlock()

	if p != nil {
		p.close()
	}
}
