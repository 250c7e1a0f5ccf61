package service

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// bulkMemoryTime is how long a node waits for the duplicate of an unfinished bulk change. Clients send it at once.
	bulkMemoryTime = 30 * time.Second
	// bulkMemoriesMax bounds the unfinished bulk changes that a node remembers, since each may take 100 MB.
	bulkMemoriesMax = 8
)

// bulkMemory is what a bulk change has learned in its earlier requests. Without it, each duplicate would read all that the
// change has selected and done. It is only a cache: a node that has none reads the log and the store.
type bulkMemory struct {
	until   uint64 // the last commit that the change covers; 0 before the first look
	tally   tally
	backlog backlog
	reruns  *rerunPlan // nil unless a run.retry_many has begun to select

	key    bulkKey
	ctx    context.Context //nolint:containedctx // it ends when the node forgets the change
	end    context.CancelFunc
	inUse  chan struct{} // has a value while a request uses the fields above
	expiry *time.Timer
}

// bulkKey is the same for duplicates under one leader. Another leader may have continued the change.
type bulkKey struct {
	user, cause, digest string
	election            uint64
}

func (k bulkKey) isKnownToCaller() bool { return !strings.HasPrefix(k.cause, eventlog.GeneratedCause) }

// bulkMemories has the bulkMemory of each unfinished bulk change.
type bulkMemories struct {
	life *lifecycle.Life // of the service

	mu  sync.Mutex
	all map[bulkKey]*bulkMemory
}

func newBulkMemories(life *lifecycle.Life) *bulkMemories {
	return &bulkMemories{life: life, all: map[bulkKey]*bulkMemory{}}
}

// take returns the memory of a request, once no duplicate uses it. The caller must release it.
func (ms *bulkMemories) take(ctx context.Context, r *request, election uint64) (*bulkMemory, error) {
	for {
		m := ms.find(bulkKey{user: r.user, cause: r.cause, digest: r.digest, election: election})

		select {
		case m.inUse <- struct{}{}:
			m.expiry.Reset(bulkMemoryTime)
			return m, nil
		case <-m.ctx.Done():
			if ms.life.Context().Err() != nil {
				return nil, api.Errorf(api.Timeout, "", "this node is stopping: repeat the request with the same id")
			}
		case <-ctx.Done():
			return nil, errUnfinished("an earlier request with this id is still at work")
		}
	}
}

func (ms *bulkMemories) find(key bulkKey) *bulkMemory {
	ms.mu.Lock()
	defer ms.mu.Unlock()

	if m := ms.all[key]; m != nil {
		return m
	}

	m := &bulkMemory{key: key, inUse: make(chan struct{}, 1)}
	m.ctx, m.end = context.WithCancel(ms.life.Context())
	m.expiry = time.AfterFunc(bulkMemoryTime, func() { ms.forget(m) })
	if len(ms.all) < bulkMemoriesMax {
		ms.all[key] = m
	}
	return m
}

// release keeps the memory for a duplicate if the change is unfinished, and if the caller knows the request's id.
func (ms *bulkMemories) release(m *bulkMemory, isUnfinished bool) {
	ms.mu.Lock()
	isKept := ms.all[m.key] == m
	ms.mu.Unlock()

	if isKept && isUnfinished && m.key.isKnownToCaller() {
		<-m.inUse
		return
	}
	ms.forget(m)
}

func (ms *bulkMemories) forget(m *bulkMemory) {
	ms.mu.Lock()
	defer ms.mu.Unlock()

	if ms.all[m.key] == m {
		delete(ms.all, m.key)
	}
	m.expiry.Stop()
	m.end()
}

// errUnfinished asks for a duplicate. Clients send it without using up a retry, as for the deletion of a rule.
func errUnfinished(what string) error {
	return api.Errorf(api.Timeout, "open", "%s: send the request again with the same id, and it continues", what)
}

// tally counts the events of a request.
type tally struct {
	events      int // one for each changed schedule, although a pause may also skip due times and cancel runs
	subjects    map[string]bool
	first, last eventlog.Time // of the earliest and the latest event
	lastCommit  uint64        // that is counted
}

// update reads the commits of the request that it has not counted yet.
func (t *tally) update(ctx context.Context, ch *changer, r *request) error {
	commits, err := ch.commitsOf(ctx, r)
	if err != nil {
		return err
	}
	if t.subjects == nil {
		t.subjects = map[string]bool{}
	}

	for _, seq := range commits {
		if seq <= t.lastCommit {
			continue
		}

		past, err := ch.readPast(ctx, r, seq)
		if err != nil {
			return err
		}

		t.lastCommit = seq
		ofTriggers := r.operation().Entity() == string(eventlog.EntityTrigger)
		for _, p := range past {
			if !ofTriggers || p.event.Entity == eventlog.EntityTrigger && !t.subjects[p.event.Subject] {
				t.events++
			}

			t.first = cmp.Or(t.first, p.event.Time)
			t.subjects[p.event.Subject] = true
			t.last = p.event.Time
		}
	}
	return nil
}
