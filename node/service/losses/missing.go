package losses

import "github.com/cespare/xxhash/v2"

// missingMax is how many messages a tally remembers, in about 250 KB of the file. Further ones stay open until a dismissal.
const missingMax = 10_000

// missingMessages says how often a tally has counted each message, by the hash of its id.
type missingMessages map[uint64]int

// AddMessage is Add for a message that its rule may still get.
func (l *Ledger) AddMessage(key Key, id string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.add(key)
	l.noteMissing(key, xxhash.Sum64String(id), 1)
}

func (l *Ledger) noteMissing(key Key, hash uint64, count int) {
	if l.missing[key] == nil {
		l.missing[key] = missingMessages{}
	}
	if len(l.missing[key]) < missingMax {
		l.missing[key][hash] += count
	}
}

// Recover closes the open losses of a rule or a hook for a message that has now reached a rule. It ignores other messages.
func (l *Ledger) Recover(record, id string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	hash := xxhash.Sum64String(id)
	for _, reason := range append(OfRules(), Unmatched) {
		key := Key{Record: record, Reason: reason}
		count := l.missing[key][hash]
		if count == 0 {
			continue
		}

		t := l.tallies[key]
		t.Open.Count -= count
		l.tallies[key] = t

		delete(l.missing[key], hash)
		l.noteChange()
	}
}
