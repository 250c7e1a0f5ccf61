package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/projection"
)

// triggerDraft is a trigger that is about to be stored.
type triggerDraft struct {
	header
	eventlog.TriggerSpec
}

func newTriggerDraft() *triggerDraft {
	return &triggerDraft{TriggerSpec: eventlog.TriggerSpec{
		Active: true, Overlap: eventlog.OverlapSkip, CatchUp: eventlog.CatchUpLatest, CatchUpWindow: api.DefaultCatchUpWindow,
	}}
}

func (t *triggerDraft) copy() draft { c := *t; return &c }

func (t *triggerDraft) load(r projection.Record) { t.TriggerSpec = r.(*projection.Trigger).TriggerSpec }

func (t *triggerDraft) normalize(creator string) {
	normalizeJob(&t.Function, &t.Automation, &t.Data, &t.RunningUser, creator)
	t.Anchor, t.NextRun, t.Calendar.Name = 0, 0, ""
	t.ServedUntil = 0
}

func (t *triggerDraft) created() eventlog.Payload {
	return &eventlog.TriggerCreated{Name: t.Name, TriggerSpec: t.TriggerSpec}
}

func (t *triggerDraft) check(by By, old draft) []error {
	was := before[triggerDraft](old)
	return []error{
		t.checkKey(old),
		readOnly("anchor", t.Anchor, was.Anchor),
		readOnly("served_until", t.ServedUntil, was.ServedUntil),
		readOnly("next_run", t.NextRun, was.NextRun),
		t.checkSchedule(was.CronSchedule),
		t.checkZone(by, was.TimeZone),
		checkTarget(&t.Function, &t.Automation, was.Function, was.Automation),
		checkOneOfThree("overlap", t.Overlap, eventlog.OverlapSkip, eventlog.OverlapAllow, eventlog.OverlapQueue),
		checkOneOfThree("catch_up", t.CatchUp, eventlog.CatchUpLatest, eventlog.CatchUpNone, eventlog.CatchUpAll),
		checkOnClosed(t.OnClosed),
		checkRange("priority", t.Priority, -api.PriorityMax, api.PriorityMax),
		checkStartWithin(t.StartWithin),
		checkRange("catch_up_window", t.CatchUpWindow, api.CatchUpWindowMin, api.CatchUpWindowMax),
		checkRange("jitter", t.Jitter, 0, api.JitterMax),
	}
}

// checkSchedule checks the expression. It skips one that has not changed, as earlier releases
// accepted some that this one refuses.
func (t *triggerDraft) checkSchedule(old string) error {
	if t.CronSchedule == old && old != "" {
		return nil
	}
	schedule, err := cron.Parse(t.CronSchedule)
	if err != nil {
		return InvalidCron(err)
	}
	t.CronSchedule = schedule.String()
	return nil
}

// checkZone checks the zone. It allows one that has not changed, if the database has it.
func (t *triggerDraft) checkZone(by By, old string) error {
	choose := by.Zones.choose
	if t.TimeZone = ReadZone(t.TimeZone); t.TimeZone == old {
		choose = by.Zones.Find
	}
	_, err := choose("time_zone", t.TimeZone)
	return err
}

func (t *triggerDraft) resolve(who runner, state *projection.State, old draft) error {
	was := before[triggerDraft](old)
	if t.Key != "" && t.Applied != nil {
		return api.Errorf(api.Invalid, "applied", "a project cannot own a schedule with a key: leave out the key, or give the project's schedule another name")
	}
	if err := resolveTarget(state, &t.Function, &t.Automation, was.Function, was.Automation); err != nil {
		return err
	}
	t.nameByTarget()
	if err := (overrides{t.Pool, t.Timeout}).check(state, t.Function.ID, "schedule"); err != nil {
		return err
	}
	if err := resolveCalendar(state, &t.TriggerSpec, &was.TriggerSpec); err != nil {
		return err
	}
	return who.resolve(state, &t.RunningUser, was.RunningUser)
}

// schedule derives what a new trigger needs to count its occurrences.
func (t *triggerDraft) schedule(by By, state *projection.State) error {
	t.Anchor = cmp.Or(t.StartsAt, by.Now)
	p, err := newPlan(&t.TriggerSpec, state.Calendar(t.Calendar.ID), by.Zones)
	if err == nil && bool(t.Active) {
		t.NextRun = p.next(by.Now)
	}
	return err
}

