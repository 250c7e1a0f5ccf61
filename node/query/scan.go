package query

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

const (
	// sortMax is how many entries are collected and sorted, which takes about 3 ms. More of them are usually dense enough
	// in the index of their order.
	sortMax = 5000
	// checkEvery is how many entries a scan reads between two looks at its context: about a millisecond.
	checkEvery = 4096
)

type (
	// entries are jobs in no promised order. An entry is valid until the next one comes.
	entries = iter.Seq[*projection.Entry]
	// ordered are entries with their places, in the order of a list.
	ordered = iter.Seq2[projection.Cursor, *projection.Entry]
)

// snapshot reads selections from a fixed view of all jobs.
type snapshot struct {
	*projection.Snapshot
	counts   map[projection.Group]int // nil until groups has read them
	begins   beginning
	works    func() *works
	clearing bool // the store still has jobs that have ended before history
	done     <-chan struct{}
	read     int  // entries
	readMax  int  // entries after which scans end; 0 for no bound
	expired  bool // a scan has ended early, so the answer is not complete
}

// query calls f with a snapshot. It fails if the caller may not ask for the verb, or if ctx ends during a scan.
func (rd *Reader) query(ctx context.Context, by Caller, f func(*snapshot)) error {
	return rd.scheduler.Query(ctx, func(of *projection.Snapshot) error {
		if err := rd.Check(by); err != nil {
			return err
		}
		h := of.History()
		v := &snapshot{Snapshot: of, begins: beginning{h.First}, clearing: h.Cleared != h.First.Seq, done: ctx.Done()}
		v.works = lazyWorks(ctx, of, rd.scheduler.Zone)
		if f(v); !v.expired {
			return nil
		}
		return api.Errorf(api.Unavailable, "", "the search has not ended in time: try again, or narrow it by status, function or time")
	})
}

// historySince is that of an answer about a selection.
func (v *snapshot) historySince(s selection) eventlog.Time {
	if !s.hasEnded() {
		return 0
	}
	return v.begins.shortens(max(s.started.from, s.ended.from))
}

// matching leaves out the entries that are not selected.
func (v *snapshot) matching(s selection, all entries) entries {
	return func(yield func(*projection.Entry) bool) {
		for e := range all {
			if v.isLate() || s.has(e) && !v.begins.Ended(&e.Job) && (s.approver == "" || access.IsApprover(s.approver, v.Job(e.ID))) && !yield(e) {
				return
			}
		}
	}
}

func (v *snapshot) isLate() bool {
	if v.read++; v.read%checkEvery == 0 {
		select {
		case <-v.done:
			v.expired = true
		default:
		}
	}
	if v.readMax != 0 && v.read > v.readMax {
		v.expired = true
	}
	return v.expired
}

func (v *snapshot) groups() map[projection.Group]int {
	if v.counts == nil {
		v.counts = maps.Collect(v.Counts())
	}
	return v.counts
}

// plan returns the narrowest range that has a selection, in the order of creation or start. most is the size of the
// groups that it selects. The range leaves out empty statuses, since the store would read their deleted rows.
func (v *snapshot) plan(s selection) (r projection.Range, most int) {
	r = projection.Range{Order: s.order(), Statuses: []projection.Status{}}
	targets := map[string]bool{}
	for g, n := range v.groups() {
		if !s.hasGroup(g) {
			continue
		}
		most, targets[g.Target], r.Scope = most+n, true, projection.OfTarget(g.Target)
		if !slices.Contains(r.Statuses, g.Status) {
			r.Statuses = append(r.Statuses, g.Status)
		}
	}
	switch {
	case s.scope != nil:
		r.Scope = *s.scope
	case s.rule != "":
		r.Scope = projection.OfRule(s.rule)
	case len(targets) != 1:
		r.Scope = projection.Scope{}
	}
	if s.runs {
		r.From.Time, r.To.Time = s.started.from, s.started.to
	}
	return r, most
}

