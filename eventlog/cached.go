package eventlog

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"sync"
	"sync/atomic"
)

// cachedBytesMax bounds the commits that a Cached remembers, and likewise its histories.
const cachedBytesMax = 16 << 20

// Cached is a Log that remembers what was read from it. A repeated request may need one commit a thousand times, and a
// caller who follows a run's output needs its history again and again. It is safe for concurrent use; the events that it
// gives are read-only.
type Cached struct {
	Log
	commits   memory[uint64, map[string][]jsontext.Value] // by sequence and subject
	histories memory[walk, history]
	reading   sync.Map      // by sequence: a channel that is closed when the read of that commit ends
	first     atomic.Uint64 // see BeginAt
}

// NewCached adds a cache to a log, unless it has one.
func NewCached(log Log) *Cached {
	if cache, ok := log.(*Cached); ok {
		return cache
	}
	return &Cached{Log: log}
}

// BeginAt says where history begins. After a cut, the cache forgets what it has read.
func (c *Cached) BeginAt(seq uint64) {
	if c.first.Swap(seq) != seq {
		c.commits.clear()
		c.histories.clear()
	}
}

// EventsOf reads the events with a subject from the commit at seq.
func EventsOf(ctx context.Context, log Log, seq uint64, subject string) ([]Event, error) {
	events, _, err := NewCached(log).eventsOf(ctx, seq, subject)
	return events, err
}

func (c *Cached) eventsOf(ctx context.Context, seq uint64, subject string) (_ []Event, bytes int, _ error) {
	commit, err := c.commit(ctx, seq)
	if err != nil {
		return nil, 0, err
	}
	for _, raw := range commit[subject] {
		bytes += len(raw)
	}
	events, err := decodeAll(commit[subject])
	return events, bytes, err
}

// commit returns the events of a commit by subject. Readers that miss it at the same moment share one read. If that fails,
// perhaps only because its context has ended, the next of them reads.
func (c *Cached) commit(ctx context.Context, seq uint64) (map[string][]jsontext.Value, error) {
	if seq < c.first.Load() {
		return nil, ErrNotFound
	}
	for {
		if commit := c.commits.get(seq); commit != nil {
			return commit, nil
		}
		done := make(chan struct{})
		other, busy := c.reading.LoadOrStore(seq, done)
		if !busy {
			defer close(done)
			defer c.reading.Delete(seq)
			return c.read(ctx, seq)
		}
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (c *Cached) read(ctx context.Context, seq uint64) (map[string][]jsontext.Value, error) {
	if commit := c.commits.get(seq); commit != nil { // another read has just ended
		return commit, nil
	}
	m, err := c.Get(ctx, seq)
	if err != nil {
		return nil, err
	}
	commit, err := bySubject(m.Body)
	if err == nil {
		c.commits.put(seq, commit, len(m.Body))
	}
	return commit, err
}

// memory is a map that forgets everything when it has more than cachedBytesMax.
type memory[K comparable, V any] struct {
	mu     sync.Mutex
	values map[K]V
	sizes  map[K]int
	bytes  int // the sum of sizes
}

func (m *memory[K, V]) get(key K) V {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.values[key]
}

func (m *memory[K, V]) clear() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.values, m.sizes, m.bytes = nil, nil, 0
}

func (m *memory[K, V]) put(key K, value V, bytes int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.bytes += bytes - m.sizes[key]; m.values == nil || m.bytes > cachedBytesMax {
		m.values, m.sizes, m.bytes = map[K]V{}, map[K]int{}, bytes
	}
	m.values[key], m.sizes[key] = value, bytes
}

// bySubject splits a commit into its events, by entity.
func bySubject(commit []byte) (map[string][]jsontext.Value, error) {
	raw, err := Split(commit)
	if err != nil {
		return nil, err
	}
	events := make(map[string][]jsontext.Value, len(raw))
	for _, r := range raw {
		var of struct {
			Subject string `json:"subject"`
		}
		if err := json.Unmarshal(r, &of, lenient()); err != nil {
			return nil, fmt.Errorf("not an event: %w", err)
		}
		events[of.Subject] = append(events[of.Subject], r)
	}
	return events, nil
}
