package sim_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

const day = 24 * time.Hour

// calendar returns the occurrences of a schedule in a span of time. It does not use the evaluator of the product, but
// asks isDue for each day.
func calendar(from, to time.Time, zone *time.Location, at time.Duration, isDue func(time.Time) bool) (all []time.Time) {
	for midnight := from.Truncate(day); !midnight.After(to); midnight = midnight.Add(day) {
		if moment := time.Date(midnight.Year(), midnight.Month(), midnight.Day(), 0, 0, 0, int(at), zone); isDue(midnight) && moment.After(from) && !moment.After(to) {
			all = append(all, moment)
		}
	}
	return all
}

// expectation is a trigger, and when it is due according to the calendar.
type expectation struct {
	cron  string
	zone  string               // "": UTC
	at    time.Duration        // after midnight
	isDue func(time.Time) bool // whether the trigger is due on a day
	id    string
}

func expectations() []*expectation {
	return []*expectation{
		{cron: "0 8 * * 1", at: 8 * time.Hour, isDue: func(d time.Time) bool { return d.Weekday() == time.Monday }},
		{cron: "0 0 31 * *", isDue: func(d time.Time) bool { return d.Day() == 31 }},
		{cron: "0 0 30 * *", isDue: func(d time.Time) bool { return d.Day() == 30 }},
		{cron: "0 0 29 2 *", isDue: isLeapDay},
		{cron: "0 9 * * 1-5", zone: "Europe/Berlin", at: 9 * time.Hour, isDue: func(d time.Time) bool { return d.Weekday() != time.Saturday && d.Weekday() != time.Sunday }},
		{cron: "59 23 28-31 * *", at: 23*time.Hour + 59*time.Minute, isDue: func(d time.Time) bool { return d.Day() >= 28 }},
	}
}

func isLeapDay(d time.Time) bool { return d.Day() == 29 && d.Month() == time.February }

// checkRuns checks that a trigger ran at the given times, and at no others.
func (w *simulatedNode) checkRuns(v *check.Verdict, s *expectation, want []time.Time) {
	w.t.Helper()
	got, fired := w.startsOf(v, s.id), v.Triggers[s.id].Fired
	if len(got) != len(want) || fired != len(want) {
		w.t.Errorf("%q has %d runs and fired %d times, want %d", s.cron, len(got), fired, len(want))
		return
	}
	for n := range want {
		if late := got[n].Sub(want[n]); late < 0 || late > time.Second {
			w.t.Errorf("%q: run %d began at %s, want %s", s.cron, n, got[n], want[n])
		}
	}
}

// checkRan checks that an item ran at its time.
func (w *simulatedNode) checkRan(v *check.Verdict, item string, at time.Time) {
	w.t.Helper()
	i := v.Items[item]
	if i == nil || i.Status != "Completed" || i.Started.Before(at) || i.Started.Sub(at) > 2*time.Second {
		w.t.Errorf("item %s is %+v, want it completed and started at %s", item, i, at)
	}
}

// TestAYear proves that a node runs triggers and items on the right days of a leap year: Mondays, ends of months, the
// leap day, weekdays at nine in Berlin, and a day that is 300 days ahead. WHOLE_DAYS sets another length.
func TestAYear(t *testing.T) {
	setting.Long(t)
	days := setting.Number(t, "WHOLE_DAYS", 367) // a leap year and a day
	simulate(t, day, func(w *simulatedNode) {
		from := time.Now()
		w.function()
		schedules := expectations()
		for _, s := range schedules {
			s.id = w.trigger(s.cron, func(in *api.TriggerInput) { in.TimeZone = &s.zone })
		}
		due := from.Add(min(300, time.Duration(days-1)) * day)
		item := w.item(due)
		w.until(from.Add(time.Duration(days)*day + time.Hour))
		v := w.judge()
		for _, s := range schedules {
			zone, err := time.LoadLocation(s.zone)
			w.must(err)
			w.checkRuns(v, s, calendar(from, time.Now(), zone, s.at, s.isDue))
		}
		w.checkRan(v, item, due)
	})
}

