package losses

import (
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
func (l *Ledger) AddUnmatched(hook, id, subject string, lastMatch uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()

	key := Key{Record: hook, Reason: Unmatched}
	hash := xxhash.Sum64String(subject + " " + strconv.FormatUint(lastMatch, 10))
	if slices.Contains(l.tallies[key].Ignored, hash) {
		return
	}

	l.add(key)
	l.noteMissing(key, xxhash.Sum64String(id), 1)

	t := l.tallies[key]
	t.Subjects = withSubjects(t.Subjects, hash)
	l.tallies[key] = t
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

func (t *Tally) ignore(subjects []uint64) { t.Ignored = withSubjects(t.Ignored, subjects...) }

func (t *Tally) ignoreOpen() {
	t.ignore(t.Subjects)
	t.Subjects = nil
}

// stopIgnoring keeps the subjects for the next dismissal.
func (t *Tally) stopIgnoring() {
	t.Subjects = withSubjects(t.Ignored, t.Subjects...)
	t.Ignored = nil
}

// withSubjects returns a new list, since copies of a tally share the old one.
func withSubjects(list []uint64, subjects ...uint64) []uint64 {
	added := slices.DeleteFunc(slices.Clone(subjects), func(hash uint64) bool { return slices.Contains(list, hash) })
	all := slices.Concat(list, added)
	return all[max(0, len(all)-ignoredMax):]
}
