package projection

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// LastCommits returns the last commit of each record of an entity, also of deleted ones, and how many events they have in
// all. It knows only definitions and triggers, since memory has all of them.
func (s *State) LastCommits(entity eventlog.Entity) (seqs []uint64, events uint64, known bool) {
	add := func(seq, revision uint64) {
		seqs = append(seqs, seq)
		events += revision
	}

	switch d := s.definitions[entity]; {
	case d != nil:
		for _, r := range d.byID.inMemory() {
			add(r.Header().Seq, r.Header().Revision)
		}
	case entity == eventlog.EntityTrigger:
		for _, t := range s.triggers.inMemory() {
			add(t.Seq, t.Revision)
		}
	default:
		return nil, 0, false
	}

	prefix := entityKey(entity, "")
	for key, deletion := range s.deleted.inMemory() {
		if strings.HasPrefix(key, prefix) {
			add(deletion.Seq, deletion.Revision)
		}
	}
	return seqs, events, true
}
