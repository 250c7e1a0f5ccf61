package projection

import (
	"cmp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// A key is unique among open jobs. If a rule needs another item while one with its key is open, or a run schedules its
// successor, the new one gets a number: backup~2. A key and its numbered ones are a family, and the key finds all of them.

// KeyNumberMark stands between a key and its number.
const KeyNumberMark = "~"

// FamilyOf returns a key without its number.
func FamilyOf(key string) string {
	rest := strings.TrimRight(key, "0123456789")
	if family, numbered := strings.CutSuffix(rest, KeyNumberMark); numbered && rest != key {
		return family
	}
	return key
}

// namedByKey reports whether a name is a key. valstorm.schedule names an item so by default. For a long key, it takes the
// beginning, a ~ and a hash.
func namedByKey(name, key string) bool {
	if mark := strings.LastIndexByte(name, '~'); mark > 0 && len(key) > len(name) {
		return strings.HasPrefix(key, name[:mark])
	}
	return key != "" && (name == key || name == FamilyOf(key))
}

// keyIndex finds jobs by their keys. It follows from the jobs in any order, so snapshots do not hold it.
type keyIndex struct {
	open  map[string][]*Job        // by family, in the order of keys
	ended map[string]*Job          // the newest of each key and of each family
	began map[string]eventlog.Time // by family: the latest first claim of a rule's item
}

func newKeyIndex() keyIndex {
	return keyIndex{open: map[string][]*Job{}, ended: map[string]*Job{}, began: map[string]eventlog.Time{}}
}

// keep notes a job after an event.
func (k *keyIndex) keep(job *Job) {
	if job.Key == "" {
		return
	}
	family := FamilyOf(job.Key)
	if job.Rule != "" && job.FirstClaimed > k.began[family] {
		k.began[family] = job.FirstClaimed
	}
	open := k.open[family]
	at, there := slices.BinarySearchFunc(open, job, func(a, b *Job) int { return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.ID, b.ID)) })
	if !job.Status.Final() {
		if !there {
			k.open[family] = slices.Insert(open, at, job)
		}
		return
	}
	if there && len(open) == 1 {
		delete(k.open, family)
	} else if there {
		k.open[family] = slices.Delete(open, at, at+1)
	}
	for _, key := range []string{family, job.Key} {
		if last := k.ended[key]; last == nil || newer(job, last) {
			k.ended[key] = job
		}
	}
}

// newer compares two jobs that have ended. Within a millisecond their ids say little, but a replaced job ends first.
func newer(a, b *Job) bool {
	return cmp.Or(cmp.Compare(a.Created, b.Created), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.ID, b.ID)) > 0
}

// OpenKey finds the open item or run with a key; nil if the key is free.
func (s *State) OpenKey(key string) *Job {
	for _, job := range s.keys.open[FamilyOf(key)] {
		if job.Key == key {
			return job
		}
	}
	return nil
}

// ByKey finds an open job of a key, or else the newest one that had it; nil if there is none. Of several open ones it prefers
// the one with a status.
func (s *State) ByKey(key string, prefer Status) *Job {
	open := s.keys.open[key]
	if len(open) == 0 {
		return cmp.Or(s.OpenKey(key), s.keys.ended[key])
	}
	return open[max(0, slices.IndexFunc(open, func(job *Job) bool { return job.Status == prefer }))]
}

// OpenFamily lists the open jobs with a key or one of its numbered ones. The list is read-only, and valid until the next event.
func (s *State) OpenFamily(key string) []*Job { return s.keys.open[key] }

// FamilyBegan is when the latest item of a rule began that had a key or one of its numbered ones; 0 if none has.
func (s *State) FamilyBegan(key string) eventlog.Time { return s.keys.began[key] }

// ScanItemsWithKey is ScanItems over the items whose key begins with a prefix. It compares the keys first, in a loop of
// their own: a scan mostly waits for memory, and in a short loop the processor fetches several items at once.
func (s *State) ScanItemsWithKey(prefix string, c Cursor, steps, limit int, match func(*Job) bool) (found []Job, next Cursor, done bool) {
	older := s.newest.items
	if c != (Cursor{}) {
		older = older[:s.newest.search(c)]
	}
	start, keyed := max(0, len(older)-steps), ordered[*Job]{key: s.newest.key}
	for _, job := range older[start:] {
		if strings.HasPrefix(job.Key, prefix) {
			keyed.items = append(keyed.items, job)
		}
	}
	refs, next, done := keyed.scan(Cursor{}, steps, limit, match)
	if done && start > 0 {
		next, done = Cursor{older[start].Created, older[start].ID}, false
	}
	return copies(refs, (*Job).Copy), next, done
}
