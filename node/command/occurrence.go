package command

import (
	"cmp"
	"hash/fnv"
	"strconv"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// missedAfter is after how many milliseconds an undecided occurrence counts as missed. It is longer
// than any delay of a running node.
const missedAfter = eventlog.Time(10_000)

// FireTrigger decides the due occurrences of a trigger. One at most becomes a run, the others are
// skipped.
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
	s := series{by: c.By, t: t, revision: t.Revision}
	reason := ""
	if missing := missingReference(t.Target(), t.Runner(), state); missing != nil {
		reason = missing.Message + ": update the trigger to refer to another, then resume it"
	} else if _, err := c.Zones.Find("", t.TimeZone); err != nil {
		reason = "the zone database of this node has no " + t.TimeZone + ": renew its package tzdata, or give the trigger another time_zone, then resume it"
	}
	if reason != "" && bool(t.Active) {
		s.skipDue(eventlog.SkipPaused)
		s.pause(state, reason)
		return s.events, nil
	}
	s.occurrences(state, c.Run)
	return s.events, nil
}

func (c RunTrigger) asks(state *projection.State) access.Request {
	return c.wantsTrigger(state, "run", c.ID)
}

func (c RunTrigger) decide(state *projection.State) ([]eventlog.Event, error) {
	t, err := findTrigger(state, c.ID, nil)
	if err != nil {
		return nil, err
	}
	if err := resolvable(t, state); err != nil {
		return nil, err
	}
	fired := fire(t, c.Run, c.Now)
	fired.Manual, fired.NextRun, fired.Overlap = true, t.NextRun, cmp.Or(c.Overlap, t.Overlap)
	if c.Data != nil {
		fired.Data = c.Data
	}
	switch open := state.OpenRuns(t.ID); {
	case fired.Overlap == eventlog.OverlapSkip && len(open) > 0:
		return nil, api.Errorf(api.Conflict, "", "%s of this trigger has not ended: wait for it, cancel it, or set overlap to \"allow\" to run beside it", open[0])
	case len(open) >= api.TriggerOpenRunsMax:
		return nil, api.Errorf(api.Conflict, "", "%d runs of the trigger have not ended: wait for them, or cancel some", api.TriggerOpenRunsMax)
	}
	return []eventlog.Event{c.event(eventlog.EntityTrigger, t.ID, t.Revision+1, fired)}, nil
}

// fire makes the event that starts a run, with the present fields of the trigger.
func fire(t *projection.Trigger, run string, at eventlog.Time) *eventlog.TriggerFired {
	fired := &eventlog.TriggerFired{
		Run: run, ScheduledFor: at, Overlap: t.Overlap, Name: t.Name, TimeZone: t.TimeZone, Data: t.Data, RunningUser: t.Runner(), Retry: t.Retry,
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
	next := p.next(max(now, p.settled(last)))
	skip := func(from, to eventlog.Time, n int, why eventlog.Skip) {
		s.add(&eventlog.TriggerSkipped{Span: eventlog.Span{From: from, To: to, Count: n}, Reason: why, NextRun: next})
	}
	open := len(state.OpenRuns(t.ID))
	switch {
	case late > eventlog.Time(time.Duration(t.CatchUpWindow).Milliseconds()):
		skip(first, last, count, eventlog.SkipExpired)
		return
	case t.CatchUp == eventlog.CatchUpNone && late > missedAfter:
		skip(first, last, count, eventlog.SkipMissed)
		return
	case t.Overlap == eventlog.OverlapSkip && open > 0:
		skip(first, last, count, eventlog.SkipOverlap)
		return
	case open >= api.TriggerOpenRunsMax:
		skip(first, last, count, eventlog.SkipBacklog)
		return
	}
	fired := fire(t, run, last)
	if t.CatchUp == eventlog.CatchUpLatest && (count > 1 || late > missedAfter) {
		fired.Missed = &eventlog.Span{From: first, To: last, Count: count}
	}
	if count > 1 {
		_, to, _ := p.between(p.settled(first), last-1)
		s.add(&eventlog.TriggerSkipped{Span: eventlog.Span{From: first, To: max(first, to), Count: count - 1}, Reason: eventlog.SkipMissed, NextRun: last})
	}
	if t.Jitter > 0 {
		fired.Due = last + jitter(t, last)
	}
	fired.NextRun = next
	s.add(fired)
}

// jitter is a delay that spreads the runs of triggers with the same time. It is always the same for
// an occurrence, so that a repeated decision has the same result.
func jitter(t *projection.Trigger, at eventlog.Time) eventlog.Time {
	h := fnv.New64a()
	_, _ = h.Write([]byte(t.ID + strconv.FormatInt(int64(at), 10))) // a hash accepts everything
	return eventlog.Time(h.Sum64() % uint64(time.Duration(t.Jitter).Milliseconds()+1))
}

// skipDue skips the due occurrences of a trigger that is paused or deleted.
func (s *series) skipDue(why eventlog.Skip) {
	if first, last, count := planOf(s.t, s.by.Zones).due(s.t, s.by.Now); count > 0 {
		s.add(&eventlog.TriggerSkipped{Span: eventlog.Span{From: first, To: last, Count: count}, Reason: why})
	}
}

// pause ends the schedule, and cancels queued runs that were never claimed, so that no
// occurrence starts afterwards.
func (s *series) pause(state *projection.State, reason string) {
	s.add(&eventlog.TriggerPaused{Reason: reason})
	s.cancel(state, "the trigger was paused", func(job *projection.Job) bool { return job.Live.Run == nil && !job.Live.Manual })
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
