package ledger_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/setting"
)

const daily = `"cron_schedule":"0 9 * * *"`

func TestEachTimeFollowsTheScheduleAsItWasThen(t *testing.T) {
	w := newWorld(t, `"cron_schedule":"0 9 * * 1-5","calendar":"bank"`)
	w.until("03-02 12:00")
	w.fails = true
	w.until("03-05 12:00")
	w.fails = false

	w.update(eventlog.EntityFunction, functionID, `"code":"x = 1"`)
	first := w.rerun(w.ledger().Rows[1].Run)
	w.end(first, true)
	second := w.rerun(first)
	w.end(second, false)

	w.pause("2026-03-10T09:00:00")
	paused := w.seq
	w.until("03-10 12:00")
	w.change(`"cron_schedule":"0 11 * * 1-5","time_zone":"Europe/Berlin"`)
	w.update(eventlog.EntityCalendar, calendarID, `"dates":["2026-03-02","2026-03-12"]`)
	w.until("03-12 12:00")
	w.backfill("2026-03-06", "2026-03-06")

	all := w.wantRows("03-02 09:00 completed", "03-03 09:00 rerun", "03-04 09:00 closed", "03-05 09:00 failed",
		"03-06 09:00 backfilled paused", "03-09 09:00 paused", "03-10 09:00 completed", "03-11 10:00 completed", "03-12 10:00 closed")
	want := api.LedgerTotals{Rows: 9, Completed: 3, Rerun: 1, Backfilled: 1, Failed: 1, Paused: 1, Closed: 2, Succeeded: 5, Missing: 2}
	if *all.Totals != want {
		t.Errorf("totals: %+v", all.Totals)
	}
	if row := all.Rows[1]; row.Run != second || row.FunctionVersion != 2 || row.Runs[0].FunctionVersion != 1 || len(row.Runs) != 3 {
		t.Errorf("rerun: %+v", row)
	}
	if row := all.Rows[5]; row.By != api.Admin || row.Note != "audit" || row.Seq != paused {
		t.Errorf("paused: %+v", row)
	}

	w.do(w.planMissing())
	w.change(`"cron_schedule":"@yearly"`)
	w.wantFired("03-05 09:00, 03-09 09:00")
	w.do(w.planMissing())
	w.wantFired("")
}

func TestAnOutageAndAnOverlapHaveARowForEachTime(t *testing.T) {
	w := newWorld(t, daily)
	w.now = at("03-03 10:00")
	w.hangs = true
	w.until("03-04 12:00")
	w.now = at("03-05 12:00")
	w.wantRows("03-01 09:00 skipped missed", "03-02 09:00 skipped missed", "03-03 09:00 open", "03-04 09:00 skipped overlap", "03-05 09:00 open")

	w.pause("")
	all := w.wantRows("03-01 09:00 skipped missed", "03-02 09:00 skipped missed", "03-03 09:00 canceled", "03-04 09:00 skipped overlap", "03-05 09:00 paused")
	if all.Rows[2].By != api.Admin || all.Rows[4].By != api.Admin || all.Totals.Missing != 5 {
		t.Errorf("%+v", all)
	}
}

func TestAMovedTimeKeepsItsRow(t *testing.T) {
	w := newWorld(t, `"cron_schedule":"0 9 7,8 * *","calendar":"bank","on_closed":"next"`)
	w.until("03-08 12:00")
	w.change(`"description":"a new phase"`)
	w.wantRows("03-07 09:00 closed on 03-09", "03-08 09:00 open on 03-09")

	w.fails = true
	w.until("03-10 12:00")
	w.fails = false
	w.update(eventlog.EntityCalendar, calendarID, `"closed":[]`)
	w.do(w.planMissing())
	w.wantFired("03-09 09:00")
	w.wantRows("03-07 09:00 closed on 03-09", "03-08 09:00 backfilled on 03-09")

	w.backfill("2026-03-08", "2026-03-08")
	if totals := w.ledger().Totals; totals.Duplicated != 1 {
		t.Errorf("%+v", totals)
	}
}

func TestAMovedRunThatAChangeDropsIsMissing(t *testing.T) {
	w := newWorld(t, `"cron_schedule":"0 9 7,8 * *","calendar":"bank","on_closed":"next"`)
	w.until("03-08 12:00")
	w.change(`"cron_schedule":"0 9 20 * *"`)
	changed := w.seq
	w.until("03-10 12:00")

	all := w.wantRows("03-07 09:00 closed", "03-08 09:00 skipped changed on 03-09")
	if all.Rows[1].Seq != changed {
		t.Errorf("%+v", all.Rows[1])
	}

	w.do(w.planMissing())
	w.wantFired("03-09 09:00")
	w.wantRows("03-07 09:00 closed", "03-08 09:00 backfilled changed on 03-09")
}

