package command

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// BackfillTrigger starts a backfill, or cancels the one that is under way. FireTrigger creates its runs.
type BackfillTrigger struct {
	By
	Request api.TriggerBackfill
	// Needed is the backfill of a request without missing and repeat, from the trigger's ledger. With nil, all due times run.
	Needed *eventlog.BackfillStarted
	// Missing are the times for Request.Missing, from the trigger's ledger. LastBackfillRun is Backfill.Run as of that ledger.
	Missing         *eventlog.MissingTimes
	LastBackfillRun string
	// OtherRuns is a sentence that names the runs which may have done the work of those times, or "".
	OtherRuns string
}

// NewBackfillTrigger makes the command of a request.
func NewBackfillTrigger(by By, in api.TriggerBackfill) (BackfillTrigger, error) {
	return BackfillTrigger{By: by, Request: in}, cmp.Or(
		must(!in.Missing || !in.Cancel && !in.IfMissed, api.Invalid, "missing", "missing chooses the times of a new backfill: leave cancel and if_missed out"),
		must(in.Missing || !in.IgnoreOtherRuns, api.Invalid, "ignore_other_runs", "ignore_other_runs needs missing: to run all due times again, set repeat"),
		must(!in.Cancel || !in.Restart && !in.Repeat, api.Invalid, "cancel", "cancel starts no run: leave restart and repeat out"),
		must(!in.Cancel || in.From == "" && in.To == "" && !in.DryRun, api.Invalid, "cancel", "cancel ends the whole backfill: leave from, to and dry_run out"),
		must(in.Cancel || in.From != "", api.Invalid, "from", "from is missing: give the first day or time, such as 2026-01-01"))
}

// Target implements Command.
func (c BackfillTrigger) Target() (eventlog.Entity, string) {
	return eventlog.EntityTrigger, c.Request.ID
}

// asks lets all who may pause a trigger cancel its backfill.
func (c BackfillTrigger) asks(state *projection.State) access.Request {
	if c.Request.Cancel {
		return c.wants(eventlog.EntityTrigger, "backfill")
	}
	return c.wantsTrigger(state, "backfill", c.Request.ID)
}

func (c BackfillTrigger) decide(state *projection.State) ([]eventlog.Event, error) {
	t, err := findTrigger(state, c.Request.ID, nil)
	if err != nil {
		return nil, err
	}
	s, b := newSeries(c.By, t), &t.Backfill
	switch {
	case c.Request.Cancel && !b.UnderWay():
		return nil, nil
	case c.Request.Cancel:
		s.endBackfill(reasonBackfillCanceled)
		s.cancel(state, reasonBackfillCanceled, func(job *projection.Job) bool { return job.ID == b.Run && job.FirstClaimed == 0 })
		return s.events, nil
	case b.UnderWay():
		return nil, api.Errorf(api.Conflict, "", "a backfill is under way, with %d of %d runs started: wait for it, or cancel it", b.Started, b.Count)
	case b.Open && slices.Contains(state.OpenRuns(t.ID), b.Run): // its successor may never end
		return nil, api.Errorf(api.Conflict, "", "%s of the last backfill has not ended: wait for it, or cancel it", b.Run)
	case !bool(t.Active):
		return nil, api.Errorf(api.IllegalTransition, "", "the schedule is paused, so a backfill would start no run: resume it first")
	case c.Request.Missing:
		return c.startMissing(s)
	}
	span, err := c.Occurrences(s.t)
	if err != nil {
		return nil, err
	}
	if span.Count == 0 {
		return nil, api.Errorf(api.InvalidTime, "from", "the schedule has no past due time in this period: check from and to, and its starts_at, ends_at and calendar")
	}
	if c.Request.IfMissed && !c.isMissed(t, span) {
		return nil, api.Errorf(api.Conflict, "if_missed", "this time was backfilled, or the missed time has changed: see run.failures for the current remedy")
	}
	if c.Needed != nil {
		return c.startNeeded(s)
	}

	s.add(&eventlog.BackfillStarted{Span: span})
	return s.events, nil
}

// isMissed says that the request names the expired occurrences of a trigger, or the rest of a backfill that has ended early.
func (c BackfillTrigger) isMissed(t *projection.Trigger, span eventlog.Span) bool {
	in := c.Request
	from, to := RestOfBackfill(t, c.Zones)
	if EndedByChange(&t.Backfill) && in.From == from && in.To == to {
		return true
	}

	isExpired := t.Expired.Count > 0 && in.From == t.FirstToBackfill().String() && in.To == t.Expired.To.String()
	return isExpired && span != t.Backfill.Span // after a change of the schedule, Expired may outlast its backfill
}

