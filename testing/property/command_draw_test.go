package property

import (
	"fmt"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// changeItem draws a command about an item.
func (h draws) changeItem() makeCommand {
	by := h.by()
	in := api.ItemInput{
		ID: h.id(eventlog.PrefixItem, 5), Name: h.name(), Data: h.data(), RunningUser: h.runner(), Retry: h.retry(),
		Priority: maybe(h, "priority", 0, 5, -5, api.PriorityMax, api.PriorityMax+1), RunDateTime: new(h.moment("run_date_time")), StartWithin: h.startWithin(),
	}
	in.Function, in.Automation = h.runnable()
	switch one(h, "verb", "create", "update", "cancel", "create") {
	case "create":
		return func() (command.Command, error) {
			return made(command.NewCreate(by, eventlog.EntityItem, request(in), "sci_drawn"))
		}
	case "update":
		in.IfRevision = h.revision()
		in.Status = one(h, "status", nil, nil, nil, new(api.Canceled), new(api.Completed))
		if in.Status != nil && !h.seldom("more than a status") {
			in = api.ItemInput{ID: in.ID, Status: in.Status, IfRevision: in.IfRevision}
		}
		return func() (command.Command, error) { return command.NewUpdateItem(by, command.ReadBody(request(in))) }
	}
	cancel := api.Cancel{ID: in.ID, Reason: one(h, "reason", "", "no more", "a\x00b")}
	return func() (command.Command, error) { return made(command.NewCancelJob(by, cancel)) }
}

// changeTrigger draws a command about a trigger.
func (h draws) changeTrigger() makeCommand {
	by, revision := h.by(), h.revision()
	id := h.id(eventlog.PrefixTrigger, 4)
	run := h.w.runOf(id)
	pause := api.Pause{ID: id, IfRevision: revision, Reason: one(h, "reason", "", "holidays", "a\x00b")}
	switch one(h, "verb", "create", "update", "pause", "resume", "delete", "run", "fire", "backfill", "create") {
	case "create":
		in := h.trigger(id)
		if in.CronSchedule == nil {
			in.CronSchedule = new(h.cron())
		}
		return func() (command.Command, error) {
			return made(command.NewCreate(by, eventlog.EntityTrigger, request(in), "sts_drawn"))
		}
	case "update":
		in := h.trigger(id)
		in.IfRevision = revision
		return func() (command.Command, error) {
			return made(command.NewUpdate(by, eventlog.EntityTrigger, command.ReadBody(request(in)), run))
		}
	case "backfill":
		in := api.TriggerBackfill{ID: id, From: (h.w.now - one[eventlog.Time](h, "back", 20_000, 600_000, 7_200_000)).String()}
		if h.seldom("cancel") {
			in = api.TriggerBackfill{ID: id, Cancel: true}
		}
		return func() (command.Command, error) { return made(command.NewBackfillTrigger(by, in)) }
	case "pause":
		if rapid.Bool().Draw(h.T, "until is given") {
			pause.Until = h.moment("until")
		}
		return func() (command.Command, error) { return made(command.NewPauseTrigger(by, pause)) }
	case "resume":
		return func() (command.Command, error) { return made(command.NewResumeTrigger(by, pause)) }
	case "delete":
		return func() (command.Command, error) {
			return command.Delete{Entity: eventlog.EntityTrigger, By: by, ID: id, IfRevision: revision}, nil
		}
	case "run":
		in := api.TriggerRun{ID: id, Overlap: maybe(h, "overlap", "allow", "skip", "queue")}
		return func() (command.Command, error) { return made(command.NewRunTrigger(by, in, run)) }
	}
	return h.fire(id)
}

// changeCalendar draws a command about the one calendar. Its dates are around today.
func (h draws) changeCalendar() makeCommand {
	by := h.by()
	in := api.CalendarInput{ID: drawnCalendar, Closed: one(h, "closed", nil, []string{}, []string{"sat", "sun"}, []string{"mon", "wed", "fri"}), Dates: []string{}}
	for _, days := range rapid.SliceOfN(rapid.IntRange(-2, 3), 0, 3).Draw(h.T, "dates") {
		in.Dates = append(in.Dates, h.w.now.Std().AddDate(0, 0, days).Format(time.DateOnly))
	}
	switch {
	case h.w.leader.twin.Calendar(drawnCalendar) == nil:
		in.Name = new("bank")
		return func() (command.Command, error) {
			return made(command.NewCreate(by, eventlog.EntityCalendar, request(in), ""))
		}
	case h.seldom("delete"):
		return func() (command.Command, error) {
			return command.Delete{Entity: eventlog.EntityCalendar, By: by, ID: drawnCalendar}, nil
		}
	}
	return func() (command.Command, error) {
		return made(command.NewUpdate(by, eventlog.EntityCalendar, command.ReadBody(request(in)), ""))
	}
}

const drawnCalendar = eventlog.PrefixCalendar + "0000000000000001"

// fire returns a command that decides the next occurrence of a trigger.
func (h draws) fire(id string) makeCommand {
	by, run := command.BySystem(h.w.now), h.w.runOf(id)
	by.Zones = h.w.rules.zones
	return func() (command.Command, error) {
		return command.FireTrigger{By: by, ID: id, Run: run}, nil
	}
}

// trigger draws the fields of a trigger.
func (h draws) trigger(id string) api.TriggerInput {
	in := api.TriggerInput{
		ID: id, Name: h.name(), Data: h.data(), RunningUser: h.runner(), Retry: h.retry(),
		Active: maybe(h, "active", true, false), Overlap: maybe(h, "overlap", "allow", "skip", "queue"), CatchUp: maybe(h, "catch_up", "none", "latest", "all"),
		CatchUpWindow: maybe(h, "window", "1m", "1h", "366d", "1s"), StartWithin: h.startWithin(), Priority: maybe(h, "priority", 0, 5),
	}
	if rapid.Bool().Draw(h.T, "cron is given") {
		in.CronSchedule = new(h.cron())
	}
	if rapid.Bool().Draw(h.T, "zone is given") {
		in.TimeZone = new(h.zone())
	}
	if h.w.leader.twin.Calendar(drawnCalendar) != nil && rapid.Bool().Draw(h.T, "calendar is given") {
		in.Calendar, in.OnClosed = &api.RefInput{IDOrName: one(h, "calendar", "bank", "bank", "")}, maybe(h, "on_closed", "skip", "next", "previous")
	}
	if h.seldom("jitter is given") {
		in.Jitter = new(one(h, "jitter", "1s", "1m", "24h", "0s", "25h"))
	}
	if h.seldom("starts is given") {
		in.StartsAt = one(h, "starts", new(h.moment("starts_at")), new(""))
	}
	if h.seldom("ends is given") {
		in.EndsAt = one(h, "ends", new(h.moment("ends_at")), new(""))
	}
	if rapid.Bool().Draw(h.T, "runnable is given") {
		in.Function, in.Automation = h.runnable()
	}
	if in.Function == nil && in.Automation == nil && !h.seldom("nothing to run") {
		in.Function = &api.RefInput{IDOrName: "a"}
	}
	return in
}

// call draws a call of a function or an automation. Its run seldom has the id of an item's run.
func (h draws) call() makeCommand {
	by, run := h.by(), fmt.Sprintf("run_8%015d", h.w.draw())
	if h.seldom("an id that is taken") {
		run = fmt.Sprintf("run_%016d", rapid.IntRange(1, 5).Draw(h.T, "taken"))
	}
	in, of := api.Call{ID: h.functionName(), Data: h.data()}, eventlog.EntityFunction
	if h.seldom("an automation") {
		in.ID, of = one(h, "automation", "b", "a", ""), eventlog.EntityAutomation
	}
	return func() (command.Command, error) { return made(command.NewCall(by, in, of, run)) }
}

// repeat draws a repetition of a run that has ended, as run.retry and run.retry_many make it.
func (h draws) repeat() makeCommand {
	id := h.job(func(i projection.Job) bool { return i.Status.Final() && i.RunSince() != 0 })
	i := h.w.leader.twin.Job(id)
	if i == nil || !i.Status.Final() || i.RunSince() == 0 {
		return h.call()
	}
	c := command.Call{By: h.by(), Run: fmt.Sprintf("run_8%015d", h.w.draw()), Once: rapid.Bool().Draw(h.T, "once")}
	c.New = eventlog.RunCreated{Name: i.Name, RunningUser: i.Runner, RetryOf: i.RunID(), Function: eventlog.Ref{ID: i.Target}}
	if strings.HasPrefix(i.Target, eventlog.PrefixAutomation) {
		c.New.Function, c.New.Automation = eventlog.Ref{}, c.New.Function
	}
	return func() (command.Command, error) { return c, nil }
}

// functionName draws the name or the id of a function for a call.
func (h draws) functionName() string {
	return one(h, "function", "a", "fun_0000000000000002", "nobody", "")
}

// job draws the id of an item or a run that fulfills a condition. Without one it returns a fixed id.
func (h draws) job(condition func(projection.Job) bool) (id string) {
	var ids []string
	for _, i := range h.w.names.records(h.w.leader.twin) {
		if condition(*i) {
			ids = append(ids, i.ID)
		}
	}
	if len(ids) == 0 {
		return "sci_0000000000000001"
	}
	return rapid.SampledFrom(ids).Draw(h.T, "record")
}

// claim draws a claim of any item or run that no limit or snooze holds.
func (h draws) claim() makeCommand {
	id := h.job(func(projection.Job) bool { return true })
	group, admitted := h.w.admits(id)
	if !admitted {
		h.Skip("a limit or a snooze holds the job")
	}
	return h.claimOf(id, group)
}

func (h draws) claimOf(id, group string) makeCommand {
	c := command.ClaimJob{
		By: command.BySystem(h.w.now), ID: id, Executor: one(h, "executor", "e1", "e2"),
		Incarnation: one(h, "incarnation", "i1", "i2"), Pool: "default", Group: group,
	}
	return func() (command.Command, error) { return c, nil }
}

// finish draws a report, mostly of an open attempt. counts tells whether the report must be accepted.
func (h draws) finish() (build makeCommand, counts bool) {
	id := h.job(func(i projection.Job) bool { return i.Live != nil && i.Live.Run != nil && i.Live.Run.Open })
	if h.seldom("of anything") {
		id = h.job(func(projection.Job) bool { return true })
	}
	f := command.FinishAttempt{By: command.BySystem(h.w.now), ID: id, Attempt: 1, Executor: "e1", Incarnation: "i1"}
	if i := h.w.leader.twin.Job(id); i != nil && i.Live != nil && i.Live.Run != nil {
		f.Attempt, f.Executor, f.Incarnation = i.Live.Run.Attempt, i.Live.Run.Executor, i.Live.Run.Incarnation
		counts = i.Live.Run.Open
	}
	switch rapid.IntRange(0, 8).Draw(h.T, "whose") {
	case 6:
		f.Attempt, counts = f.Attempt+one(h, "attempt", -1, 1, 1000), false
	case 7:
		f.Executor, counts = one(h, "executor", "other", ""), false
	case 8:
		f.Incarnation, counts = one(h, "incarnation", "i0", ""), false
	}
	f.Ending = one(h, "ending", command.EndedCompleted, command.EndedFailed, command.EndedLost, command.EndedHandedBack, command.EndedCanceled)
	f.CancelReason = one(h, "reason", "", "stop")
	report := h.report(h.w.versions[attempt{id, f.Attempt}])
	snooze := one(h, "snooze", command.NoSnooze, command.SnoozeGroup, command.NoSnooze, command.SnoozeLimit, command.SnoozeRun)
	return func() (command.Command, error) {
		f := f
		f.Reported = report()
		f.Snooze = snooze
		f.Unstarted = f.Started.IsZero()
		return f, nil
	}, counts
}

// clock moves the time: mostly a little, sometimes a lot, sometimes back. It jumps less if a trigger would have very many
// occurrences.
func (h draws) clock() {
	jump := one(h, "jump", time.Second, time.Millisecond, 7*time.Second, 5*time.Minute, time.Hour, 26*time.Hour, 40*24*time.Hour, 400*24*time.Hour,
		-time.Millisecond, -3*time.Second, -2*time.Hour)
	h.w.leader.twin.Triggers(func(t *projection.Trigger) bool { jump = min(jump, h.jumpMax(t)); return true })
	h.w.now += eventlog.Time(jump.Milliseconds())
}

// jumpMax limits a jump, so that the judge does not have to list too many occurrences of a trigger.
func (h draws) jumpMax(t *projection.Trigger) time.Duration {
	switch t.CronSchedule {
	case "* * * * * *", "@every 7s":
		return 2 * time.Hour
	case "*/5 * * * *", "15,45 */10 9-17 * * 1-5", "@every 90m", "@hourly":
		return 40 * 24 * time.Hour
	}
	return 400 * 24 * time.Hour
}
