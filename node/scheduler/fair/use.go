package fair

import (
	"cmp"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Count returns the numbers of a limit's runs and groups. Unlike Use, it takes the same time for any number of groups.
func (q *Queue) Count(limit string) (use api.LimitUse) {
	if f := q.limits[limit]; f != nil {
		use.Running, use.Waiting, use.Unsorted = int(f.whole.running), int(f.whole.waiting)+len(f.unsorted), len(f.unsorted)
		if f.hasGroups() {
			use.Groups = len(f.groups)
		}
	}
	return use
}

// Use is Count with the longest groups, and an estimate of the end of the backlog. It changes nothing.
func (q *Queue) Use(limit string, now eventlog.Time) api.LimitUse {
	use, f, whole := q.Count(limit), q.limits[limit], q.state.Gate(limit, nil, now)
	if use.SnoozedUntil = whole.Snoozed; f == nil {
		return use
	}
	done := f.lastStart(whole.Bound, max(now, f.whole.opens), use.Waiting)
	if f.hasGroups() {
		for _, g := range f.groups {
			done = max(done, f.lastStart(f.limit.Each, max(now, f.whole.opens, g.opens), int(g.waiting)))
			use.Longest = withGroup(use.Longest, api.GroupUse{Group: g.group, Running: int(g.running), Waiting: int(g.waiting)})
		}
	}
	if done > now && done < projection.Never {
		use.DoneAt = done
	}
	return use
}

// lastStart estimates when a bound lets the last of some runs start, if the first one may start at from. It is 0 without runs.
func (f *flow) lastStart(b projection.Bound, from eventlog.Time, runs int) eventlog.Time {
	if runs == 0 {
		return 0
	}
	ms := float64(runs-1) * float64(b.Step) / 1000
	if b.Concurrency > 0 && runs > b.Concurrency && f.took.last == 0 {
		return projection.Never // unknown
	}
	if b.Concurrency > 0 {
		ms = max(ms, float64(runs)/float64(b.Concurrency)*float64(f.took.duration)/float64(time.Millisecond))
	}
	return from + eventlog.Time(min(ms, float64(projection.Never)))
}

// withGroup adds a group to a sorted list, if it is among the longest.
func withGroup(longest []api.GroupUse, g api.GroupUse) []api.GroupUse {
	order := func(a, b api.GroupUse) int {
		return cmp.Or(b.Waiting-a.Waiting, b.Running-a.Running, cmp.Compare(a.Group, b.Group))
	}
	if len(longest) == api.LimitGroupsShown && order(longest[len(longest)-1], g) < 0 {
		return longest
	}
	at, _ := slices.BinarySearchFunc(longest, g, order)
	longest = slices.Insert(longest, at, g)
	return longest[:min(len(longest), api.LimitGroupsShown)]
}