// Occurrences returns those that the request means. t is nil for an unknown trigger.
func (c BackfillTrigger) Occurrences(t *projection.Trigger) (span eventlog.Span, err error) {
	if t == nil {
		return span, notFound(eventlog.EntityTrigger, c.Request.ID)
	}
	if c.Request.Missing {
		return c.Missing.Span(), nil
	}

	from, err := c.Zones.timeOf(t, "from", c.Request.From, startOfDay)
	to := max(from, c.Now)
	if err == nil && c.Request.To != "" {
		to, err = c.Zones.timeOf(t, "to", c.Request.To, endOfDay)
	}
	if err = cmp.Or(err, must(from <= to, api.InvalidTime, "to", "to is before from: choose a later one"),
		must(from.Std().AddDate(api.BackfillYearsMax, 0, 0).After(c.Now.Std()), api.InvalidTime, "from", "from is more than %d years ago: check its year", api.BackfillYearsMax)); err != nil {
		return span, err
	}
	p := planOf(t, c.Zones).backTo(from)
	from, to = p.dueTimesOf(from, to, c.Now)
	waiting := 0
	if to = min(to, c.Now); t.NextRun != 0 {
		_, _, waiting = p.between(max(from, t.NextRun)-1, to)
		to = min(to, t.NextRun-1) // the schedule itself runs the occurrences that wait
	}
	if first, last, count := p.between(from-1, to); count > 0 {
		span = eventlog.Span{From: first, To: last, Count: count}
	} else if waiting > 0 {
		return span, api.Errorf(api.InvalidTime, "from", "the due times of this period still wait, and the schedule itself will run or skip them: choose a time before %v", t.NextRun)
	}
	return span, must(span.Count <= api.BackfillMax, api.Invalid, "from", "this period has %d due times, and a backfill takes at most %d: choose a shorter period", span.Count, api.BackfillMax)
}

// dueTimesOf returns the period in which the named times of another one are due.
func (p plan) dueTimesOf(from, to, now eventlog.Time) (first, last eventlog.Time) {
	if !p.movesBack() {
		return p.behindMoved(from-1) + 1, p.behindMoved(to)
	}

	first = Timetable{p}.DueAfter(from-1) + 1
	if to >= now || p.next(to-1) == to { // remedies name the due time
		return first, to
	}
	return first, Timetable{p}.DueAfter(to)
}

// behindMoved returns the last occurrence that the calendar has moved past a moment, or else that moment. So the report of
// 31 December belongs to the backfill of its year, although it runs in January.
func (p plan) behindMoved(moment eventlog.Time) eventlog.Time {
	last := moment
	for at := p.next(moment); p.days != nil && at != 0; at = p.next(at) {
		if from := p.days.movedFrom(at.Std()); from == 0 || from > moment {
			break
		}
		last = at
	}
	return last
}

// backTo extends an interval to a time before its anchor, unless the trigger has a start.
func (p plan) backTo(from eventlog.Time) plan {
	if p.schedule != nil && p.schedule.Interval() > 0 && p.starts == 0 && from <= p.anchor {
		every := eventlog.Time(p.schedule.Interval().Milliseconds())
		p.anchor -= ((p.anchor-from)/every + 1) * every
	}
	return p
}

// backfill creates the next run of the backfill, or ends it.
func (s *series) backfill(state *projection.State, run string) {
	b := &s.t.Backfill
	if b.Missing != nil {
		s.backfillMissing(state, run)
		return
	}

	p := planOf(s.t, s.by.Zones).backTo(b.From)
	after := func(at eventlog.Time) eventlog.Time {
		if next := p.next(at); next <= b.To {
			return next
		}
		return 0
	}
	at := b.Next
	if at != 0 {
		at = after(at - 1) // the zone database may have changed since
	}
	if at == 0 {
		s.endBackfill("")
		return
	}

	fired := p.fire(s.t, run, at)
	step := eventlog.BackfillStep{Next: after(at)}
	if b.OnlyNeeded != nil {
		s.backfillNeeded(state, fired, step)
		return
	}
	s.fireBackfill(state, fired, step)
}

// fireBackfill starts the run of an occurrence as a step of the backfill.
func (s *series) fireBackfill(state *projection.State, fired *eventlog.TriggerFired, step eventlog.BackfillStep) {
	fired.Manual = true
	fired.Due = s.by.Now
	fired.StartWithin = 0
	fired.Backfill = &step
	s.add(fired)

	if fired.Continues == "" {
		return
	}
	if of := state.Run(fired.Continues); !hasOtherData(fired, of) {
		heir := &projection.Job{ID: fired.Run, Kind: projection.KindTrigger, Live: &projection.LiveJob{}}
		s.events = s.by.inheritSignals(state, of, heir, s.events)
	}
}

// endBackfill ends the backfill, if one is under way.
func (s *series) endBackfill(reason string) {
	if s.t.Backfill.UnderWay() {
		s.add(&eventlog.BackfillEnded{Reason: reason})
	}
}
