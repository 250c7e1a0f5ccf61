package exec

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// resolvesMax bounds the resolutions in progress. Each is a process that mostly waits for the index.
	resolvesMax = 8
	// resolveMax bounds a resolution. On an index without metadata, uv downloads whole wheels.
	resolveMax = 5 * time.Minute
	// resolvedFor is how long a result waits for its caller to ask again.
	resolvedFor = time.Minute
)

var errResolveTime = errors.New("the index has not given all answers within " + resolveMax.String())

// resolutions resolves dependencies. The work outlasts a request, and the same request again gets its result.
type resolutions struct {
	packages Packages // nil if the runtime has none
	conn     *connection
	life     *lifecycle.Life
	places   chan struct{} // holds a value for each resolution in progress

	mu        sync.Mutex
	byRequest map[string]*resolution
}

type resolution struct {
	answer wire.Resolved // set before done is closed
	done   chan struct{}
}

// begin answers a request within wire.ResolveWait.
func (s *resolutions) begin(msg *nats.Msg, request *wire.Resolve) {
	if s.packages == nil {
		s.conn.answer(msg, &wire.Resolved{Error: "this executor installs no packages"})
		return
	}
	key := fmt.Sprintf("%q", *request)
	s.life.Go(func(ctx context.Context) {
		answer := wire.Resolved{Pending: true}
		r := s.join(key, request)
		select {
		case <-r.done:
			answer = r.answer
			s.forget(key, r) // the next caller may want what has been published since
		case <-time.After(wire.ResolveWait):
		case <-ctx.Done():
		}
		s.conn.answer(msg, &answer)
	})
}

// join finds or starts the work for a request. If all places are taken, it returns one that never ends, and the caller asks again.
func (s *resolutions) join(key string, request *wire.Resolve) *resolution {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.byRequest[key]; r != nil {
		return r
	}
	r := &resolution{done: make(chan struct{})}
	select {
	case s.places <- struct{}{}:
	default:
		return r
	}
	s.byRequest[key] = r
	s.life.Go(func(ctx context.Context) {
		limited, cancel := context.WithTimeoutCause(ctx, resolveMax, errResolveTime)
		defer cancel()
		var err error
		if r.answer.Lock, err = s.packages.Resolve(limited, *request); ctx.Err() != nil {
			return // another executor gets the next request
		} else if err != nil {
			r.answer.Error = err.Error()
		}
		<-s.places
		close(r.done)
		time.AfterFunc(resolvedFor, func() { s.forget(key, r) })
	})
	return r
}

func (s *resolutions) forget(key string, r *resolution) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byRequest[key] == r {
		delete(s.byRequest, key)
	}
}
