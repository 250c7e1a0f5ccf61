package scheduler_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

const calendarID = eventlog.PrefixCalendar + "0000000000000001"

// made runs a command that was just read from a request.
func (h *harness) made(c command.Command, err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
	h.do(c)
}

func (h *harness) update(entity eventlog.Entity, id, fields string) {
	h.t.Helper()
	body := command.ReadBody(fmt.Appendf(nil, `{"id":%q,%s}`, id, fields))
	h.made(command.NewUpdate(h.by("admin"), entity, body, h.NewRunID(eventlog.PartitionOf(entity, id))))
}

// story tells the events of the trigger after its creation, with times in seconds. "20@35" fires the occurrence of 20 at 35.
func (h *harness) story(begun time.Time) string {
	var told []string
	second := func(at eventlog.Time) int { return int(at.Std().Sub(begun) / time.Second) }
	for _, c := range h.commits() {
		events, _ := eventlog.Decode(c.Body)
		for _, e := range events {
			switch d := e.Data.(type) {
			case *eventlog.TriggerFired:
				told = append(told, fmt.Sprintf("%d@%d", second(d.ScheduledFor), second(e.Time)))
			case *eventlog.TriggerSkipped:
				told = append(told, fmt.Sprintf("%s:%d-%d", d.Reason, second(d.From), second(d.To)))
			default:
				if e.Subject == triggerID && !e.Creates() {
					told = append(told, strings.TrimPrefix(string(e.Type()), "belfry.trigger."))
				}
			}
		}
	}
	return strings.Join(told, " ")
}

