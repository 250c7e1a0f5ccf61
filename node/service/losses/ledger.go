package losses

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Bounds for ids that a starting node cannot check yet: their length in bytes, and the tallies up to which it takes them.
const (
	uncheckedIDMax      = 100
	uncheckedTalliesMax = 1000
)

// Key says what a Tally counts.
type Key struct {
	Record string `json:"record"` // the id of a hook or a rule
	Reason Reason `json:"reason"`
}

// Span is a number of losses, with the times of the first and the last.
type Span struct {
	Count int           `json:"count"`
	First eventlog.Time `json:"first,omitzero"`
	Last  eventlog.Time `json:"last,omitzero"`
}

// Plus joins two spans.
func (s Span) Plus(other Span) Span {
	switch {
	case s.Count == 0:
		return other
	case other.Count == 0:
		return s
	}
	return Span{Count: s.Count + other.Count, First: min(s.First, other.First), Last: max(s.Last, other.Last)}
}

// Tally is what one node has counted for a key.
type Tally struct {
	Key
	Open      Span `json:"open"`
	Dismissed Span `json:"dismissed"` // by the last dismissal
	Total     int  `json:"-"`         // since the node started
	// Subjects has those of the open losses of Unmatched. A dismissal moves them to Ignored.
	Subjects []uint64 `json:"subjects,omitempty"`
	// Ignored has the dismissed subjects of Unmatched, the oldest first: see AddUnmatched. A change replaces the list.
	Ignored []uint64 `json:"ignored,omitempty"`
}

// Ledger has the tallies of one node. It is safe for concurrent use.
type Ledger struct {
	changed chan struct{} // has a value while a change is unsaved

	mu      sync.Mutex
	tallies map[Key]Tally
	missing map[Key]missingMessages // Invariant: they are among the open losses of their tally
}

// NewLedger returns an empty ledger.
func NewLedger() *Ledger {
	return &Ledger{changed: make(chan struct{}, 1), tallies: map[Key]Tally{}, missing: map[Key]missingMessages{}}
}

// Add counts a loss of a record that exists.
func (l *Ledger) Add(key Key) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(key)
}

// AddUnchecked is Add for an id that a stranger may have made up. It ignores those beyond its bounds.
func (l *Ledger) AddUnchecked(key Key) {
	l.mu.Lock()
	defer l.mu.Unlock()

	_, known := l.tallies[key]
	if known || len(l.tallies) < uncheckedTalliesMax && len(key.Record) <= uncheckedIDMax && utf8.ValidString(key.Record) {
		key.Record = strings.Clone(key.Record) // it may be part of a long URL
		l.add(key)
	}
}

func (l *Ledger) add(key Key) {
	now := eventlog.TimeOf(time.Now())

	t := l.tallies[key]
	t.Key = key
	t.Open = t.Open.Plus(Span{Count: 1, First: now, Last: now})
	t.Total++

	l.tallies[key] = t
	l.noteChange()
}

// Dismiss closes the open losses of a key. Unless done is set, it takes the last dismissal back.
func (l *Ledger) Dismiss(key Key, done bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	t, known := l.tallies[key]
	switch {
	case !known:
		return
	case !done:
		t.Open = t.Open.Plus(t.Dismissed)
		t.Dismissed = Span{}
		t.stopIgnoring()
	case t.Open.Count > 0:
		t.Dismissed = t.Open
		t.Open = Span{}
		t.ignoreOpen()
		delete(l.missing, key)
	}

	l.tallies[key] = t
	l.noteChange()
}

// Tallies returns all tallies, in any order. It first forgets those without a loss in the last api.FailuresDefault,
// unless they ignore subjects.
func (l *Ledger) Tallies() []Tally {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.recentTallies()
}

func (l *Ledger) recentTallies() []Tally {
	oldest := eventlog.TimeOf(time.Now().Add(-api.FailuresDefault))
	maps.DeleteFunc(l.tallies, func(_ Key, t Tally) bool { return max(t.Open.Last, t.Dismissed.Last) < oldest && len(t.Ignored) == 0 })
	maps.DeleteFunc(l.missing, func(key Key, _ missingMessages) bool { return l.tallies[key].Open.Count == 0 })
	return slices.Collect(maps.Values(l.tallies))
}

func (l *Ledger) noteChange() {
	select {
	case l.changed <- struct{}{}:
	default:
	}
}
