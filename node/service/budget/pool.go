package budget

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
)

// Pool is a part of a Budget. A request that exceeds the pool takes all of it, so a quiet node accepts every request.
type Pool struct {
	size      int64 // in bytes
	free      *semaphore.Weighted
	shortages atomic.Uint64
}

func newPool(size int64) *Pool {
	return &Pool{size: size, free: semaphore.NewWeighted(size)}
}

// Take waits for some bytes, in the order of arrival. Its error is that of Exhausted.
func (p *Pool) Take(ctx context.Context, bytes int, wait time.Duration) (*Lease, error) {
	lease := p.TryTake(bytes)
	if lease != nil {
		return lease, nil
	}

	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()

	lease = &Lease{pool: p, bytes: min(int64(bytes), p.size)}
	if err := p.free.Acquire(ctx, lease.bytes); err != nil {
		return nil, Exhausted()
	}
	return lease, nil
}

// TryTake is Take without the wait. It returns nil if the pool has no room.
func (p *Pool) TryTake(bytes int) *Lease {
	lease := &Lease{pool: p}

	fits := lease.Resize(bytes)
	if !fits {
		return nil
	}
	return lease
}

// Shortages counts how often a request has found no room at once.
func (p *Pool) Shortages() uint64 { return p.shortages.Load() }

// Lease is the memory that one request has from a pool. It is not safe for concurrent use.
type Lease struct {
	pool  *Pool
	bytes int64
}

// Resize reports whether the pool had room for the new size. It never waits: growing leases would wait for each other.
func (l *Lease) Resize(bytes int) bool {
	more := min(int64(bytes), l.pool.size) - l.bytes
	if more <= 0 {
		l.pool.free.Release(-more)
		l.bytes += more
		return true
	}

	fits := l.pool.free.TryAcquire(more)
	if fits {
		l.bytes += more
	} else {
		l.pool.shortages.Add(1)
	}
	return fits
}

// Release returns the memory. It may be called twice, and on nil, which is the lease of a small request.
func (l *Lease) Release() {
	if l != nil {
		l.Resize(0)
	}
}