// The trigger is due every 10 s from midnight on Saturday, 1 January 2000. After an outage, runs start with the executor's next heartbeat.
func TestTriggerPolicies(t *testing.T) {
	setting.Long(t)
	const s = time.Second
	type steps = map[time.Duration]func(*harness)
	update := func(fields string) func(*harness) {
		return func(h *harness) { h.update(eventlog.EntityTrigger, triggerID, fields) }
	}
	down := func(d time.Duration) func(*harness) { return func(h *harness) { h.Stop(); time.Sleep(d); h.boot() } }
	pause := func(until string) func(*harness) {
		return func(h *harness) {
			h.made(command.NewPauseTrigger(h.by("admin"), api.Pause{ID: triggerID, Until: until}))
		}
	}
	backfill := func(h *harness) {
		h.made(command.NewBackfillTrigger(h.by("admin"), api.TriggerBackfill{ID: triggerID, From: "1999-12-31T23:59:30", To: "1999-12-31"}))
	}
	cancel := func(h *harness) {
		h.made(command.NewBackfillTrigger(h.by("admin"), api.TriggerBackfill{ID: triggerID, Cancel: true}))
	}
	days := func(closed string) func(*harness) {
		return func(h *harness) { h.update(eventlog.EntityCalendar, calendarID, `"closed":[`+closed+`]`) }
	}
	const queue, all, bank = `,"overlap":"queue"`, `,"catch_up":"all"`, `,"calendar":"bank"`
	for _, test := range []struct {
		name, fields, cron string
		takes, end         time.Duration
		steps              steps
		want               string
	}{
		{"queue runs the newest occurrence when the run ends", queue, "", 25 * s, 36 * s, nil, "10@10 overlap:20-20 30@35"},
		{"an occurrence that has waited is not missed", queue + `,"catch_up":"none"`, "10,20 0 * * * *", 45 * s, 56 * s, nil, "10@10 20@55"},
		{"an occurrence waits through a restart", queue, "", 15 * s, 26 * s, steps{21 * s: down(0)}, "10@10 20@25"},
		{"queue misses the occurrences of an outage", queue + `,"catch_up":"none"`, "", s, 46 * s, steps{12 * s: down(33 * s)}, "10@10 missed:20-30 40@45"},
		{"all runs each missed occurrence in turn", all, "", s, 39 * s, steps{s: down(34*s + s/2)}, "10@35 20@37 30@38"},
		{"all with allow runs them at once", all + `,"overlap":"allow"`, "", s, 39 * s, steps{s: down(34 * s)}, "10@35 20@35 30@35"},
		{"all keeps to its window", all + `,"catch_up_window":"1m"`, "", 9 * s, 86 * s, steps{s: down(84 * s)}, "expired:10-20 30@85"},
		{"an update keeps waiting occurrences", all, "", 25 * s, 36 * s, steps{31 * s: update(`"name":"new"`)}, "10@10 updated 20@35"},
		{"a new schedule skips them", all, "", 25 * s, 36 * s, steps{31 * s: update(`"cron_schedule":"@daily"`)}, "10@10 changed:20-30 updated"},
		{"a pause skips them", queue, "", 25 * s, 36 * s, steps{31 * s: pause("")}, "10@10 paused:20-30 paused"},
		{"a pause ends before the occurrence of that time", "", "", s, 31 * s, steps{s: pause("2000-01-01T00:00:30")}, "paused resumed 30@30"},
		{"a pause gets another end", "", "", s, 31 * s, steps{s: pause("2000-01-01T00:00:20"), 2 * s: pause("")}, "paused paused"},
		{"a pause ends during an outage", all, "", s, 39 * s, steps{s: pause("2000-01-01T00:00:15"), 2 * s: down(33*s + s/2)}, "paused resumed 20@35 30@37"},
		{
			"a live occurrence waits for the run of a backfill, and goes first", "", "", 4 * s, 19 * s, steps{3 * s: backfill},
			"backfill_started -30@3 -20@7 10@11 -10@15 backfill_ended",
		},
		{
			"a backfill goes on after a restart", "", "", 2 * s, 9 * s, steps{s: backfill, 2 * s: down(0)},
			"backfill_started -30@1 -20@3 -10@5 backfill_ended",
		},
		{"a backfill waits during a pause", "", "", 2 * s, 9 * s, steps{s: backfill, 2 * s: pause("2000-01-01T00:00:08")}, "backfill_started -30@1 paused resumed -20@8"},
		{"a backfill is canceled", "", "", 2 * s, 9 * s, steps{s: backfill, 2 * s: cancel}, "backfill_started -30@1 backfill_ended"},
		{"a new schedule ends a backfill", "", "", 2 * s, 9 * s, steps{s: backfill, 2 * s: update(`"cron_schedule":"@daily"`)}, "backfill_started -30@1 backfill_ended updated"},
		{"an interval is backfilled before its anchor", "", "@every 20s", s, 9 * s, steps{s: backfill}, "backfill_started -20@1 backfill_ended"},
		{"a calendar closes today and opens it again", bank, "", s, 41 * s, steps{15 * s: days(`"sat"`), 35 * s: days(``)}, "10@10 rescheduled rescheduled 40@40"},
		{"a trigger loses its calendar", bank, "", s, 21 * s, steps{s: days(`"sat"`), 15 * s: update(`"calendar":""`)}, "rescheduled updated 20@20"},
		{"closing its day ends a backfill", bank, "", 2 * s, 9 * s, steps{s: backfill, 2 * s: days(`"fri"`)}, "backfill_started -30@1 rescheduled backfill_ended"},
		{
			"it does so after a pause", bank, "", 3 * s, 9 * s, steps{s: backfill, 2 * s: pause("2000-01-01T00:00:08"), 3 * s: days(`"fri"`)},
			"backfill_started -30@1 paused resumed backfill_ended",
		},
		{"closing another day does not", bank, "", 2 * s, 9 * s, steps{s: backfill, 2 * s: days(`"mon"`)}, "backfill_started -30@1 rescheduled -20@3 -10@5 backfill_ended"},
		{"waiting occurrences expire", queue + `,"catch_up_window":"1m"`, "", 85 * s, 91 * s, nil, "10@10 expired:20-20 expired:30-30"},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h, begun := newHarness(t, memlog.Faults{}), time.Now()
				h.store, h.saveRows = store.InMemory(), 1
				h.boot()
				defer func() { h.Stop() }()
				defer h.startExecutor("local", "i1", 4, succeed(test.takes)).kill()
				h.createFunction("hello", "code")
				h.made(command.NewCreate(h.by("admin"), eventlog.EntityCalendar, []byte(`{"name":"bank"}`), calendarID))
				body := fmt.Appendf(nil, `{"name":"t","function":"hello","cron_schedule":%q%s}`, cmp.Or(test.cron, "*/10 * * * * *"), test.fields)
				h.made(command.NewCreate(h.by("admin"), eventlog.EntityTrigger, body, triggerID))
				for at := s; at <= test.end; at += s {
					if step := test.steps[at]; step != nil {
						time.Sleep(time.Until(begun.Add(at)))
						step(h)
					}
				}
				time.Sleep(time.Until(begun.Add(test.end + s/2)))
				if got := h.story(begun); got != test.want {
					t.Errorf("the events are\n%s, want\n%s", got, test.want)
				}
				h.judge()
			})
		})
	}
}

func TestACalendarReschedulesManyTriggers(t *testing.T) {
	setting.Long(t)
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		h.made(command.NewCreate(h.by("admin"), eventlog.EntityCalendar, []byte(`{"name":"bank"}`), calendarID))
		var creates []command.Command
		for n := range 3000 {
			creates = append(creates, h.newTrigger(fmt.Sprintf("%016d", n), "0 9 * * *", "hello", func(in *api.TriggerInput) { in.Calendar = &api.RefInput{IDOrName: "bank"} }))
		}
		h.do(creates...)
		h.update(eventlog.EntityCalendar, calendarID, `"closed":["sat","sun"]`)
		time.Sleep(time.Second)
		monday, moved := eventlog.TimeOf(time.Date(2000, 1, 3, 9, 0, 0, 0, time.UTC)), 0
		err := h.Read(t.Context(), func(s *projection.State) {
			for _, trigger := range s.TriggersOn(calendarID) {
				if trigger.NextRun == monday {
					moved++
				}
			}
		})
		if err != nil || moved != len(creates) {
			t.Errorf("%d of %d triggers run next on Monday: %v", moved, len(creates), err)
		}
	})
}
