package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// PauseLimit keeps the runs of a limit, or of one of its groups, from starting.
type PauseLimit struct {
	By
	Request api.LimitPause
	until   eventlog.Time
}

// ResumeLimit ends the pause and the snooze of a limit, or of one of its groups.
type ResumeLimit struct {
	By
	Request api.LimitPause
}

// NewPauseLimit makes the command of a request.
func NewPauseLimit(by By, in api.LimitPause) (c PauseLimit, err error) {
	c = PauseLimit{By: by, Request: in}
	if in.Until != "" {
		c.until, err = ParseTime("until", in.Until)
	}
	return c, cmp.Or(err, checkReason(in.Reason),
		must(in.Group == nil || len(*in.Group) <= projection.GroupBytesMax, api.Invalid, "group", "group has more than %d bytes: give it as limit.get or held shows it", projection.GroupBytesMax))
}

// NewResumeLimit makes the command of a request.
func NewResumeLimit(by By, in api.LimitPause) (ResumeLimit, error) {
	return ResumeLimit{by, in}, cmp.Or(checkReason(in.Reason), refuseUntil(in.Until))
}

// refuseUntil refuses the field until of a request that does not take it.
func refuseUntil(until string) error {
	return must(until == "", api.Invalid, "until", "only the pause of a schedule or a limit takes until: leave it out")
}

// Target implements Command.
func (c PauseLimit) Target() (eventlog.Entity, string) { return eventlog.EntityLimit, c.Request.ID }

// Target implements Command.
func (c ResumeLimit) Target() (eventlog.Entity, string) { return eventlog.EntityLimit, c.Request.ID }

func (c PauseLimit) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityLimit, "pause")
}

func (c ResumeLimit) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityLimit, "resume")
}

func (c PauseLimit) decide(state *projection.State) ([]eventlog.Event, error) {
	in := c.Request
	if _, err := findDefinition(state, eventlog.EntityLimit, in.ID, in.IfRevision); err != nil {
		return nil, err
	}
	l := state.Limit(in.ID)
	was, paused := l.PauseOf(in.Group), l.CountPausedGroups(c.Now)
	switch {
	case c.until != 0 && c.until <= c.Now:
		return nil, api.Errorf(api.InvalidTime, "until", "%v has passed: give a later time, or leave until out", c.until)
	case in.Group != nil && l.GroupBy == "":
		return nil, noGroups(l)
	case in.Group != nil && was.Until <= c.Now && paused >= api.LimitPausesMax:
		return nil, api.Errorf(api.Conflict, "group", "%d groups are paused, the most at one time: resume some, or pause the whole limit", paused)
	case was.Until == cmp.Or(c.until, projection.Never):
		return nil, nil
	}
	return []eventlog.Event{c.event(eventlog.EntityLimit, l.ID, l.Revision+1, &eventlog.LimitPaused{Group: in.Group, Until: c.until, Reason: in.Reason})}, nil
}

func (c ResumeLimit) decide(state *projection.State) ([]eventlog.Event, error) {
	in := c.Request
	l, err := findDefinition(state, eventlog.EntityLimit, in.ID, in.IfRevision)
	if err != nil {
		return nil, err
	}
	if l := state.Limit(in.ID); in.Group != nil && l.GroupBy == "" {
		return nil, noGroups(l)
	}
	if gate := state.Gate(in.ID, in.Group, c.Now); gate.Paused == 0 && gate.Snoozed == 0 {
		return nil, nil
	}
	return []eventlog.Event{c.event(eventlog.EntityLimit, in.ID, l.Header().Revision+1, &eventlog.LimitResumed{Group: in.Group, Reason: in.Reason})}, nil
}

func noGroups(l *projection.Limit) error {
	return api.Errorf(api.Invalid, "group", "the limit %s has no groups: leave group out, or give it a group_by", show(l.Name))
}
