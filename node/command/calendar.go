package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/projection"
)

// calendarDraft is a calendar that is about to be stored.
type calendarDraft struct {
	header
	eventlog.CalendarSpec
}

func (c *calendarDraft) copy() draft { d := *c; return &d }

func (c *calendarDraft) load(r projection.Record) { c.CalendarSpec = r.(*projection.Calendar).Spec }

func (c *calendarDraft) normalize(string) {}

func (c *calendarDraft) created() eventlog.Payload {
	return &eventlog.CalendarCreated{Name: c.Name, Spec: c.CalendarSpec}
}

func (c *calendarDraft) check(By, draft) []error { return []error{c.checkClosed(), c.checkDates()} }

func (c *calendarDraft) resolve(runner, *projection.State, draft) error { return nil }

// shortWeekday is a weekday as calendars store it.
func shortWeekday(day time.Weekday) string {
	return [...]string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}[day]
}

// checkClosed checks the weekdays, and writes them short and in order. One must stay open, or searches for an open day never end.
func (c *calendarDraft) checkClosed() error {
	const week = 7
	closed, left := []string{}, slices.Clone(c.Closed)
	for n := range week {
		day, before := time.Weekday((n+1)%week), len(left)
		left = slices.DeleteFunc(left, func(text string) bool {
			text = strings.TrimSpace(text)
			return strings.EqualFold(text, shortWeekday(day)) || strings.EqualFold(text, day.String())
		})
		if len(left) < before {
			closed = append(closed, shortWeekday(day))
		}
	}
	if len(left) > 0 {
		return api.Errorf(api.Invalid, "closed", "%s is not a weekday: use mon, tue, wed, thu, fri, sat or sun", show(left[0]))
	}
	c.Closed = closed
	return must(len(closed) < week, api.Invalid, "closed", "all weekdays are closed: leave one open, or pause the schedules")
}

// checkDates checks the dates, and sorts them.
func (c *calendarDraft) checkDates() error {
	dates := make([]string, len(c.Dates))
	for n, text := range c.Dates {
		dates[n] = strings.TrimSpace(text)
		if _, err := time.Parse(time.DateOnly, dates[n]); err != nil {
			return api.Errorf(api.Invalid, "dates", "%s is not a date: write it like 2026-12-25", show(text))
		}
		if dates[n] < "1970" {
			return api.Errorf(api.Invalid, "dates", "%s is before 1970: check its year", show(text))
		}
	}
	slices.Sort(dates)
	c.Dates = slices.Compact(dates)
	return must(len(c.Dates) <= api.CalendarDatesMax, api.Invalid, "dates", "these are %d dates: give at most %d", len(c.Dates), api.CalendarDatesMax)
}

// keepsMoved refuses a change that opens a day which has passed, while an occurrence that has moved from it is yet to run.
// That one would never run. It happens when the dates of a new year replace those of the old one.
func (c *calendarDraft) keepsMoved(by By, state *projection.State, id string) error {
	changed := &projection.Calendar{Spec: c.CalendarSpec}
	for _, t := range state.TriggersOn(id) {
		if t.OnClosed == eventlog.OnClosedSkip {
			continue
		}
		if was := planOf(t, by.Zones); was.days != nil { // else this node lacks the zone
			if err := keepsMoved(by, t, was.on(changed, t.OnClosed), "dates", "keep the days between them closed until then"); err != nil {
				return err
			}
		}
	}
	return nil
}

// keepsMoved refuses a plan that loses the trigger's next run, if that has moved from a time which has passed,
// or would move to one.
func keepsMoved(by By, t *projection.Trigger, next plan, field, advice string) error {
	from := movedFromPast(by, t)
	if from == 0 {
		return keepsUpcoming(by, t, next, field)
	}

	was := planOf(t, by.Zones)
	at := next.next(from - 1)
	moves := Timetable{next}.Moves() && !next.movesBack()
	return must(moves && (at == 0 || at >= t.NextRun || at > by.Now), api.Conflict, field, "the schedule %s runs at %v for %s, and would lose that run: %s, or pause it",
		show(t.Name), t.NextRun, from.Std().In(was.zone).Format(time.DateOnly), advice)
}

// movedFromPast is the time from which the trigger's next run has moved, if that has passed. Otherwise it is 0.
func movedFromPast(by By, t *projection.Trigger) eventlog.Time {
	days := planOf(t, by.Zones).days
	if days == nil || days.back || t.NextRun == 0 {
		return 0
	}

	from := days.movedFrom(t.NextRun.Std())
	if from <= t.Served || from > by.Now {
		return 0
	}
	return from
}

// CalendarNote warns when the dates of a calendar run out. Else it is "".
func CalendarNote(name string, dates []string, now eventlog.Time) string {
	if len(dates) == 0 || dates[len(dates)-1] > now.Std().AddDate(0, 0, api.CalendarWarningDays).Format(time.DateOnly) {
		return ""
	}
	return fmt.Sprintf("the calendar %s has no dates after %s: add the next ones", show(name), dates[len(dates)-1])
}

func checkOnClosed(value eventlog.OnClosed) error {
	return checkOneOfThree("on_closed", cmp.Or(value, eventlog.OnClosedSkip), eventlog.OnClosedSkip, eventlog.OnClosedNext, eventlog.OnClosedPrevious)
}

// resolveCalendar finds the calendar of a trigger, and sets OnClosed exactly if there is one. was is the trigger before an update.
func resolveCalendar(state *projection.State, t, was *eventlog.TriggerSpec) error {
	ref := t.Calendar.ID + t.Calendar.Name
	if ref == "" {
		asked := t.OnClosed != "" && t.OnClosed != eventlog.OnClosedSkip && was.OnClosed != t.OnClosed
		t.OnClosed = ""
		return must(!asked, api.Invalid, "on_closed", "calendar is missing: name the calendar that has the closed days")
	}
	if t.Calendar != was.Calendar {
		c := state.Record(eventlog.EntityCalendar, ref, t.Calendar.ID != "")
		if c == nil {
			return api.Errorf(api.NotFound, "calendar", "there is no calendar %s: see calendar.list", show(ref))
		}
		if t.Calendar = (eventlog.Ref{ID: c.Header().ID, Name: c.Header().Name}); t.Calendar.ID == was.Calendar.ID {
			t.Calendar = was.Calendar // so that no event has a new name as its only change
		}
	}
	if t.OnClosed = cmp.Or(t.OnClosed, eventlog.OnClosedSkip); t.OnClosed == eventlog.OnClosedSkip {
		return nil
	}
	schedule, wrong := cron.ParseStored(t.CronSchedule)
	return cmp.Or(
		must(t.CatchUp != eventlog.CatchUpAll, api.Invalid, "on_closed", `on_closed %q merges due times, and catch_up "all" runs each one: change one of them`, t.OnClosed),
		must(wrong != nil || schedule.Interval() == 0, api.Invalid, "on_closed", `@every has no times of day to move: use on_closed "skip", or a schedule such as "0 9 * * 1"`))
}
