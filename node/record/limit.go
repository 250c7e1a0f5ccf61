package record

import (
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// limit has all pauses that had not ended at the limit's last event. DropEndedPauses removes those that have ended since.
func limit(l *projection.Limit, names *projection.State) *api.Limit {
	r := &api.Limit{Meta: l.Meta, LimitSpec: l.LimitSpec}
	r.Functions = slices.Clone(r.Functions)
	for n, f := range r.Functions {
		r.Functions[n] = present(names, f)
	}
	if l.Paused != (projection.Pause{}) {
		r.Paused = new(paused(nil, l.Paused))
	}
	for _, group := range slices.Sorted(maps.Keys(l.PausedGroups)) {
		r.PausedGroups = append(r.PausedGroups, paused(&group, l.PausedGroups[group]))
	}
	DropEndedPauses(r, l.ModifiedDate)
	return r
}

func paused(group *string, p projection.Pause) api.LimitPaused {
	return api.LimitPaused{Group: group, Since: p.Since, Until: Until(p.Until), Reason: p.Reason}
}

// Until is a time as records show it: absent for projection.Never.
func Until(at eventlog.Time) eventlog.Time {
	if at == projection.Never {
		return 0
	}
	return at
}

// DropEndedPauses removes the pauses of a limit whose time is over. They end without an event.
func DropEndedPauses(r *api.Limit, now eventlog.Time) {
	ended := func(p api.LimitPaused) bool { return p.Until != 0 && p.Until <= now }
	if r.Paused != nil && ended(*r.Paused) {
		r.Paused = nil
	}
	if r.PausedGroups = slices.DeleteFunc(r.PausedGroups, ended); len(r.PausedGroups) == 0 {
		r.PausedGroups = nil
	}
}