// TestLeapDays proves that a trigger for 29 February runs on each leap day of a century. 2100 has none. The node is off
// for most of the time, and runs only around the end of February.
func TestLeapDays(t *testing.T) {
	setting.Long(t)
	simulate(t, day, func(w *simulatedNode) {
		from := time.Now()
		w.function()
		s := expectation{cron: "0 0 29 2 *", isDue: isLeapDay}
		s.id = w.trigger(s.cron, nil)
		w.until(time.Date(2000, 3, 1, 0, 0, 0, 0, time.UTC))
		for year := 2004; year <= 2104; year += 4 {
			w.restartAfter(time.Date(year, 2, 28, 0, 0, 0, 0, time.UTC))
			now, err := w.client.Triggers().Get(w.t.Context(), s.id)
			w.must(err)
			want := time.Date(year, 2, 29, 0, 0, 0, 0, time.UTC)
			if year == 2100 {
				want = want.AddDate(4, 0, -1)
			}
			if next := now.NextRun.Std(); !next.Equal(want) {
				t.Errorf("in %d the next run is %s, want %s", year, next, want)
			}
			w.until(time.Date(year, 3, 2, 0, 0, 0, 0, time.UTC))
		}
		v := w.judge()
		w.checkRuns(v, &s, calendar(from, time.Now(), time.UTC, 0, s.isDue))
		if v.Openings != 27 {
			t.Errorf("the node had %d processes, want 27", v.Openings)
		}
	})
}

// TestLongOutages proves that a node that was off for months handles missed occurrences as catch_up and catch_up_window
// say, and runs an item that was due meanwhile at once.
func TestLongOutages(t *testing.T) {
	setting.Long(t)
	simulate(t, day, func(w *simulatedNode) {
		from := time.Now()
		w.function()
		policies := []*struct {
			expectation
			catchUp string
			window  time.Duration
		}{
			{expectation{cron: "0 8 * * *"}, "latest", 366 * day},
			{expectation{cron: "0 8 * * *"}, "latest", day},
			{expectation{cron: "0 8 * * *"}, "none", 366 * day},
			{expectation{cron: "0 8 * * 1"}, "latest", 366 * day},
			{expectation{cron: "0 8 * * 1"}, "latest", day},
			{expectation{cron: "0 8 * * 1"}, "none", day},
		}
		for _, p := range policies {
			p.at, p.isDue = 8*time.Hour, func(d time.Time) bool { return p.cron == "0 8 * * *" || d.Weekday() == time.Monday }
			p.id = w.trigger(p.cron, func(in *api.TriggerInput) {
				in.CatchUp, in.CatchUpWindow = &p.catchUp, new(p.window.String())
			})
		}
		missed, far := w.item(time.Date(2000, 3, 1, 0, 0, 0, 0, time.UTC)), w.item(from.Add(300*day))
		w.until(time.Date(2000, 2, 10, 12, 0, 0, 0, time.UTC))
		w.restartAfter(time.Date(2000, 3, 23, 7, 30, 0, 0, time.UTC)) // a Thursday
		back := time.Now()
		w.until(time.Date(2000, 3, 25, 9, 0, 0, 0, time.UTC))
		w.restartAfter(time.Date(2000, 10, 24, 7, 0, 0, 0, time.UTC)) // a Tuesday, 23 hours after the run of Monday
		w.until(from.Add(300*day + time.Hour))
		v := w.judge()
		w.checkRan(v, missed, back)
		w.checkRan(v, far, from.Add(300*day))
		for _, p := range policies {
			fired, skipped := len(calendar(from, time.Now(), time.UTC, p.at, p.isDue)), map[string]int{}
			for _, o := range w.outages {
				gap := calendar(o.From, o.To, time.UTC, p.at, p.isDue)
				switch {
				case o.To.Sub(gap[len(gap)-1]) > p.window:
					fired -= len(gap)
					skipped["expired"] += len(gap)
				case p.catchUp == "none":
					fired -= len(gap)
					skipped["missed"] += len(gap)
				default:
					fired -= len(gap) - 1
					skipped["missed"] += len(gap) - 1
				}
			}
			x := v.Triggers[p.id]
			if x.Fired != fired || x.Skipped["expired"] != skipped["expired"] || x.Skipped["missed"] != skipped["missed"] || len(w.startsOf(v, p.id)) != fired {
				t.Errorf("%q with catch_up %s, window %s: fired %d times, %d runs, skipped %v; want %d and %v",
					p.cron, p.catchUp, p.window, x.Fired, len(w.startsOf(v, p.id)), x.Skipped, fired, skipped)
			}
		}
	})
}
