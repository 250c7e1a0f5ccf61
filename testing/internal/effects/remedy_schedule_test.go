package effects_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

const (
	// Each schedule has a function of the same name.
	dailyName    = "daily1"
	frequentName = "frequent1"

	// firstDay is where backfills begin to give the daily schedule a past.
	firstDay = "2025-01-01"
	// homeHour is the hour at which a seed begins in its first time zone. So no seed crosses midnight there.
	homeHour = 2
)

// schedule is what the operator knows of a schedule.
type schedule struct {
	name  string
	shape string // of its code: see testdata/payroll.py

	// Only the daily schedule has these.
	home     *time.Location // its first time zone
	hasMoved bool           // to another time zone
	weeks    int            // counts the weeks from firstDay in which it was backfilled
}

func (o *operator) schedules() []*schedule { return []*schedule{o.daily, o.frequent} }

func (o *operator) drawSchedule() *schedule { return pick(o.model, o.daily, o.daily, o.frequent) }

// zoneAt returns a time zone in which it is now this hour.
func zoneAt(hour int) *time.Location {
	offset := (hour-time.Now().UTC().Hour()+36)%24 - 12
	return time.FixedZone(fmt.Sprintf("Etc/GMT%+d", -offset), offset*3600)
}

// dailySoon returns a daily cron expression that is due in a moment.
func dailySoon(zone *time.Location) string {
	return time.Now().Add(2 * time.Second).In(zone).Format("5 4 15 * * *")
}

func fromNow(d time.Duration) string { return time.Now().Add(d).UTC().Format(time.RFC3339) }

// createSchedules creates one schedule whose work is a local day, and one whose work is a second.
func (o *operator) createSchedules() {
	o.daily = &schedule{name: dailyName, shape: pick(o.model, "plain", "steps", "calls"), home: zoneAt(homeHour)}
	o.createSchedule(o.daily, "%F", fields{"cron_schedule": dailySoon(o.daily.home), "time_zone": o.daily.home.String()})

	o.frequent = &schedule{name: frequentName, shape: pick(o.model, "plain", "steps", "sleep")}
	o.createSchedule(o.frequent, "%T", fields{"cron_schedule": "0 0 1 1 *", "starts_at": fromNow(time.Hour)})
	o.extendFrequent()
}

func (o *operator) createSchedule(s *schedule, workFormat string, times fields) {
	o.do("trigger.create", merged(times, fields{
		"name": s.name, "function": s.name, "running_user": o.owner(), "data": fields{"work": s.name + "@" + workFormat, "shape": s.shape},
		"overlap": pick(o.model, "skip", "queue", "allow"), "catch_up": pick(o.model, "latest", "all"), "catch_up_window": "1m",
	}))
}

// extendFrequent gives the frequent schedule three more due times. On a busy machine, they may have passed already.
func (o *operator) extendFrequent() {
	times := fields{"id": frequentName, "cron_schedule": "* * * * * *", "starts_at": fromNow(time.Second), "ends_at": fromNow(3 * time.Second)}
	o.do("trigger.update", times, api.InvalidTime)
}

func (o *operator) pauseFrequent() {
	o.extendFrequent()
	o.do("trigger.pause", fields{"id": frequentName})
	time.Sleep(1500 * time.Millisecond) // a due time passes

	o.readFailures()
	o.do("trigger.resume", fields{"id": frequentName})
}

// backfillNewDays runs three days that have never run. Sometimes a change of the schedule ends the backfill early.
func (o *operator) backfillNewDays() {
	first, err := time.Parse(time.DateOnly, firstDay)
	o.node.must(err)

	o.daily.weeks++
	from := first.AddDate(0, 0, 7*o.daily.weeks)
	days := fields{"id": dailyName, "from": from.Format(time.DateOnly), "to": from.AddDate(0, 0, 2).Format(time.DateOnly)}
	o.do("trigger.backfill", days, api.Conflict)

	if o.daily.weeks > 1 && o.chance(40) {
		pick(o.model, o.moveHour, o.moveZone)()
	}
}

// moveToNow makes the daily schedule due once more today. It must not run if the day has had its run.
func (o *operator) moveToNow() {
	if !o.daily.hasMoved {
		o.changeDaily("--cron", dailySoon(o.daily.home))
	}
}

// moveHour chooses an hour that does not come during the test, in any of its time zones.
func (o *operator) moveHour() {
	o.changeDaily("--cron", pick(o.model, "0 0 * * *", "0 12 * * *", "0 23 * * *"))
}

func (o *operator) moveZone() {
	o.daily.hasMoved = true
	o.changeDaily("--time-zone", zoneAt(homeHour+pick(o.model, 6, 18)).String())
}

func (o *operator) changeDaily(flag, value string) {
	output, succeeded := o.belfry("trigger", "update", dailyName, flag, value)
	if !succeeded {
		o.t.Fatal(output)
	}
}

func (o *operator) ledger(s *schedule) api.Ledger {
	return ask[api.Ledger](o.node, "trigger.ledger", fields{"id": s.name, "from": firstDay, "limit": 1000})
}

func (o *operator) drawMissing(s *schedule) (api.LedgerRow, bool) {
	missing := slices.DeleteFunc(o.ledger(s).Rows, func(row api.LedgerRow) bool { return !row.Missing })
	return pick(o.model, missing...), len(missing) > 0
}

// backfillMissing returns the command that runs all missing times in the retained history.
func (o *operator) backfillMissing(s *schedule) string {
	from := firstDay
	if unknown := o.ledger(s).Unknown; unknown != nil {
		from = (unknown.To + 1).String()
	}
	return "belfry trigger backfill " + s.name + " --missing --from " + from
}
