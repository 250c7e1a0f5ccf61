package jetstream

import (
	"sync"
	"time"
)

// patienceKept is how long a slow response lengthens the waits after it. Quick responses prove nothing meanwhile: on a slow
// link, only large messages are late.
const patienceKept = 30 * time.Second

// patience is how long a reader waits before it asks again, as learned from late responses. Without it, each read would
// begin with the shortest wait, and its copies would delay the next read. It is safe for concurrent use.
type patience struct {
	mu    sync.Mutex
	wait  time.Duration
	until time.Time
}

// atLeast returns the learned wait, or least if that is longer.
func (p *patience) atLeast(least time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	if time.Now().After(p.until) {
		return least
	}
	return max(p.wait, least)
}

// raise lengthens the wait for patienceKept.
func (p *patience) raise(wait time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	now := time.Now()
	if wait >= p.wait || now.After(p.until) {
		p.wait = wait
		p.until = now.Add(patienceKept)
	}
}

// forget is for an election: the new leader has another link and another disk.
func (p *patience) forget() {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.until = time.Time{}
}
