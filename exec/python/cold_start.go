package python

import (
	"hash/maphash"
	"sync"

	"github.com/belfryhq/belfry/exec/wire"
)

// censusMax bounds the keys for which a census remembers retired workers. Beyond that, it forgets all of them.
const censusMax = 16 << 10

// census counts workers, to tell why a run needs a new one. It is safe for concurrent use.
type census struct {
	seed maphash.Seed

	mu       sync.Mutex
	live     map[uint64]int // by censusKey.exact and by censusKey.anyUser
	replaced map[uint64]retired
}

// censusKey has hashes of a workerKey, so that a census keeps no code in memory.
type censusKey struct{ exact, anyUser uint64 }

// retired are the workers of one key that have ended and have no successor yet.
type retired struct {
	count  int
	reason wire.ColdReason // of the last one
}

func newCensus() *census {
	return &census{seed: maphash.MakeSeed(), live: map[uint64]int{}, replaced: map[uint64]retired{}}
}

func (c *census) keyOf(key workerKey) censusKey {
	key = key.withoutStored()
	key.variables = nil // the workers after a reload succeed those before it
	exact := maphash.Comparable(c.seed, key)

	key.user = "\x00" // no user has this id, and a shared worker has ""
	return censusKey{exact, maphash.Comparable(c.seed, key)}
}

// add counts a new worker, and returns why it is needed.
func (c *census) add(worker workerKey) wire.ColdReason {
	key := c.keyOf(worker)
	c.mu.Lock()
	defer c.mu.Unlock()

	reason := wire.ColdFirst
	switch last := c.replaced[key.exact]; {
	case last.count > 0:
		reason = last.reason
		c.replaced[key.exact] = retired{last.count - 1, last.reason}
	case c.live[key.exact] > 0:
		reason = wire.ColdBusy
	case c.live[key.anyUser] > 0:
		reason = wire.ColdUser
	}

	c.live[key.exact]++
	c.live[key.anyUser]++
	return reason
}

// count returns the number of workers with a key.
func (c *census) count(worker workerKey) int {
	key := c.keyOf(worker)
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.live[key.exact]
}

// remove notes why a worker ends.
func (c *census) remove(worker workerKey, reason wire.ColdReason) {
	key := c.keyOf(worker)
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, hash := range []uint64{key.exact, key.anyUser} {
		c.live[hash]--
		if c.live[hash] == 0 {
			delete(c.live, hash)
		}
	}

	if len(c.replaced) >= censusMax {
		clear(c.replaced)
	}
	c.replaced[key.exact] = retired{c.replaced[key.exact].count + 1, reason}
}

// retiredFor returns why a worker says that it ends. The code of a run can forge that.
func retiredFor(answer response) wire.ColdReason {
	switch answer.Retired {
	case wire.ColdFresh, wire.ColdWait, wire.ColdLeftovers, wire.ColdSetup, wire.ColdChanged, wire.ColdRecycled:
		return answer.Retired
	default:
		return wire.ColdFailure
	}
}