func TestAMovedRunThatGetsAnotherHourIsNotMissing(t *testing.T) {
	w := newWorld(t, `"cron_schedule":"0 9 7 * *","calendar":"bank","on_closed":"next"`)
	w.until("03-08 12:00")
	w.change(`"cron_schedule":"0 10 7 * *"`)
	w.until("03-10 12:00")
	w.wantRows("03-07 09:00 closed", "03-07 10:00 completed on 03-09")
}

func TestClocksThatChangeLoseNoRow(t *testing.T) {
	w := newWorld(t, `"cron_schedule":"30 2 25,29 3,10 *","time_zone":"Europe/Berlin"`)
	w.until("10-26 00:00")
	w.wantRows("03-25 01:30 completed", "03-29 01:00 completed", "10-25 00:30 completed")
}

func TestSkipsOfAClockThatWasAheadAreVoid(t *testing.T) {
	w := newWorld(t, daily+`,"catch_up":"none"`)
	w.now = at("06-01 12:00")
	w.until("06-01 12:00")
	w.now = at("03-01 12:00")
	w.resume()

	w.until("03-02 12:00")
	w.pause("")
	w.until("03-03 12:00")
	w.wantRows("03-01 09:00 skipped missed", "03-02 09:00 completed", "03-03 09:00 paused")
}

func TestALedgerHasAllLivesOfATrigger(t *testing.T) {
	w := newWorld(t, daily)
	w.until("03-01 12:00")
	w.backfill("2026-02-28", "2026-02-28")
	w.do(command.Delete{By: w.by(), Entity: eventlog.EntityTrigger, ID: triggerID}, nil)
	w.until("03-03 12:00")
	w.wantRows("02-28 09:00 backfilled", "03-01 09:00 completed")

	w.createTrigger(`"cron_schedule":"@every 20h","active":false,"overlap":"allow"`)
	for range 3 {
		w.do(command.NewRunTrigger(w.by(), api.TriggerRun{ID: triggerID}, w.newRun()))
	}
	w.until("03-04 12:00")

	all := w.wantRows("02-28 09:00 backfilled", "03-01 09:00 completed", "03-04 08:00 paused")
	if !all.Rows[0].Unplanned || len(all.Manual) != 3 {
		t.Errorf("%+v", all)
	}
}

func TestChangesAreThoseOfTheRecordsInUse(t *testing.T) {
	w := newWorld(t, daily+`,"calendar":"bank","data":{"iban":1}`)
	w.update(eventlog.EntityFunction, otherID, `"description":"before"`)
	w.update(eventlog.EntityFunction, functionID, `"code":"x = 1"`)
	w.update(eventlog.EntityCalendar, calendarID, `"closed":["sun"]`)
	w.change(`"data":{"iban":2}`)
	w.change(`"function":"other","calendar":null`)
	w.update(eventlog.EntityFunction, functionID, `"code":"x = 2"`)
	w.update(eventlog.EntityCalendar, calendarID, `"closed":[]`)
	w.update(eventlog.EntityFunction, otherID, `"description":"after"`)

	var got []string
	for _, change := range w.ledger().Changes[1:] {
		for _, f := range change.Fields {
			got = append(got, fmt.Sprintf("%s %s %.13s>%.13s %t", change.Name, f.Field, []byte(f.Old), []byte(f.New), f.Omitted))
		}
	}
	want := []string{
		`pay code > true`, `pay version 1>2 false`, `bank closed ["sat","sun"]>["sun"] false`, `payroll data {"iban":1}>{"iban":2} false`,
		`payroll calendar {"id":"cal_00> false`, `payroll function {"id":"fun_00>{"id":"fun_00 false`, `payroll on_closed "skip">"" false`,
		`other description "before">"after" false`,
	}
	if !slices.Equal(got, want) {
		t.Error(strings.Join(got, "\n"))
	}
}

func TestChangesNameTheProjectWithoutItsHashes(t *testing.T) {
	w := newWorld(t, daily)
	for n := range uint64(2) {
		applied := &eventlog.Updated{Changes: fmt.Appendf(nil, `{"applied":{"project":"shop","sent":{"code":"%d"}}}`, n)}
		w.fold([]eventlog.Event{{Entity: eventlog.EntityFunction, Subject: functionID, Revision: 2 + n, Time: w.now, Actor: api.Admin, Data: applied}})
	}

	changes := w.ledger().Changes[1:]
	if len(changes) != 1 || string(api.JSON(changes[0].Fields)) != `[{"field":"project","new":"shop"}]` {
		t.Errorf("%s", api.JSON(changes))
	}
}

