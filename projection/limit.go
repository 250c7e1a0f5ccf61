package projection

import (
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Limit bounds how many runs of some functions are under way, and how often they start.
type Limit struct {
	eventlog.Meta
	eventlog.LimitSpec
	// All and Each are the bounds of the whole limit and of each group.
	All  Bound `json:"all" cbor:"all"`
	Each Bound `json:"each" cbor:"each"`
	// Paused and PausedGroups may have pauses that have ended.
	Paused       Pause            `json:"paused" cbor:"paused"`
	PausedGroups map[string]Pause `json:"paused_groups" cbor:"paused_groups,omitempty"`
	// GroupingRevision is that of the creation, or of the last change of GroupBy.
	GroupingRevision uint64 `json:"grouping_revision" cbor:"grouping_revision,omitempty"`
}

// Pause is the pause of a limit or of a group. The zero Pause has ended.
type Pause struct {
	Since  eventlog.Time `json:"since" cbor:"1,keyasint,omitempty"`
	Until  eventlog.Time `json:"until" cbor:"2,keyasint,omitempty"` // Never if it has no end
	Reason string        `json:"reason" cbor:"3,keyasint,omitempty"`
}

// PauseOf returns the pause of a group, or of the whole limit for nil.
func (l *Limit) PauseOf(group *string) Pause {
	if group == nil {
		return l.Paused
	}
	return l.PausedGroups[*group]
}

// boundOf returns the bound of a group, or of the whole limit for nil. A limit that is nil has none.
func (l *Limit) boundOf(group *string) Bound {
	switch {
	case l == nil:
		return Bound{}
	case group == nil:
		return l.All
	}
	return l.Each
}

// CountPausedGroups counts the pauses of groups that have not ended.
func (l *Limit) CountPausedGroups(now eventlog.Time) (n int) {
	for _, p := range l.PausedGroups {
		if p.Until > now {
			n++
		}
	}
	return n
}

// HasRate says that the limit bounds how often runs start, in all or in each group.
func (l *Limit) HasRate() bool { return l.All.Step > 0 || l.Each.Step > 0 }

func (l *Limit) clone() Record { c := *l; return &c }

func (l *Limit) refersTo(id string) string {
	if slices.ContainsFunc(l.Functions, func(f eventlog.Ref) bool { return f.ID == id }) {
		return "the limit"
	}
	return ""
}

func (l *Limit) apply(e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.LimitCreated:
		l.Name, l.LimitSpec = d.Name, d.Spec
		l.GroupingRevision = e.Revision
	case *eventlog.Updated:
		_ = d.Apply(l) // a field that cannot be read stays as it was: a fold never refuses
		if d.Has("group_by") {
			l.GroupingRevision = e.Revision
		}
	case *eventlog.LimitPaused:
		p := Pause{Since: e.Time, Until: d.Until, Reason: d.Reason}
		if p.Until == 0 {
			p.Until = Never
		}
		l.setPause(d.Group, p, e.Time)
	case *eventlog.LimitResumed:
		l.setPause(d.Group, Pause{}, e.Time)
	}
	l.All, l.Each = boundOf(l.Concurrency, l.Rate, l.Burst), boundOf(l.GroupConcurrency, l.GroupRate, l.GroupBurst)
}

func (l *Limit) setPause(group *string, p Pause, now eventlog.Time) {
	if group == nil {
		l.Paused = p
		return
	}
	paused := map[string]Pause{}
	maps.Copy(paused, l.PausedGroups)
	paused[*group] = p
	maps.DeleteFunc(paused, func(_ string, p Pause) bool { return p.Until <= now })
	l.PausedGroups = paused
}

// dropEndedPauses follows a mark. The name of a group may be personal data, and must not outlast its pause in restatements.
func (s *State) dropEndedPauses(now eventlog.Time) {
	limits := s.definitions[eventlog.EntityLimit].byID
	for id, r := range limits.inMemory() {
		if l := *r.(*Limit); l.CountPausedGroups(now) < len(l.PausedGroups) {
			l.PausedGroups = maps.Clone(l.PausedGroups)
			maps.DeleteFunc(l.PausedGroups, func(_ string, p Pause) bool { return p.Until <= now })
			limits.put(id, &l)
		}
	}
	s.listLimits()
}

// listLimits must follow each change of a limit, as that replaces its value. It sorts nothing, since each of thousands of tasks
// may have a limit.
func (s *State) listLimits() {
	s.limitOf = make(map[string]*Limit, len(s.limitOf))
	for _, r := range s.definitions[eventlog.EntityLimit].byID.inMemory() {
		l := r.(*Limit)
		for _, f := range l.Functions {
			// Between the events of a deploy, two limits may name a function. The older one has it.
			other := s.limitOf[f.ID]
			if other == nil || newestFirst(other, l) < 0 {
				s.limitOf[f.ID] = l
			}
		}
	}
}

// evolveLimit follows an event of a limit, which is folded already.
func (s *State) evolveLimit(e *eventlog.Event) {
	s.listLimits()
	s.endSnoozeBy(e)
	if l := s.Limit(e.Subject); l != nil {
		for _, f := range l.Functions { // a function's snooze passes to its new limit: the server still says "not now"
			if until := s.Gate(f.ID, nil, e.Time).Snoozed; until != 0 {
				s.snooze(&eventlog.Snoozed{Holds: l.ID, Until: until}, e.Time)
			}
			s.endSnooze(f.ID)
		}
	}
}

// Limit finds a limit by its id. It returns nil for an unknown id.
func (s *State) Limit(id string) *Limit {
	l, _ := s.Record(eventlog.EntityLimit, id, true).(*Limit)
	return l
}

// LimitOf returns the limit that names a function, or nil.
func (s *State) LimitOf(function string) *Limit { return s.limitOf[function] }
