package command

import (
	"cmp"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/projection"
)

// Preview computes future occurrences.
type Preview struct {
	plan  plan
	from  eventlog.Time
	local string // from as it was given
	count int
	now   eventlog.Time
	zones Zones
	zone  string // if asked, in place of that of the trigger
	asked bool
	// calendar and onClosed replace those of the trigger, if they are given.
	calendar *api.RefInput
	onClosed eventlog.OnClosed
}

// NewPreview reads a request. If it names a trigger or a calendar, call Of next.
func NewPreview(by By, in api.Preview) (*Preview, error) {
	p := &Preview{from: by.Now, count: api.PreviewDefault, now: by.Now, zones: by.Zones, asked: in.TimeZone != ""}
	p.calendar, p.onClosed = in.Calendar, eventlog.OnClosed(in.OnClosed)
	if err := checkOnClosed(p.onClosed); err != nil {
		return nil, err
	}
	switch {
	case in.ID == "" && in.CronSchedule == "":
		return nil, api.Errorf(api.Invalid, "cron_schedule", "cron_schedule is missing: give an expression, or the id of a schedule")
	case in.ID != "" && in.CronSchedule != "":
		return nil, api.Errorf(api.Invalid, "cron_schedule", "id and cron_schedule are both given: keep one")
	}
	if in.Count != nil {
		if p.count = *in.Count; p.count < 1 || p.count > api.PreviewMax {
			return nil, api.Errorf(api.Invalid, "count", "%d is out of range: use 1 to %d", p.count, api.PreviewMax)
		}
	}
	var err error
	if in.CronSchedule, in.TimeZone, err = by.Zones.splitZone(in.CronSchedule, in.TimeZone); err != nil {
		return nil, err
	}
	p.zone = ReadZone(in.TimeZone)
	zone, err := by.Zones.choose("time_zone", p.zone)
	if err != nil {
		return nil, err
	}
	start := p.from
	if p.local = in.From; p.local != "" {
		if start, p.from, err = previewFrom(zone, p.local); err != nil {
			return nil, err
		}
	}
	if in.CronSchedule != "" {
		schedule, wrong := cron.Parse(in.CronSchedule)
		if wrong != nil {
			return nil, InvalidCron(wrong)
		}
		p.plan = plan{schedule: schedule.In(zone), anchor: start, zone: zone}
	}
	return p, nil
}

// previewFrom reads when an interval starts, and after which time a preview begins. They differ for a date alone, which
// includes that whole day, as in a backfill.
func previewFrom(zone *time.Location, text string) (start, after eventlog.Time, err error) {
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		midnight, _ := cron.Moment(zone, day)
		return eventlog.TimeOf(midnight), eventlog.TimeOf(midnight) - 1, nil
	}
	start, _, err = timeIn(zone, "from", text)
	return start, start, err
}

// Of finds the calendar, and sets the trigger whose occurrences are listed; t is nil for an expression. If the request names
// a time zone or a calendar, the occurrences are those that the trigger would have with these.
func (p *Preview) Of(state *projection.State, t *projection.Trigger) error {
	var spec eventlog.TriggerSpec
	if t != nil {
		spec = t.TriggerSpec
	} else {
		spec.CronSchedule = p.plan.schedule.String()
	}
	was := spec
	if spec.OnClosed = cmp.Or(p.onClosed, spec.OnClosed); p.calendar != nil {
		spec.Calendar = eventlog.Ref{Name: p.calendar.IDOrName}
	}
	if err := resolveCalendar(state, &spec, &was); err != nil {
		return err
	}
	calendar := state.Calendar(spec.Calendar.ID)
	if t == nil {
		p.plan = p.plan.on(calendar, spec.OnClosed)
		return nil
	}
	if p.asked {
		spec.TimeZone = p.zone
	}
	if zone, err := p.zones.Find("time_zone", spec.TimeZone); err == nil && p.local != "" {
		_, p.from, _ = previewFrom(zone, p.local) // it was read before
	}
	p.plan, _ = newPlan(&spec, calendar, p.zones)
	if p.local == "" && spec.TimeZone == t.TimeZone {
		p.from = max(p.from, t.ServedUntil)
	}
	return nil
}

// Answer lists the occurrences, and describes the schedule in words. There may be fewer than asked
// for.
func (p *Preview) Answer() api.Previewed {
	answer := api.Previewed{Times: []eventlog.Time{}}
	for at := p.plan.next(p.from); at != 0 && len(answer.Times) < p.count; at = p.plan.next(at) {
		answer.Times = append(answer.Times, at)
	}
	answer.Words, answer.Note = p.plan.describe(p.now)
	return answer
}

// Describe returns a trigger's schedule in English, and a note about what may surprise: see api.Previewed. They
// are "" if the schedule cannot be read.
func Describe(t *eventlog.TriggerSpec, calendar *projection.Calendar, now eventlog.Time, zones Zones) (words, note string) {
	p, err := newPlan(t, calendar, zones)
	if err != nil { // words need only the name of the zone
		p, _ = newPlan(t, calendar, func(name string) *time.Location { return time.FixedZone(name, 0) })
	}
	return p.describe(now)
}

func (p plan) describe(now eventlog.Time) (words, note string) {
	if p.schedule == nil {
		return "", ""
	}
	var notes []string
	if note := p.schedule.Note(); note != "" {
		notes = append(notes, note)
	}
	if p.ends == 0 || p.next(now) != 0 {
		notes = append(notes, p.schedule.IntervalNotes(p.zone, p.anchor.Std(), now.Std(), p.starts != 0 || p.anchor > now)...)
	}
	// A year has each change of the clocks once.
	if from, until := max(now, p.starts-1), now.Std().AddDate(1, 0, 0); from.Std().Before(until) {
		notes = append(notes, p.schedule.Changes(from.Std(), until)...)
	}
	if words = p.schedule.Words(); p.days != nil {
		words += p.days.words()
		if p.ends == 0 && p.next(now) == 0 {
			notes = append(notes, "all its times fall on closed days, so it never runs")
		}
		if note := CalendarNote(p.days.calendar.Name, p.days.calendar.Spec.Dates, now); note != "" {
			notes = append(notes, note)
		}
	}
	return words, strings.Join(notes, "; ")
}
