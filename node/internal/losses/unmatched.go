package losses

import (
	"maps"
	"slices"
	"strconv"

	"github.com/cespare/xxhash/v2"
)

// ignoredMax is how many dismissed subjects a hook remembers, in about 20 KB. Vendors have a few hundred types of events.
const ignoredMax = 1000

// AddUnmatched counts a message whose subject last had a rule in the commit lastMatch.
//
// A vendor keeps sending the events of a rule that was deleted on purpose. So a dismissal also covers the later messages of
// its subjects, until another match changes lastMatch.
func (l *Ledger) AddUnmatched(hook, subject string, lastMatch uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()

	key := Key{Record: hook, Reason: Unmatched}
	hash := xxhash.Sum64String(subject + " " + strconv.FormatUint(lastMatch, 10))
	if slices.Contains(l.tallies[key].Ignored, hash) {
		return
	}

	l.add(key)
	l.noteMissing(key, hash, 1)
}

// IgnoredIn returns the subjects that any node ignores for a key.
func IgnoredIn(tallies []Tally, key Key) []uint64 {
	var all Tally
	for _, t := range tallies {
		if t.Key == key {
			all.ignore(t.Ignored)
		}
	}
	return all.Ignored
}

// Ignore adopts the result of IgnoredIn.
func (l *Ledger) Ignore(key Key, subjects []uint64) {
	if len(subjects) == 0 {
		return
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	t := l.tallies[key]
	t.Key = key
	t.ignore(subjects)

	l.tallies[key] = t
	l.noteChange()
}

func (t *Tally) ignore(subjects []uint64) {
	added := slices.DeleteFunc(slices.Clone(subjects), func(hash uint64) bool { return slices.Contains(t.Ignored, hash) })
	all := slices.Concat(t.Ignored, added)
	t.Ignored = all[max(0, len(all)-ignoredMax):]
}

func (l *Ledger) ignoreOpen(t *Tally) {
	if t.Reason == Unmatched {
		t.ignore(slices.Sorted(maps.Keys(l.missing[t.Key])))
	}
}

// stopIgnoring keeps the subjects for the next dismissal.
func (l *Ledger) stopIgnoring(t *Tally) {
	for _, hash := range t.Ignored {
		l.noteMissing(t.Key, hash, 1)
	}
	t.Ignored = nil
}