// PauseTrigger stops the schedule, and cancels those of its runs that no executor was given yet.
type PauseTrigger struct {
	By
	ID         string
	IfRevision *uint64
	Reason     string
	Until      string // as the caller wrote it; "" for a pause without an end
}

// Target implements Command.
func (c PauseTrigger) Target() (eventlog.Entity, string) { return eventlog.EntityTrigger, c.ID }

// InvalidCron is the refusal of an expression.
func InvalidCron(wrong *cron.Error) error {
	return api.Errorf(api.InvalidCron, "cron_schedule", "%v", wrong)
}

// findTrigger finds the trigger that a caller wants to change.
func findTrigger(state *projection.State, id string, ifRevision *uint64) (*projection.Trigger, error) {
	t := state.Trigger(id)
	if t == nil {
		return nil, notFound(eventlog.EntityTrigger, id)
	}
	return t, checkRevision(ifRevision, t.SetRevision, t.Revision)
}

// wantsTrigger is a request for a verb of a trigger that acts for the user as whom the trigger runs.
func (by By) wantsTrigger(state *projection.State, verb, id string) access.Request {
	t := state.Trigger(id)
	if t == nil {
		return by.wants(eventlog.EntityTrigger, verb)
	}
	return by.wants(eventlog.EntityTrigger, verb, t.Runner())
}

func (c Update) trigger(state *projection.State) ([]eventlog.Event, error) {
	t, err := findTrigger(state, c.ID, c.IfRevision)
	if err != nil {
		return nil, err
	}
	old := draftOf(c.Entity, t).(*triggerDraft)
	revised, _, err := c.revise(old, runner{c.caller(state), t.Runner()}, state)
	if err != nil {
		return nil, err
	}
	return c.changeTrigger(state, t, old, revised.(*triggerDraft))
}

// changeTrigger gives a trigger the fields of next. Due occurrences are decided first, by the old fields. Those that wait, for
// a run or during a hold, stay undecided, unless the schedule changes: then they are skipped.
func (c Update) changeTrigger(state *projection.State, t *projection.Trigger, old, next *triggerDraft) ([]eventlog.Event, error) {
	active := next.Active
	next.Active = t.Active // a pause and a resume are events of their own
	s, held, same := newSeries(c.By, t), state.Cluster().Held(), sameTimes(&next.TriggerSpec, &old.TriggerSpec)
	deferred := same && len(state.Cluster().Drains) > 0 // only the scheduler knows whether a drain concerns this trigger
	waits := held || deferred || state.Waits(t) || t.CatchUp == eventlog.CatchUpAll
	changed, err := c.reschedule(state, s.t, old, next, bool(t.Active && active), waits && same)
	if err != nil || changed == nil && active == t.Active {
		return nil, err
	}
	switch {
	case !bool(active):
		s.skipDue(eventlog.SkipPaused)
	case !waits:
		s.occurrences(state, c.Run)
	case same:
	case held:
		s.skipDue(eventlog.SkipRestored)
	default:
		s.skipDue(eventlog.SkipChanged)
	}
	if !same {
		s.followSchedule(state, &next.TriggerSpec)
	}
	if !same && changed != nil {
		next.ServedUntil = s.servedUntil(state, &next.TriggerSpec, changed)
		changed = changeOfTrigger(old, next)
	}
	if changed != nil {
		s.add(changed)
	}
	switch {
	case bool(t.Active && !active):
		s.pause(state, "", 0)
	case bool(!t.Active && active):
		if next.Target() == t.Target() && next.RunningUser == t.RunningUser {
			if err := resolvable(t, state); err != nil {
				return nil, err
			}
		}
		if _, err := c.Zones.Find("time_zone", next.TimeZone); err != nil {
			return nil, err
		}
		s.resume(state, next.TriggerSpec, "")
	}
	return s.events, nil
}

// sameTimes says that two triggers have the same occurrences.
func sameTimes(t, other *eventlog.TriggerSpec) bool {
	return t.CronSchedule == other.CronSchedule && t.TimeZone == other.TimeZone && t.StartsAt == other.StartsAt && t.EndsAt == other.EndsAt &&
		t.Calendar.ID == other.Calendar.ID && t.OnClosed == other.OnClosed
}

