package property

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const drawnLimit = eventlog.PrefixLimit + "0000000000000001"

// drawnGroups are the groups that drawn jobs can have, and nil for the whole limit.
func drawnGroups() []*string { return []*string{nil, new(""), new("1"), new("ann"), new("admin")} }

// changeLimit draws a command about the one limit.
func (h draws) changeLimit() makeCommand {
	by := h.by()
	in := api.LimitInput{
		ID: drawnLimit, Functions: []api.RefInput{{IDOrName: one(h, "function", "a", "a", "b")}},
		Concurrency: maybe(h, "concurrency", 2, 1, 5), Rate: maybe(h, "rate", "10/s", "1/1m", ""), GroupBy: new(one(h, "group_by", "data.k", "user.id", "")),
	}
	if *in.GroupBy != "" {
		in.GroupConcurrency, in.GroupRate = maybe(h, "group_concurrency", 1, 2), maybe(h, "group_rate", "1/5s", "")
	}
	if h.seldom("burst is given") {
		in.Burst = new(one(h, "burst", 2, 0, -1))
	}
	if h.w.leader.twin.Limit(drawnLimit) == nil {
		in.Name = new("shops")
		return func() (command.Command, error) {
			return made(command.NewCreate(by, eventlog.EntityLimit, request(in), ""))
		}
	}
	pause := api.LimitPause{ID: drawnLimit, IfRevision: h.revision(), Group: one(h, "group", drawnGroups()...)}
	switch one(h, "verb", "update", "pause", "resume", "delete", "resume") {
	case "pause":
		pause.Until = one(h, "until", h.moment("until"), "")
		return func() (command.Command, error) { return made(command.NewPauseLimit(by, pause)) }
	case "resume":
		return func() (command.Command, error) { return made(command.NewResumeLimit(by, pause)) }
	case "delete":
		return func() (command.Command, error) {
			return command.Delete{Entity: eventlog.EntityLimit, By: by, ID: drawnLimit}, nil
		}
	}
	return func() (command.Command, error) {
		return made(command.NewUpdate(by, eventlog.EntityLimit, command.ReadBody(request(in)), ""))
	}
}

// startWithin draws the start_within of an item or a trigger.
func (h draws) startWithin() *string { return maybe(h, "start_within", "1h", "1s", "1m", "0s") }

// admits returns the group of a job, and whether its limit and snoozes let it start. The scheduler asks that before a claim.
func (w *world) admits(id string) (group string, admitted bool) {
	s := w.leader.twin
	job := s.Job(id)
	if job == nil {
		return "", true
	}
	l := s.LimitOf(job.Target)
	if l == nil {
		return "", s.Gate(job.Target, nil, w.now).Opens() <= w.now
	}
	group = s.GroupOf(l, id)
	inAll, inGroup := 0, 0
	s.OpenClaims(func(other *projection.Job) {
		if s.LimitOf(other.Target) == l {
			inAll++
			if s.GroupOf(l, other.ID) == group {
				inGroup++
			}
		}
	})
	open := func(g projection.Gate, running int) bool {
		return g.Opens() <= w.now && (g.Concurrency == 0 || running < g.Concurrency)
	}
	return group, open(s.Gate(l.ID, nil, w.now), inAll) && (l.GroupBy == "" || open(s.Gate(l.ID, &group, w.now), inGroup))
}

// ofLimit draws an event of the one limit.
func (h eventDraws) ofLimit() eventlog.Event {
	if h.state.Limit(drawnLimit) == nil {
		spec := eventlog.LimitSpec{Functions: []eventlog.Ref{h.target()}, Rate: "1/1m", Burst: 2, GroupBy: "user.id", GroupConcurrency: new(1), GroupRate: "1/1h"}
		return event(eventlog.EntityLimit, drawnLimit, &eventlog.LimitCreated{Name: "l", Spec: spec})
	}
	group := one(h.draws, "group", drawnGroups()...)
	return event(eventlog.EntityLimit, drawnLimit, one[eventlog.Payload](h.draws, "of the limit",
		&eventlog.LimitPaused{Group: group, Until: one(h.draws, "until", h.soon(), 0), Reason: "r"},
		&eventlog.LimitResumed{Group: group},
		&eventlog.Updated{Changes: request(map[string]any{"functions": []eventlog.Ref{h.target()}, "concurrency": 3})},
		&eventlog.Updated{Changes: jsontext.Value(`{"rate":"10/1s","group_concurrency":null}`)},
		&eventlog.Deleted{},
	))
}

// limited draws what the claim of a job stores for its limit.
func (h eventDraws) limited(job *projection.Job) eventlog.Limited {
	if h.state.LimitOf(job.Target) == nil {
		return eventlog.Limited{}
	}
	return eventlog.Limited{Limit: drawnLimit, Group: one(h.draws, "group", "", "ann"), NextStart: int64(h.soon()) * 1000, GroupNextStart: int64(h.soon()) * 1000}
}

// snoozed draws a snooze, which holds the job's limit, a group of it, its function, or the job alone.
func (h eventDraws) snoozed(job *projection.Job, attempt eventlog.RunAttempt, ended eventlog.Ended) *eventlog.Snoozed {
	e := &eventlog.Snoozed{RunAttempt: attempt, Ended: ended, Until: h.soon(), Holds: one(h.draws, "holds", job.Target, "")}
	if h.state.LimitOf(job.Target) != nil {
		e.Holds, e.Group = drawnLimit, one(h.draws, "group", drawnGroups()...)
	}
	return e
}

// startWithin draws the start_within of a job.
func (h eventDraws) startWithin() eventlog.Duration {
	return one[eventlog.Duration](h.draws, "start_within", 0, 0, 1e9, 3600e9)
}
