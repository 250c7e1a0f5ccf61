package exec

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// resolvesMax bounds the resolutions in progress. Each is a process that mostly waits for the index.
	resolvesMax = 8
	// resolveMax bounds a resolution. On an index without metadata, uv downloads whole wheels.
	resolveMax = 5 * time.Minute
	// resolvedFor is how long a result waits for its caller to ask again.
	resolvedFor = time.Minute

	platform = runtime.GOOS + "/" + runtime.GOARCH
)

var errResolveTime = errors.New("the index has not sent all responses within " + resolveMax.String())

// resolutions resolves dependencies, or tries locks. The work outlasts a request, and the same request again gets its result.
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

// trier is a Packages that can also compare a lock with dependencies.
type trier interface {
	Try(ctx context.Context, t wire.Try) error
}

// lockWork is what a request asks for.
type lockWork func(context.Context) (lock string, _ error)

func newResolutions(packages Packages, conn *connection, life *lifecycle.Life) *resolutions {
	return &resolutions{packages: packages, conn: conn, life: life, places: make(chan struct{}, resolvesMax), byRequest: map[string]*resolution{}}
}

func (s *resolutions) resolve(msg *nats.Msg, request *wire.Resolve) {
	s.begin(msg, wire.ResolveWait, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeoutCause(ctx, resolveMax, errResolveTime)
		defer cancel()

		return s.packages.Resolve(ctx, *request)
	})
}

func (s *resolutions) try(msg *nats.Msg, request *wire.Try) {
	s.begin(msg, wire.TryWait, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeoutCause(ctx, buildMax, errBuildTime)
		defer cancel()

		if packages, ok := s.packages.(trier); ok {
			return "", packages.Try(ctx, *request)
		}
		return "", s.packages.Build(ctx, request.Lock)
	})
}

// begin answers a request within wait.
func (s *resolutions) begin(msg *nats.Msg, wait time.Duration, work lockWork) {
	if s.packages == nil {
		s.conn.answer(msg, &wire.Resolved{Error: "this executor installs no packages"})
		return
	}
	key := string(msg.Data)
	s.life.Go(func(ctx context.Context) {
		answer := wire.Resolved{Pending: true}
		r := s.join(key, work)
		select {
		case <-r.done:
			answer = r.answer
			s.forget(key, r) // the next caller may want what has been published since
		case <-time.After(wait):
		case <-ctx.Done():
		}
		s.conn.answer(msg, &answer)
	})
}

// join finds or starts the work for a request. If all places are taken, it returns one that never ends, and the caller asks again.
func (s *resolutions) join(key string, work lockWork) *resolution {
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
		var err error
		if r.answer.Lock, err = work(ctx); ctx.Err() != nil {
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
