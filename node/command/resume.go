package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// ClockAheadMax is by how many milliseconds a time in the log may be ahead of the clock. If it is
// further ahead, the clock is wrong, or was wrong when the time was stored. The clocks of members
// differ by less, and so do the corrections of a clock that is kept in time.
const ClockAheadMax = eventlog.Time(10_000)

// ResumeTrigger starts the schedule again, with the first occurrence after now. It does so for a
// paused trigger, and for one that is Stalled.
type ResumeTrigger struct {
	By
	ID         string
	IfRevision *uint64
	Reason     string
}

// Target implements Command.
func (c ResumeTrigger) Target() (eventlog.Entity, string) { return eventlog.EntityTrigger, c.ID }

// NewResumeTrigger makes the command of a request.
func NewResumeTrigger(by By, in api.Pause) (ResumeTrigger, error) {
	return ResumeTrigger{By: by, ID: in.ID, IfRevision: in.IfRevision, Reason: in.Reason}, cmp.Or(checkReason(in.Reason), refuseUntil(in.Until), refuseKeepMessages(in))
}

func (c ResumeTrigger) asks(state *projection.State) access.Request {
	return c.wantsTrigger(state, "resume", c.ID)
}

func (c ResumeTrigger) decide(state *projection.State) ([]eventlog.Event, error) {
	t, err := findTrigger(state, c.ID, c.IfRevision)
	if err != nil || bool(t.Active) && !Stalled(t, c.Now, c.Zones) {
		return nil, err
	}
	if err := resolvable(t, state); err != nil {
		return nil, err
	}
	if _, err := c.Zones.Find("time_zone", t.TimeZone); err != nil {
		return nil, err
	}
	s := newSeries(c.By, t)
	s.resume(state, t.TriggerSpec, c.Reason)
	return s.events, nil
}

// Stalled says that an active trigger misses occurrences, as the clock was ahead when it was last
// decided. It goes on by itself when the clock has reached that time again.
func Stalled(t *projection.Trigger, now eventlog.Time, zones Zones) bool {
	if !bool(t.Active) || !decidedAhead(t, now) {
		return false
	}
	next := planFrom(t.TriggerSpec, t.Days(), now, zones).next(now)
	return next != 0 && (t.NextRun == 0 || next < t.NextRun)
}

// RetryStalled says that a run waits too long for its next attempt, as the clock was ahead when the last
// one ended.
func RetryStalled(job *projection.Job, now eventlog.Time) bool {
	return job.Status == projection.Queued && job.FirstClaimed != 0 && !job.WaitsWithoutEnd() && waitsAhead(job, now)
}

// waitsAhead says that the clock was ahead at a job's last event, and that it waits for such a time.
func waitsAhead(job *projection.Job, now eventlog.Time) bool {
	return min(job.Live.Modified, job.Live.Due) > now+ClockAheadMax
}

// decidedAhead says that the clock was ahead when the trigger was last decided.
func decidedAhead(t *projection.Trigger, now eventlog.Time) bool {
	return t.DecidedUpTo > now+ClockAheadMax
}

// planFrom is the plan of a trigger whose occurrences count from now on. An interval that was to
// begin later, as the clock was ahead, begins now.
func planFrom(t eventlog.TriggerSpec, calendar *projection.Calendar, now eventlog.Time, zones Zones) plan {
	if t.StartsAt == 0 {
		t.Anchor = min(t.Anchor, now)
	}
	p, _ := newPlan(&t, calendar, zones) // valid: it was read before
	return p
}

// progress has the fields of a trigger that go back when it is resumed after the clock was ahead.
type progress struct {
	Anchor      eventlog.Time `json:"anchor"`
	DecidedUpTo eventlog.Time `json:"decided_up_to"`
	ServedUntil eventlog.Time `json:"served_until,omitzero"`
}

// resume starts the schedule again. If the clock was ahead, occurrences that were decided then are
// still to come, and count again. The events say so: a pause, which cancels what waits, an update of
// decided_up_to, and the resumption. Earlier releases fold the same state from them.
func (s *series) resume(state *projection.State, spec eventlog.TriggerSpec, reason string) {
	t, now, calendar := s.t, s.by.Now, state.Calendar(spec.Calendar.ID)
	if !decidedAhead(t, now) {
		from := max(now, t.DecidedUpTo)
		s.add(&eventlog.TriggerResumed{Reason: reason, NextRun: planFrom(spec, calendar, from, s.by.Zones).next(from)})
		return
	}
	const ahead = "the clock was ahead"
	if t.Active {
		s.pause(state, ahead, 0)
	}
	// These would wait until the clock has reached the time of their last event, and keep
	// occurrences from running meanwhile.
	s.cancel(state, ahead, func(job *projection.Job) bool {
		return (job.FirstClaimed != 0 || job.Live.Manual) && waitsAhead(job, now)
	})
	p := planFrom(spec, calendar, now, s.by.Zones)
	back, _ := eventlog.Changes(&progress{spec.Anchor, t.DecidedUpTo, spec.ServedUntil}, &progress{p.anchor, now, 0}) // times can be written
	s.add(back)
	s.add(&eventlog.TriggerResumed{Reason: reason, NextRun: p.next(now)})
}

// endPause resumes a trigger whose pause is over. Occurrences count from the end of the pause, since this decision always
// comes a little later. With an obstacle, the trigger stays paused for that reason.
func (s *series) endPause(obstacle string) {
	switch t := s.t; {
	case t.PausedUntil == 0 || t.PausedUntil > s.by.Now:
	case obstacle != "":
		s.add(&eventlog.TriggerPaused{Reason: obstacle})
	default:
		next := planOf(t, s.by.Zones).next(max(t.PausedUntil-1, t.DecidedUpTo))
		s.add(&eventlog.TriggerResumed{Reason: "the pause is over", Since: t.PausedUntil, NextRun: next})
		s.t = new(t.Copy())
		s.t.Active, s.t.NextRun = true, next
	}
}
