package fair

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// Applied follows an event that the state has folded. The state itself removes the runs that an event has changed: see
// projection.Holder.
func (q *Queue) Applied(e *eventlog.Event) {
	if len(q.flows) == 0 && len(q.parkedRuns) == 0 {
		return // a standby
	}
	now := max(q.now, e.Time)
	switch e.Entity {
	case eventlog.EntityItem, eventlog.EntityRun:
		q.jobChanged(e, now)
	case eventlog.EntityLimit:
		q.limitChanged(e, now)
	case eventlog.EntityUser:
		q.userChanged(e, now)
	case eventlog.EntityFunction, eventlog.EntityAutomation:
		q.readGate(e.Subject, nil, now)
		if change, updated := e.Data.(*eventlog.Updated); !updated || slices.ContainsFunc([]string{"pool", "slots", "runs_per_worker", "task"}, change.Has) {
			q.catchUp(now)
			q.rebuild(q.flows[q.ownerOf(e.Subject)])
			q.rebuild(q.flows[callsOf(e.Subject)])
		}
		q.Unpark() // which executors may run a task also depends on other functions
	case eventlog.EntityCluster: // a drain may have ended
		q.Unpark()
	default:
	}
}

func (q *Queue) jobChanged(e *eventlog.Event, now eventlog.Time) {
	var ended eventlog.Ended
	switch d := e.Data.(type) {
	case *eventlog.Claimed:
		if d.NextStart != 0 {
			q.readGate(d.Limit, nil, now)
		}
		if d.GroupNextStart != 0 {
			q.readGate(d.Limit, &d.Group, now)
		}
		return
	case *eventlog.Interrupted: // it may refund a start
		q.readGate(d.Limit, nil, now)
		q.readGate(d.Limit, &d.Group, now)
	case *eventlog.Snoozed:
		q.readGate(d.Holds, d.Group, now)
	case *eventlog.Completed:
		ended = d.Ended
	case *eventlog.Failed:
		ended = d.Ended
	case *eventlog.RetryScheduled:
		ended = d.Ended
	case *eventlog.Suspended:
		ended = d.Ended
	}
	if leaf := q.running[e.Subject]; leaf != nil && ended.Started != 0 {
		took := time.Duration(ended.Finished-ended.Started) * time.Millisecond
		leaf.line.took.add(took, now)
		leaf.line.classify()
		leaf.gate.flow.took.add(took, now)
	}
	q.settle(e.Subject)
}

func (q *Queue) readGate(owner string, group *string, now eventlog.Time) {
	switch f := q.flows[owner]; {
	case f == nil:
	case group == nil:
		f.whole.read(now)
	case f.groups[*group] != nil:
		f.groups[*group].read(now)
	}
}

func (q *Queue) limitChanged(e *eventlog.Event, now eventlog.Time) {
	l := q.state.Limit(e.Subject)
	q.absorbFunctions(l, now)

	f := q.flows[e.Subject]
	if f != nil && f.fits(l) {
		each := f.limit.Each
		f.limit = l
		if f.whole.read(now); l.Each != each {
			for _, g := range f.groups {
				g.read(now)
			}
		}
		switch d := e.Data.(type) {
		case *eventlog.LimitPaused:
			q.readGate(f.id, d.Group, now)
		case *eventlog.LimitResumed:
			q.readGate(f.id, d.Group, now)
		}
		return
	}
	q.catchUp(now)
	q.rebuild(f)
}

// absorbFunctions dissolves the flows that the functions of a limit had without it. The limit's own flow may fit already: an
// earlier event of a deploy can have made it.
func (q *Queue) absorbFunctions(l *projection.Limit, now eventlog.Time) {
	if l == nil {
		return
	}

	for _, function := range l.Functions {
		if own := q.flows[function.ID]; own != nil {
			q.catchUp(now)
			q.rebuild(own)
		}
	}
}

// userChanged reads the groups anew that follow from a changed field of a user.
func (q *Queue) userChanged(e *eventlog.Event, now eventlog.Time) {
	change, updated := e.Data.(*eventlog.UserUpdated)
	if !updated {
		return
	}
	q.catchUp(now)
	for _, f := range slices.Collect(maps.Values(q.limits)) {
		path, ofUser := strings.CutPrefix(f.limit.GroupBy, "user.")
		if field, _, _ := strings.Cut(path, "."); ofUser && (change.Fields[field] != nil || field == "name" && change.Name != nil) {
			q.rebuild(f)
		}
	}
}

// catchUp takes the time of an event for the gates that a rebuild makes. The last Advance may be long ago.
func (q *Queue) catchUp(now eventlog.Time) {
	if now > q.now {
		q.Advance(now, q.stalled)
	}
}

// flowsNow lists the flows, for a caller that replaces them.
func (q *Queue) flowsNow() []*flow { return slices.Collect(maps.Values(q.flows)) }

// rebuild dissolves a flow, which may be nil, and counts its open attempts anew. Its runs come again through Add.
func (q *Queue) rebuild(f *flow) {
	if f == nil {
		return
	}
	f.dissolve()
	if f.whole.running == 0 {
		return
	}
	for id, leaf := range q.running {
		if leaf.gate.flow == f {
			q.adopt(q.state.Job(id))
		}
	}
}
