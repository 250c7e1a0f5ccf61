package command

import (
	"cmp"
	"encoding/json/jsontext"
	"hash/fnv"
	"strconv"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// missedAfter is after how many milliseconds an undecided occurrence counts as missed. It is longer
// than any delay of a running node.
const missedAfter = eventlog.Time(10_000)

// FireTrigger decides what is due for a trigger: its occurrences, the end of its pause, or else the next step of its
// backfill. It creates one run at most. Its events make the trigger due again if more is left.
//
// It pauses a trigger whose function, automation or user was deleted. inUse refuses that while an
// active trigger refers to them, but logs of earlier releases may have such triggers.
type FireTrigger struct {
	By
	ID  string
	Run string // an id in the trigger's partition
}

// RunTrigger starts a run of a trigger by hand, outside of its schedule.
type RunTrigger struct {
	By
	ID  string
	Run string // an id in the trigger's partition
	// Overlap replaces the trigger's overlap for this run; "" keeps it.
	Overlap eventlog.Overlap
	// Data replaces the trigger's data for this run; nil keeps them.
	Data jsontext.Value
}

// NewRunTrigger makes the command of a request; run is an id in the trigger's partition.
func NewRunTrigger(by By, in api.TriggerRun, run string) (RunTrigger, error) {
	data, err := parseData(in.Data)
	c := RunTrigger{By: by, ID: in.ID, Run: run, Data: data}
	if err != nil || in.Overlap == nil {
		return c, err
	}
	c.Overlap = eventlog.Overlap(*in.Overlap)
	return c, checkOneOf("overlap", c.Overlap, eventlog.OverlapSkip, eventlog.OverlapAllow)
}

// Target implements Command.
func (c FireTrigger) Target() (eventlog.Entity, string) { return eventlog.EntityTrigger, c.ID }

// Target implements Command.
func (c RunTrigger) Target() (eventlog.Entity, string) { return eventlog.EntityTrigger, c.ID }

func (c FireTrigger) decide(state *projection.State) ([]eventlog.Event, error) {
	t := state.Trigger(c.ID)
	if t == nil {
		return nil, nil
	}
	s := newSeries(c.By, t)
	reason := obstacle(t, state, c.Zones)
	switch {
	case !bool(t.Active):
		s.endPause(reason)
	case reason != "":
		s.skipDue(eventlog.SkipPaused)
		s.pause(state, reason, 0)
	case state.Waits(t):
		s.skipExpired()
	case t.CatchUp == eventlog.CatchUpAll:
		s.oldest(c.Run)
	default:
		s.occurrences(state, c.Run)
	}
	if t.RescheduleAfter != 0 || state.BackfillGoesOn(t) {
		s.followCalendar()
	}
	if len(s.events) == 0 && state.BackfillGoesOn(t) {
		s.backfill(state, c.Run)
	}
	return s.events, nil
}

// obstacle says why a trigger cannot run; "" if it can.
func obstacle(t *projection.Trigger, state *projection.State, zones Zones) string {
	if missing := missingReference(t.Target(), t.Runner(), state); missing != nil {
		return missing.Message + ": update the schedule to refer to another, then resume it"
	}
	if _, err := zones.Find("", t.TimeZone); err != nil {
		return "the zone database of this node has no " + t.TimeZone + ": update its package tzdata, or give the schedule another time_zone, then resume it"
	}
	return ""
}

func (c RunTrigger) asks(state *projection.State) access.Request {
	r := c.wantsTrigger(state, "run", c.ID)
	if t := state.Trigger(c.ID); t != nil {
		r.Edit = editOfData(c.Data, t.Data)
	}
	return r
}

func (c RunTrigger) decide(state *projection.State) ([]eventlog.Event, error) {
	t, err := findTrigger(state, c.ID, nil)
	if err != nil {
		return nil, err
	}
	if err := resolvable(t, state); err != nil {
		return nil, err
	}
	s, fired := newSeries(c.By, t), fire(t, c.Run, c.Now)
	fired.Manual, fired.NextRun, fired.Overlap = true, s.t.NextRun, cmp.Or(c.Overlap, t.Overlap)
	fired.Trace = c.Trace
	if c.Data != nil {
		fired.Data = c.Data
	}
	switch open := state.OpenRuns(t.ID); {
	case fired.Overlap != eventlog.OverlapAllow && len(open) > 0:
		return nil, api.Errorf(api.Conflict, "", "%s of this schedule has not ended: wait for it, cancel it, or set overlap to \"allow\" to run beside it", open[0])
	case fired.Overlap != eventlog.OverlapAllow && c.BlocksDueTime(state):
		return nil, api.Errorf(api.Conflict, "", "the due time %v of this schedule waits for the end of a drain: wait for its run, or set overlap to \"allow\" to run beside it", t.NextRun)
	case len(open) >= api.TriggerOpenRunsMax:
		return nil, api.Errorf(api.Conflict, "", "%d runs of the schedule have not ended: wait for them, or cancel some", api.TriggerOpenRunsMax)
	}
	s.add(fired)
	return s.events, nil
}

// BlocksDueTime says that a due time waits for the end of a drain, and would then be skipped for its overlap with this run.
func (c RunTrigger) BlocksDueTime(state *projection.State) bool {
	t := state.Trigger(c.ID)
	if t == nil || len(state.Cluster().Drains) == 0 || state.Cluster().Held() {
		return false
	}

	skips := t.Overlap == eventlog.OverlapSkip && t.CatchUp != eventlog.CatchUpAll
	return skips && t.NextRun != 0 && t.NextRun <= c.Now
}

// fire makes the event that starts a run, with the present fields of the trigger.
func fire(t *projection.Trigger, run string, at eventlog.Time) *eventlog.TriggerFired {
	fired := &eventlog.TriggerFired{
		Run: run, ScheduledFor: at, Overlap: t.Overlap, Name: t.Name, TimeZone: t.TimeZone, Data: t.Data, RunningUser: t.Runner(), Retry: t.Retry,
		Priority: t.Priority, StartWithin: t.StartWithin, Pool: t.Pool, Timeout: t.Timeout,
	}
	fired.Function.ID, fired.Automation.ID = t.Function.ID, t.Automation.ID
	return fired
}

// series gathers the events that one command causes for a trigger and its runs.
type series struct {
	by       By
	t        *projection.Trigger
	revision uint64
	events   []eventlog.Event
}

// newSeries begins with the new next run, if the trigger's calendar has changed. Read NextRun from its t.
func newSeries(by By, t *projection.Trigger) series {
	s := series{by: by, t: t, revision: t.Revision}
	if t.RescheduleAfter != 0 {
		s.t = new(t.Copy())
		s.t.NextRun = planOf(t, by.Zones).next(t.RescheduleAfter)
		s.add(&eventlog.TriggerRescheduled{NextRun: s.t.NextRun})
	}
	return s
}

func (s *series) add(p eventlog.Payload) {
	s.revision++
	s.events = append(s.events, s.by.event(eventlog.EntityTrigger, s.t.ID, s.revision, p))
}

// occurrences decides what is due. At most one occurrence becomes a run, and the rest are skipped.
func (s *series) occurrences(state *projection.State, run string) {
	t, now := s.t, s.by.Now
	p := planOf(t, s.by.Zones)
	first, last, count := p.due(t, now)
	if count == 0 {
		return
	}
	late := now - last
	waited := first <= t.Freed && now-t.Freed <= missedAfter // else an outage has followed the end of the run
	next := p.next(max(now, p.settled(last)))
	skip := func(from, to eventlog.Time, n int, why eventlog.Skip) {
		s.add(&eventlog.TriggerSkipped{Span: eventlog.Span{From: from, To: to, Count: n}, Reason: why, NextRun: next})
	}
	open := state.CountOpenRuns(t.ID)
	switch {
	case late > eventlog.Time(time.Duration(t.CatchUpWindow).Milliseconds()):
		skip(first, last, count, eventlog.SkipExpired)
		return
	case t.CatchUp == eventlog.CatchUpNone && now-max(last, t.Freed) > missedAfter:
		skip(first, last, count, eventlog.SkipMissed)
		return
	case t.Overlap == eventlog.OverlapSkip && open > 0:
		skip(first, last, count, eventlog.SkipOverlap)
		return
	case open >= api.TriggerOpenRunsMax:
		skip(first, last, count, eventlog.SkipBacklog)
		return
	}
	fired, why := p.fire(t, run, last), eventlog.SkipMissed
	if isServed(t, fired) {
		skip(first, last, count, eventlog.SkipRepeated)
		return
	}
	if waited {
		why = eventlog.SkipOverlap
	} else if t.CatchUp == eventlog.CatchUpLatest && (count > 1 || late > missedAfter) {
		fired.Missed = &eventlog.Span{From: first, To: last, Count: count}
	}
	if count > 1 {
		_, to, _ := p.between(p.settled(first), last-1)
		s.add(&eventlog.TriggerSkipped{Span: eventlog.Span{From: first, To: max(first, to), Count: count - 1}, Reason: why, NextRun: last})
	}
	fired.NextRun = next
	s.add(fired)
}

// isServed says that an occurrence has had its run before the times, the calendar or on_closed changed.
func isServed(t *projection.Trigger, fired *eventlog.TriggerFired) bool {
	return cmp.Or(fired.MovedFrom, fired.ScheduledFor) <= t.Served || fired.ScheduledFor <= t.ServedUntil
}

// oldest decides for catch_up "all". It skips the occurrences before the window, or else fires the first one. It never looks
// at the others, so a backlog costs nothing.
func (s *series) oldest(run string) {
	t := s.t
	skipped := s.skipExpired()
	if skipped || t.NextRun == 0 || t.NextRun > s.by.Now {
		return
	}

	p := planOf(t, s.by.Zones)
	fired := p.fire(t, run, t.NextRun)
	fired.NextRun = p.next(p.settled(t.NextRun))
	if isServed(t, fired) {
		s.add(&eventlog.TriggerSkipped{Span: eventlog.Span{From: t.NextRun, To: t.NextRun, Count: 1}, Reason: eventlog.SkipRepeated, NextRun: fired.NextRun})
		return
	}
	s.add(fired)
}

// skipExpired skips the occurrences that are older than catch_up_window. It reports whether there were any.
func (s *series) skipExpired() bool {
	p := planOf(s.t, s.by.Zones)
	window := eventlog.Time(time.Duration(s.t.CatchUpWindow).Milliseconds())

	first, last, count := p.due(s.t, s.by.Now-window-1)
	if count > 0 {
		s.add(&eventlog.TriggerSkipped{Span: eventlog.Span{From: first, To: last, Count: count}, Reason: eventlog.SkipExpired, NextRun: p.next(p.settled(last))})
	}
	return count > 0
}

// CountDue counts the occurrences of a trigger that are due and have neither fired nor been skipped.
func CountDue(t *projection.Trigger, zones Zones, now eventlog.Time) int {
	_, _, count := planOf(t, zones).due(t, now)
	return count
}

// fire makes the event that starts the run of an occurrence.
func (p plan) fire(t *projection.Trigger, run string, at eventlog.Time) *eventlog.TriggerFired {
	fired := fire(t, run, at)
	if t.Jitter > 0 {
		fired.Due = at + jitter(t, at)
	}
	if p.days != nil {
		fired.MovedFrom = p.days.movedFrom(at.Std())
	}
	return fired
}

// jitter is a delay that spreads the runs of triggers with the same time. It is always the same for
// an occurrence, so that a repeated decision has the same result.
func jitter(t *projection.Trigger, at eventlog.Time) eventlog.Time {
	h := fnv.New64a()
	_, _ = h.Write([]byte(t.ID + strconv.FormatInt(int64(at), 10))) // a hash accepts everything
	return eventlog.Time(h.Sum64() % uint64(time.Duration(t.Jitter).Milliseconds()+1))
}

// skipDue skips the due occurrences of a trigger that is paused, deleted or gets another schedule.
func (s *series) skipDue(why eventlog.Skip) {
	if first, last, count := planOf(s.t, s.by.Zones).due(s.t, s.by.Now); count > 0 {
		s.add(&eventlog.TriggerSkipped{Span: eventlog.Span{From: first, To: last, Count: count}, Reason: why})
	}
}

// pause ends the schedule, and cancels queued runs that have not begun, so that no
// occurrence starts afterwards.
func (s *series) pause(state *projection.State, reason string, until eventlog.Time) {
	s.add(&eventlog.TriggerPaused{Until: until, Reason: reason})
	s.cancel(state, reasonTriggerPaused, func(job *projection.Job) bool { return job.FirstClaimed == 0 && !job.Live.Manual })
}

// cancel cancels those queued runs of the trigger for which chosen returns true.
func (s *series) cancel(state *projection.State, reason string, chosen func(*projection.Job) bool) {
	for _, id := range state.OpenRuns(s.t.ID) {
		job := state.Job(id)
		if job == nil || job.Status != projection.Queued || !chosen(job) {
			continue
		}
		s.events = append(s.events, s.by.jobEvent(job, &eventlog.Canceled{RunAttempt: attemptOf(job), Reason: reason}))
	}
}
