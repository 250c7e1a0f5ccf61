package fair

import (
	"cmp"
	"maps"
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
	from := max(now, f.whole.opens)
	done, lengths := from+f.lasts(whole.Bound, use.Waiting), map[int]int{}
	if f.hasGroups() {
		for _, g := range f.groups {
			if lengths[int(g.waiting)]++; g.waiting > 0 {
				done = max(done, max(from, g.opens)+max(f.lasts(f.limit.All, int(g.waiting)), f.lasts(f.limit.Each, int(g.waiting))))
			}
			use.Longest = withGroup(use.Longest, api.GroupUse{Group: &g.group, Running: int(g.running), Waiting: int(g.waiting)})
		}
		done = max(done, from+f.lastsInTurns(lengths))
	}
	if use.Waiting > 0 && done > now && done < projection.Never {
		use.DoneAt = done
	}
	return use
}

// lasts estimates the time from the first to the last start of some runs under a bound. It is Never if that is unknown.
func (f *flow) lasts(b projection.Bound, runs int) eventlog.Time {
	ms := float64(max(runs-1, 0)) * float64(b.Step) / 1000
	if b.Concurrency > 0 && runs > b.Concurrency && f.took.last == 0 {
		return projection.Never
	}
	if b.Concurrency > 0 {
		ms = max(ms, float64(runs)/float64(b.Concurrency)*float64(f.took.duration)/float64(time.Millisecond))
	}
	return eventlog.Time(min(ms, float64(projection.Never)))
}

// lastsInTurns is lasts for groups that take turns: first the bounds of the whole limit hold a long group back, and then its
// own. lengths counts the groups by their waiting runs.
func (f *flow) lastsInTurns(lengths map[int]int) (total eventlog.Time) {
	groups, rounds := len(f.groups), 0
	for _, length := range slices.Sorted(maps.Keys(lengths)) {
		more := length - rounds
		total = min(total+max(f.lasts(f.limit.All, more*groups), f.lasts(f.limit.Each, more)), projection.Never)
		groups, rounds = groups-lengths[length], length
	}
	return total
}

// withGroup adds a group to a sorted list, if it is among the longest.
func withGroup(longest []api.GroupUse, g api.GroupUse) []api.GroupUse {
	order := func(a, b api.GroupUse) int {
		return cmp.Or(b.Waiting-a.Waiting, b.Running-a.Running, cmp.Compare(*a.Group, *b.Group))
	}
	if len(longest) == api.LimitGroupsShown && order(longest[len(longest)-1], g) < 0 {
		return longest
	}
	at, _ := slices.BinarySearchFunc(longest, g, order)
	longest = slices.Insert(longest, at, g)
	return longest[:min(len(longest), api.LimitGroupsShown)]
}