// reschedule derives the anchor and, if the trigger stays active, the next occurrence, unless that is postponed. It
// returns the event of the change, nil if nothing has changed.
func (c Update) reschedule(state *projection.State, t *projection.Trigger, old, next *triggerDraft, active, postponed bool) (eventlog.Payload, error) {
	if next.CronSchedule != old.CronSchedule || next.StartsAt != old.StartsAt {
		next.Anchor = cmp.Or(next.StartsAt, c.Now)
	}
	changed, err := changes(old, next)
	if err != nil || changed == nil {
		return nil, nil
	}
	p, refusal := newPlan(&next.TriggerSpec, state.Calendar(next.Calendar.ID), c.Zones)
	if refusal != nil {
		return nil, refusal
	}
	if active && t.NextRun > c.Now && (next.Calendar.ID != old.Calendar.ID || next.OnClosed != old.OnClosed) {
		field := "calendar"
		if next.Calendar.ID == old.Calendar.ID {
			field = "on_closed"
		}
		if err := c.hazard(api.BreakWaiting, keepsMoved(c.By, t, p, field, "change "+field+" after that run")); err != nil {
			return nil, err
		}
	}
	next.NextRun = 0
	if active && postponed {
		next.NextRun = t.NextRun
	} else if active {
		next.NextRun = p.next(max(c.Now, t.DecidedUpTo))
	}
	return changeOfTrigger(old, next), nil
}

// changeOfTrigger is the event of a change. It has the next run even if that stays the same.
func changeOfTrigger(old, next *triggerDraft) eventlog.Payload {
	before := *old
	before.NextRun = 0

	changed, _ := changes(&before, next) // reschedule has written the same fields
	return changed
}

// NewPauseTrigger makes the command of a request.
func NewPauseTrigger(by By, in api.Pause) (PauseTrigger, error) {
	return PauseTrigger{By: by, ID: in.ID, IfRevision: in.IfRevision, Reason: in.Reason, Until: in.Until}, cmp.Or(checkReason(in.Reason), refuseKeepMessages(in))
}

// asks treats a pause with an end like a resume: else it would let any editor resume the triggers of others.
func (c PauseTrigger) asks(state *projection.State) access.Request {
	if c.Until != "" {
		r := c.wantsTrigger(state, "pause", c.ID)
		r.Field = "until"
		return r
	}
	return c.wants(eventlog.EntityTrigger, "pause")
}

func (c PauseTrigger) decide(state *projection.State) ([]eventlog.Event, error) {
	t, err := findTrigger(state, c.ID, c.IfRevision)
	if err != nil {
		return nil, err
	}
	until, err := c.end(t)
	if err != nil || !bool(t.Active) && until == t.PausedUntil {
		return nil, err
	}
	s := newSeries(c.By, t)
	s.skipDue(eventlog.SkipPaused)
	s.pause(state, cmp.Or(c.Reason, t.PauseReason), until)
	return s.events, nil
}

// Prolongs reports whether a trigger would otherwise be active at some time during this pause.
func (c PauseTrigger) Prolongs(t *projection.Trigger) bool {
	if bool(t.Active) || t.PausedUntil == 0 {
		return bool(t.Active)
	}

	until, err := c.end(t)
	return err != nil || until == 0 || until > t.PausedUntil // decide reports the error
}

// end reads Until. It is 0 for a pause without an end.
func (c PauseTrigger) end(t *projection.Trigger) (eventlog.Time, error) {
	if c.Until == "" {
		return 0, nil
	}
	until, err := c.Zones.timeOf(t, "until", c.Until, startOfDay)
	return until, cmp.Or(err, must(until > c.Now, api.InvalidTime, "until", "%v has passed: give a later time, or leave until out", until))
}

// resolvable checks that the trigger's references exist.
func resolvable(t *projection.Trigger, state *projection.State) error {
	missing := missingReference(t.Target(), t.Runner(), state)
	if missing == nil {
		return nil
	}
	return api.Errorf(api.NotFound, "", "%s: update the schedule to refer to another, then resume it", missing.Message)
}

func (c Delete) trigger(state *projection.State) ([]eventlog.Event, error) {
	t, err := findTrigger(state, c.ID, c.IfRevision)
	if err != nil {
		return nil, err
	}
	s := newSeries(c.By, t)
	s.skipDue(eventlog.SkipDeleted)
	s.endBackfill("the trigger was deleted")
	s.add(&eventlog.Deleted{Name: t.Name})
	s.cancel(state, reasonTriggerDeleted, func(job *projection.Job) bool { return !job.HasSteps() })
	return s.events, nil
}
