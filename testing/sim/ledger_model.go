package sim

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/eventlog/check/crontab"
	"github.com/belfryhq/belfry/node/api"
)

// ledgerModel derives ledgers from the log, with the cron of the log verifier. It knows the features that clients use here.
type ledgerModel struct {
	w        *World
	triggers map[string]*triggerModel
	dates    map[string][]string // by calendar
	reruns   map[string][]string // by the run that they repeat
}

// triggerModel is a trigger as of an event.
type triggerModel struct {
	cron, zone, calendar string
	anchor               time.Time
	active, deleted      bool
	stale                bool          // it has not stated its next run since its calendar changed
	next, decided        eventlog.Time // its next run, and the time up to which it can have no further one
	listed               eventlog.Time // planned is complete up to here

	planned map[eventlog.Time]string // the outcome of each time if it has no run
	runs    map[eventlog.Time][]string
}

func (m *ledgerModel) apply(e *check.Event) {
	switch {
	case e.Entity == "trigger":
		m.applyToTrigger(e)
	case e.Entity == "calendar" && e.Data.Dates != nil:
		m.changeDates(e)
	case e.Type == "belfry.run.created":
		m.reruns[e.Data.RetryOf] = append(m.reruns[e.Data.RetryOf], e.Subject)
	}
}

// changeDates applies new dates to all times that are still undecided.
func (m *ledgerModel) changeDates(e *check.Event) {
	now := eventlog.TimeOf(e.Time)
	for _, t := range m.triggers {
		switch {
		case t.calendar != e.Subject || t.deleted || t.stale:
		case t.active:
			m.list(t, max(min(now, cmp.Or(t.next, now+1)-1), t.decided))
			t.stale = true
		default:
			m.list(t, max(now, t.listed))
		}
	}
	m.dates[e.Subject] = *e.Data.Dates
}

func (m *ledgerModel) applyToTrigger(e *check.Event) {
	d := &e.Data
	now := eventlog.TimeOf(e.Time)
	t := m.triggers[e.Subject]

	switch verb := eventlog.Type(e.Type).Verb(); verb {
	case "created":
		t = &triggerModel{active: d.Active, listed: now, planned: map[eventlog.Time]string{}, runs: map[eventlog.Time][]string{}}
		m.triggers[e.Subject] = t
		t.change(e)
	case "updated":
		if d.DecidedUpTo != nil {
			t.decided = now
		}
		m.list(t, max(now, t.decided))
		t.change(e)
	case "paused", "deleted":
		m.list(t, max(now, t.decided))
		t.active = false
		t.deleted = verb == "deleted"
	case "resumed":
		t.decided = max(t.decided, cmp.Or(eventlog.TimeOf(d.Since), now+1)-1)
		m.list(t, t.decided)
		t.active = true
	case "fired":
		at := eventlog.TimeOf(d.ScheduledFor)
		t.runs[at] = append(t.runs[at], d.Run)
		if d.Manual {
			return
		}
		t.decided = at
	case "skipped":
		m.skip(t, d)
	case "rescheduled":
		t.stale = false
	default:
		return
	}

	t.next = eventlog.TimeOf(*cmp.Or(d.NextRun, new(time.Time)))
}

func (t *triggerModel) change(e *check.Event) {
	d := &e.Data
	t.zone = *cmp.Or(d.TimeZone, &t.zone)
	t.anchor = *cmp.Or(d.Anchor, &t.anchor)
	if d.CronSchedule != nil {
		t.cron = *d.CronSchedule
		t.decided = t.listed
	}
	if d.Calendar != nil {
		t.calendar = d.Calendar.ID
	}
}

func (m *ledgerModel) skip(t *triggerModel, d *check.Facts) {
	var from eventlog.Time
	if err := cmp.Or(from.UnmarshalText([]byte(d.From)), t.decided.UnmarshalText([]byte(d.To))); err != nil {
		m.w.fail("%v", err)
	}
	m.list(t, max(t.listed, t.decided))

	outcome := api.LedgerSkipped + " " + d.Reason
	if d.Reason == api.LedgerPaused {
		outcome = api.LedgerPaused
	}
	for at, planned := range t.planned {
		if at >= from && at <= t.decided && planned == api.LedgerOpen {
			t.planned[at] = outcome
		}
	}
}

// list makes planned end at a time, by the trigger's present fields.
func (m *ledgerModel) list(t *triggerModel, until eventlog.Time) {
	after := t.listed
	t.listed = until
	if until <= after {
		maps.DeleteFunc(t.planned, func(at eventlog.Time, _ string) bool { return at > until })
		return
	}

	zone, err := time.LoadLocation(t.zone)
	var times []time.Time
	if err == nil {
		times, err = crontab.Occurrences(t.cron, zone, t.anchor, after.Std(), until.Std())
	}
	if err != nil {
		m.w.fail("%v", err)
	}

	for _, at := range times {
		outcome := api.LedgerOpen
		if slices.Contains(m.dates[t.calendar], at.In(zone).Format(time.DateOnly)) {
			outcome = api.LedgerClosed
		} else if !t.active {
			outcome = api.LedgerPaused
		}
		t.planned[eventlog.TimeOf(at)] = outcome
	}
}

// withReruns returns runs, their reruns, and theirs.
func (m *ledgerModel) withReruns(runs []string) []string {
	runs = slices.Clone(runs)
	for n := 0; n < len(runs); n++ {
		runs = append(runs, m.reruns[runs[n]]...)
	}
	return runs
}
