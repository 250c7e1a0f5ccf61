package ledger

import (
	"cmp"
	"slices"
	"sort"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// rewind is a resume after the clock was ahead. The times after it count again, so their earlier skips are void.
type rewind struct {
	to  eventlog.Time
	seq uint64
	// valid is the part up to the rewind of a skip that reaches beyond it, or zero. A scan by ends would find it too late.
	valid projection.SkippedSpan
}

func (l *Ledger) newRewind(to eventlog.Time, seq uint64) rewind {
	r := rewind{to: to, seq: seq}
	for span := range l.store.SkippedSpans(l.id, to+1) {
		if span.Seq <= seq && span.From <= to && span.Seq > r.valid.Seq {
			r.valid = span
			r.valid.To = to
		}
	}
	return r
}

// skips are spans in the order of their times.
type skips []projection.SkippedSpan

// readSkips returns at least the skips that concern the times from one up to and including another.
func (l *Ledger) readSkips(from, to eventlog.Time) (found skips) {
	for span := range l.store.SkippedSpans(l.id, from) {
		voids := func(r rewind) bool { return span.Seq <= r.seq && span.To > r.to }
		if span.Seq < l.begins.Seq || slices.ContainsFunc(l.past.rewinds, voids) {
			continue
		}
		if span.From > to {
			break
		}
		found = append(found, span)
	}

	for _, r := range l.past.rewinds {
		found = append(found, r.valid)
	}
	slices.SortFunc(found, func(a, b projection.SkippedSpan) int { return cmp.Compare(a.To, b.To) })
	return found
}

// of returns the skip of an occurrence, or nil.
func (s skips) of(at eventlog.Time) *projection.SkippedSpan {
	n := sort.Search(len(s), func(n int) bool { return s[n].To >= at })
	if n == len(s) || s[n].From > at {
		return nil
	}
	return &s[n]
}
