package projection

import "github.com/belfryhq/belfry/eventlog"

// Position is a place in the walk over all rows that the log states. The zero Position is its beginning.
type Position struct {
	Table int
	Key   string
}

const (
	// sweepRows and clearRows bound the rows that one portion visits: some milliseconds of work.
	sweepRows, clearRows = 1000, 500
	// sweepBytes bounds the restatements of a portion, so that their commit delays others only briefly.
	sweepBytes = 96 << 10
)

// Sweep returns a portion of what is alive and was last stated before a mark. When the log has all portions, it is complete
// from that mark on. Events may come between portions. It changes nothing.
func (s *State) Sweep(from Position, mark uint64, now eventlog.Time) (portion []*eventlog.HistoryRestated, next Position, done bool) {
	size := 0
	next = s.walk(from, mark, sweepRows, func(t statedTable, key string) bool {
		if size > sweepBytes {
			return false
		}
		if t.lives(key, now) {
			d := t.restate(key)
			portion, size = append(portion, d), size+SizeOf(d)
		}
		return true
	})
	return portion, next, s.atEnd(next)
}

// SizeOf is about the size of a restatement in the log.
func SizeOf(d *eventlog.HistoryRestated) int {
	const envelope = 450
	return envelope + len(d.State)
}

// walk visits at most some rows, and calls old for those that were last stated before a mark. If that returns false, the
// walk ends before that row.
func (s *State) walk(at Position, mark uint64, most int, old func(t statedTable, key string) bool) Position {
	for most > 0 && !s.atEnd(at) {
		t := s.backing.stated[at.Table]
		keys, next, visited := t.portion(at.Key, mark, most)
		for _, key := range keys {
			if !old(t, key) {
				return Position{at.Table, key}
			}
		}
		if most, at.Key = most-visited, next; next == "" {
			at.Table++
		}
	}
	return at
}

func (s *State) atEnd(at Position) bool { return at.Table >= len(s.backing.stated) }

// HasCleared says that the portions since the last cut have visited all rows.
func (s *State) HasCleared() bool { return s.atEnd(s.history.Clearing) }

// clear forgets a portion of the rows that were last stated before the last cut's mark.
func (s *State) clear(seq uint64) {
	h := &s.history
	h.Clearing = s.walk(h.Clearing, h.First.Seq, clearRows, func(t statedTable, key string) bool {
		if t.forget(key) {
			s.local.Doubt = seq
		}
		return true
	})
}