func TestNewZoneRulesKeepTheEarlierSchedule(t *testing.T) {
	w := newWorld(t, daily)
	w.until("03-01 12:00")
	w.pause("")
	w.until("03-02 12:00")
	w.resume()
	w.change(`"cron_schedule":"0 11 * * *"`)

	rescheduled := &eventlog.TriggerRescheduled{NextRun: at("03-03 11:00")}
	revision := w.state.Trigger(triggerID).Revision + 1
	w.fold([]eventlog.Event{{Entity: eventlog.EntityTrigger, Subject: triggerID, Revision: revision, Time: w.now, Actor: eventlog.System, Data: rescheduled}})
	w.until("03-03 12:00")

	w.wantRows("03-01 09:00 completed", "03-02 09:00 paused", "03-03 11:00 completed")
}

func TestChangesIncludeTheFunctionsOfAnAutomation(t *testing.T) {
	const flow = "aut_0000000000000001"
	w := newWorld(t, daily)
	w.create(eventlog.EntityAutomation, flow, `"name":"flow","steps":[{"name":"a","function":"other"}]`)
	w.change(`"automation":"flow"`)
	for n := range 2 {
		w.update(eventlog.EntityFunction, otherID, fmt.Sprintf(`"code":"x = %d"`, n))
		w.update(eventlog.EntityFunction, functionID, fmt.Sprintf(`"code":"x = %d"`, n))
		w.update(eventlog.EntityAutomation, flow, `"steps":[{"name":"a","function":"pay"}]`)
	}

	var got []string
	for _, change := range w.ledger().Changes {
		got = append(got, change.Name)
	}
	if !slices.Equal(got, []string{"payroll", "payroll", "other", "flow", "pay"}) {
		t.Error(got)
	}
}

func TestMissingSkipsATimeThatIsRerunBeforeItsTurn(t *testing.T) {
	for _, saved := range []bool{false, true} {
		w := newWorld(t, daily)
		w.fails = true
		w.until("03-05 12:00")
		w.change(`"cron_schedule":"0 10 * * *"`)
		w.backfill("2026-03-05", "2026-03-05")
		rows := w.ledger().Rows
		w.do(w.planMissing())

		w.rerun(rows[0].Run) // it stays open
		w.end(w.rerun(rows[1].Run), true)
		failed := w.rerun(rows[2].Run)
		w.end(failed, true)
		w.end(w.rerun(failed), false)
		w.end(w.rerun(rows[4].Run), false) // of the backfill at 10:00
		if saved {
			w.ledger()
		}

		w.wantFired("03-02 09:00, 03-04 09:00")
	}
}

func TestMissingRefusesAListFromBeforeAnotherBackfill(t *testing.T) {
	w := newWorld(t, daily+`,"active":false`)
	w.until("03-01 12:00")
	w.change(`"cron_schedule":"0 10 * * *","active":true`)

	late, err := w.planMissing()
	w.must(err)
	w.backfill("2026-03-01", "")

	if _, err := command.Decide(w.state, late); !api.Is(err, api.Conflict) {
		t.Errorf("got %v, want a conflict", err)
	}
}

func TestWorkIsBoundedForAScheduleOfEverySecond(t *testing.T) {
	setting.Long(t)
	w := newWorld(t, `"cron_schedule":"@every 1s","active":false`)
	w.until("12-31 00:00")

	first := w.page("", 10)
	if got := first.Totals; got.Paused != api.LedgerTotalsMax || got.Until != at("03-01 00:00")+api.LedgerTotalsMax*1000 {
		t.Errorf("%+v", got)
	}
	if next := w.page(first.Next, 10); next.Rows[0].Time != first.Rows[9].Time+1000 {
		t.Errorf("the second page begins at %v", next.Rows[0].Time)
	}
	if _, err := w.planMissing(); !strings.Contains(fmt.Sprint(err), "2026-03-01T00:50:00") {
		t.Errorf("got %v, want the end of a period that fits", err)
	}
}

// BenchmarkYear measures the calculation for a daily schedule with a zone and a calendar. testing/bench measures a large store.
func BenchmarkYear(b *testing.B) {
	w := newWorld(b, daily+`,"time_zone":"Europe/Berlin","calendar":"bank","on_closed":"next"`)
	w.workUntil(eventlog.TimeOf(w.now.Std().AddDate(1, 0, 0)))

	for b.Loop() {
		if rows := w.page("", api.PageMax).Rows; len(rows) != 365 {
			b.Fatalf("%d rows", len(rows))
		}
	}
}