// scanPlan reads the range of a plan. It skips most runs that ended too early for the selection.
func (v *snapshot) scanPlan(s selection, plan projection.Range) entries {
	return func(yield func(*projection.Entry) bool) {
		for _, part := range plan.EndedSince(s.ended.from) {
			for e := range v.Scan(part) {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// byDue returns the range of a plan in the order of due times.
func byDue(s selection, plan projection.Range) projection.Range {
	return projection.Range{Order: projection.ItemsByDue, Statuses: plan.Statuses, From: projection.Cursor{Time: s.due.from}, To: projection.Cursor{Time: s.due.to}}
}

// lookUp returns the jobs with the ids, the key or the imported list of a selection. It returns nil if only a scan finds them.
func (v *snapshot) lookUp(s selection) entries {
	switch {
	case s.ids != nil:
		return v.withIDs(s.ids)
	case s.key != "":
		return v.withKey(s.key)
	case s.idPrefix != "":
		return v.withIDPrefix(s.idPrefix)
	}
	return nil
}

// withIDPrefix returns nil for more than sortMax jobs, since it reads each one whole.
func (v *snapshot) withIDPrefix(prefix string) entries {
	var ids []string
	for id := range v.IDsWithPrefix(prefix) {
		if len(ids) == sortMax {
			return nil
		}
		ids = append(ids, id)
	}
	return v.withIDs(ids)
}

// shortcut is lookUp, or else the items with the due times of a selection. These may be far fewer than those of its plan.
func (v *snapshot) shortcut(s selection, plan projection.Range, most int) entries {
	found := v.lookUp(s)
	if found == nil && s.due != (period{}) && !s.runs && most > sortMax {
		return v.Scan(byDue(s, plan))
	}
	return found
}

// withIDs finds jobs by the ids of their items or runs.
func (v *snapshot) withIDs(ids []string) entries {
	return func(yield func(*projection.Entry) bool) {
		for _, id := range ids {
			for _, prefix := range []string{eventlog.PrefixItem, eventlog.PrefixRun} {
				if job := v.Job(prefix + eventlog.Suffix(id)); job != nil && !yield(job.Entry()) {
					return
				}
			}
		}
	}
}

// withKey finds the jobs whose keys may fit a pattern. For lead/1 it skips lead/10 and all keys that follow it.
func (v *snapshot) withKey(pattern string) entries {
	if prefix, many := strings.CutSuffix(pattern, "*"); many {
		return v.WithKey(prefix)
	}
	return func(yield func(*projection.Entry) bool) {
		for e := range v.WithKey(pattern) {
			if e.Key != pattern {
				break
			}
			if !yield(e) {
				return
			}
		}
		v.WithKey(pattern + projection.KeyNumberMark)(yield)
	}
}

// all returns a selection in no promised order.
func (v *snapshot) all(s selection) entries {
	r, most := v.plan(s)
	if most == 0 {
		return slices.Values([]*projection.Entry{})
	}
	if few := v.shortcut(s, r, most); few != nil {
		return v.matching(s, few)
	}
	r.Ascending = true // the store reads faster forward
	return v.matching(s, v.scanPlan(s, r))
}

// count counts a selection. It reads no entry if the kept counts tell.
func (v *snapshot) count(s selection) (n int) {
	if s.unstarted != nil {
		runs, items := s.parts()
		return v.count(runs) + v.count(items)
	}
	if s.isCounted() && (!v.clearing || !s.hasEnded()) {
		_, n = v.plan(s)
		return n
	}
	for range v.all(s) {
		n++
	}
	return n
}

// collect copies the selected ones of some entries. ok is false if these are nil, or more than sortMax.
func (v *snapshot) collect(s selection, from entries) (found []*projection.Entry, ok bool) {
	if from == nil {
		return nil, false
	}
	read := 0
	for e := range from {
		if read++; read > sortMax {
			return nil, false
		}
		if s.has(e) {
			found = append(found, new(*e))
		}
	}
	return found, true
}

// newestFirst returns a selection by creation or start. It begins after a place, unless that is zero.
func (v *snapshot) newestFirst(s selection, after projection.Cursor) ordered {
	return v.inOrder(s, after, false)
}

func (v *snapshot) oldestFirst(s selection) ordered { return v.inOrder(s, projection.Cursor{}, true) }

// inOrder is newestFirst, or its reverse.
func (v *snapshot) inOrder(s selection, after projection.Cursor, ascending bool) ordered {
	if s.unstarted != nil {
		runs, items := s.parts()
		return merged(v.inOrder(runs, after, ascending), v.inOrder(items, after, ascending), ascending)
	}

	r, most := v.plan(s)
	r.Ascending = ascending
	switch {
	case after.ID == "":
	case ascending && after.Time >= r.From.Time:
		r.From = after
	case !ascending && (r.To.Time == 0 || after.Time < r.To.Time):
		r.To = after
	}

	isAhead := func(at projection.Cursor) bool {
		return after.ID == "" || at != after && at.Compare(after) > 0 == ascending
	}
	place := func(e *projection.Entry) projection.Cursor { return r.Order.Place(&e.Job) }
	return func(yield func(projection.Cursor, *projection.Entry) bool) {
		if most == 0 {
			return
		}
		source := v.scanPlan(s, r)
		if few, ok := v.collect(s, v.shortcut(s, r, most)); ok {
			if sortBy(few, place); !ascending {
				slices.Reverse(few)
			}
			source = slices.Values(few)
		}
		for e := range v.matching(s, source) {
			if at := place(e); isAhead(at) && !yield(at, e) {
				return
			}
		}
	}
}

// first returns the first of some entries, or nil.
func first(of ordered) *projection.Entry {
	for _, e := range of {
		return new(*e)
	}
	return nil
}

func sortBy(list []*projection.Entry, place func(*projection.Entry) projection.Cursor) {
	slices.SortFunc(list, func(a, b *projection.Entry) int { return place(a).Compare(place(b)) })
}
