package check

import (
	"maps"
	"slices"
	"time"
)

// judgeReads judges P3 for each entity.
func (h *history) judgeReads() {
	byEntity := map[key][]*Op{}
	for n := range h.ops {
		if o := &h.ops[n]; o.isAcknowledged() && o.ID != "" {
			byEntity[key{o.Entity, o.ID}] = append(byEntity[key{o.Entity, o.ID}], o)
		}
	}
	keys := slices.SortedFunc(maps.Keys(byEntity), func(a, b key) int {
		if a.subject != b.subject {
			if a.subject < b.subject {
				return -1
			}
			return 1
		}
		return len(a.entity) - len(b.entity)
	})
	for _, k := range keys {
		h.judgeReadsOf(byEntity[k])
	}
}

// judgeReadsOf judges the reads of one entity. None returns an older revision than an earlier
// answer did, nor one that was requested only later.
func (h *history) judgeReadsOf(ops []*Op) {
	told := slices.Clone(ops)
	slices.SortStableFunc(told, func(a, b *Op) int { return a.Returned.Compare(b.Returned) })
	slices.SortStableFunc(ops, func(a, b *Op) int { return a.Invoked.Compare(b.Invoked) })
	made := map[uint64]time.Time{} // revision → when the write that made it was asked
	for _, o := range ops {
		if !o.Read && o.Revision > 0 && o.Request == "" {
			if _, known := made[o.Revision]; !known {
				made[o.Revision] = o.Invoked
			}
		}
	}
	c := h.chains.of(ops[0])
	var highest *Op
	next := 0
	for _, o := range ops {
		for ; next < len(told) && told[next].Returned.Before(o.Invoked); next++ {
			if highest == nil || told[next].Revision > highest.Revision {
				highest = told[next]
			}
		}
		if !o.Read {
			continue
		}
		gone := o.Revision == 0 && (c != nil && c.gone != 0 || h.endedWithHistory(o.ID))
		if highest != nil && o.Revision < highest.Revision && !gone && !h.mayBeStale(o) {
			h.findings.fail("P3", h.placeOf(highest), "%s, asked at %s, told of revision %d, when at %s revision %d had been told to %s",
				o, timeText(o.Invoked), o.Revision, timeText(highest.Returned), highest.Revision, highest.Client)
		}
		h.judgeRead(o, c, made)
	}
}

// endedWithHistory says that a cut has removed an item or a run.
func (h *history) endedWithHistory(id string) bool {
	l := h.jobs.get(id)
	return l != nil && l.ended() && l.ends < h.cut
}

// mayBeStale says that a plain read may be outdated, because of a split of the network.
func (h *history) mayBeStale(o *Op) bool {
	return !o.Strong && h.settings.StaleFor > 0 && h.faults.during(o.Invoked, h.settings.StaleFor, splits)
}

// judgeRead judges that the log has the revision that a read returned, with that status.
func (h *history) judgeRead(o *Op, c *chain, made map[uint64]time.Time) {
	if o.Revision == 0 {
		return
	}
	s, known := c.at(o.Revision)
	switch {
	case !known:
		h.findings.fail("P3", h.placeOf(o), "%s told of revision %d, which the log has not", o, o.Revision)
		return
	case o.Seq != 0 && s.seq != o.Seq:
		h.findings.fail("P3", h.placeOf(o), "%s told that revision %d stands at %d, it stands at %d", o, o.Revision, o.Seq, s.seq)
	case o.Status != "" && s.status != "" && s.status != o.Status:
		h.findings.fail("P3", h.placeOf(o), "%s told that revision %d is %s, it is %s", o, o.Revision, o.Status, s.status)
	}
	at, found := h.asked[s.cause]
	if !found {
		at, found = made[o.Revision]
	}
	if found && at.After(o.Returned) {
		h.findings.fail("P3", h.placeOf(o), "%s had returned at %s and told of revision %d, which was asked for at %s", o, timeText(o.Returned), o.Revision, timeText(at))
	}
}
