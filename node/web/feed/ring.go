package feed

import (
	"context"
	"sync"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
)

// ring keeps the latest values for readers of different speeds. Values are numbered without gaps.
type ring[T any] struct {
	bytesMax int

	mu     sync.Mutex
	first  uint64 // the number of values[0], or of the next value
	values []sized[T]
	bytes  int           // of all values
	more   chan struct{} // closed when a value comes
}

type sized[T any] struct {
	value T
	bytes int
}

func newRing[T any](first uint64, bytesMax int) *ring[T] {
	return &ring[T]{bytesMax: bytesMax, first: first, more: make(chan struct{})}
}

// add appends a value, and drops the oldest ones beyond bytesMax. The last value always stays.
func (r *ring[T]) add(value T, bytes int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.values = append(r.values, sized[T]{value, bytes})
	r.bytes += bytes
	for r.bytes > r.bytesMax && len(r.values) > 1 {
		r.bytes -= r.values[0].bytes
		r.values[0] = sized[T]{}
		r.values = r.values[1:]
		r.first++
	}
	close(r.more)
	r.more = make(chan struct{})
}

// skipTo drops all values. The next one gets a higher number.
func (r *ring[T]) skipTo(number uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.first, r.values, r.bytes = number, nil, 0
	close(r.more)
	r.more = make(chan struct{})
}

// next is the number of the value that comes next.
func (r *ring[T]) next() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.first + uint64(len(r.values))
}

// from waits for the value with a number, and returns it with all later ones. It returns none if that value
// was dropped, and the cause of ctx if that ends first.
func (r *ring[T]) from(ctx context.Context, number uint64) ([]T, error) {
	for {
		r.mu.Lock()
		if number < r.first {
			r.mu.Unlock()
			return nil, nil
		}
		if at := number - r.first; at < uint64(len(r.values)) {
			values := make([]T, 0, uint64(len(r.values))-at)
			for _, v := range r.values[at:] {
				values = append(values, v.value)
			}
			r.mu.Unlock()
			return values, nil
		}
		more := r.more
		r.mu.Unlock()
		select {
		case <-more:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// shared is a ring that is filled while it has readers.
type shared[T any] struct {
	life *lifecycle.Life // of the Feed
	// start makes an empty ring, and fill adds values to it until ctx ends.
	start func() *ring[T]
	fill  func(ctx context.Context, r *ring[T])

	mu      sync.Mutex
	readers int
	ring    *ring[T] // a new one whenever the first reader comes
	stop    context.CancelFunc
}

// join returns the ring. Call leave once, when you do not read it any more.
func (s *shared[T]) join() (_ *ring[T], leave func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.readers++; s.readers == 1 {
		ctx, stop := context.WithCancel(s.life.Context())
		ring := s.start()
		s.ring, s.stop = ring, stop
		s.life.Go(func(context.Context) { s.fill(ctx, ring) })
	}
	return s.ring, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.readers--; s.readers == 0 {
			s.stop()
			s.ring = nil
		}
	}
}
