package ledger_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query/ledger"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

const (
	triggerID  = "sts_0000000000000001"
	calendarID = "cal_0000000000000001"
	functionID = "fun_0000000000000001"
	otherID    = "fun_0000000000000002"
	dayAndTime = "01-02 15:04"
)

// world decides the product's commands for one trigger, with a clock that tests set. It begins on Sunday, 1 March 2026.
type world struct {
	t     testing.TB
	state *projection.State
	store *store.Store
	zones zone.Database
	now   eventlog.Time
	seq   uint64
	runs  int
	fails bool     // the runs that the trigger fires
	hangs bool     // likewise: they stay open
	fired []string // their times
}

func newWorld(t testing.TB, trigger string) *world {
	w := &world{t: t, now: at("03-01 00:00")}

	var err error
	w.store, err = store.InMemory().Open(slog.New(slog.DiscardHandler), func() {})
	w.must(err)
	t.Cleanup(w.store.Close)
	w.state, err = projection.Open(w.store.Rows())
	w.must(err)

	w.fold(command.Elected(command.BySystem(w.now), "local", w.state, eventlog.NodeElected{Process: "p", Stream: "s"}))
	w.create(eventlog.EntityFunction, functionID, `"name":"pay","code":"pass"`)
	w.create(eventlog.EntityFunction, otherID, `"name":"other","code":"pass"`)
	w.create(eventlog.EntityCalendar, calendarID, `"name":"bank","closed":["sat","sun"],"dates":["2026-03-04"]`)
	w.createTrigger(trigger)
	return w
}

func at(text string) eventlog.Time {
	moment, err := time.Parse("2006-"+dayAndTime, "2026-"+text)
	if err != nil {
		panic(err)
	}
	return eventlog.TimeOf(moment)
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) by() command.By {
	return command.By{User: api.Admin, Now: w.now, CauseIndex: -1, Zones: w.zones.Load}
}

func (w *world) system() command.By {
	by := w.by()
	by.User = eventlog.System
	return by
}

func (w *world) newRun() string {
	w.runs++
	return fmt.Sprintf("run_%016d", w.runs)
}

func (w *world) fold(events []eventlog.Event) {
	w.seq++
	for n := range events {
		w.state.Evolve(&events[n], projection.At{Seq: w.seq, Node: "local"})
	}
	w.state.Advance(w.seq, fmt.Sprint(w.seq))
}

func (w *world) do(c command.Command, err error) {
	w.t.Helper()
	w.must(err)
	events, err := command.Decide(w.state, c)
	w.must(err)
	w.fold(events)
}

func (w *world) create(entity eventlog.Entity, id, fields string) {
	w.do(command.NewCreate(w.by(), entity, fmt.Appendf(nil, `{"id":%q,%s}`, id, fields), id))
}

func (w *world) createTrigger(fields string) {
	w.create(eventlog.EntityTrigger, triggerID, `"name":"payroll","function":"pay",`+fields)
}

func (w *world) update(entity eventlog.Entity, id, fields string) {
	w.do(command.NewUpdate(w.by(), entity, command.ReadBody(fmt.Appendf(nil, `{"id":%q,%s}`, id, fields)), w.newRun()))
}

func (w *world) change(fields string) { w.update(eventlog.EntityTrigger, triggerID, fields) }

func (w *world) pause(until string) {
	w.do(command.NewPauseTrigger(w.by(), api.Pause{ID: triggerID, Reason: "audit", Until: until}))
}

func (w *world) resume() { w.do(command.NewResumeTrigger(w.by(), api.Pause{ID: triggerID})) }

// until lets the scheduler work up to a time.
func (w *world) until(text string) { w.workUntil(at(text)) }

func (w *world) workUntil(end eventlog.Time) {
	for t := w.state.Trigger(triggerID); t != nil && t.Wakes() != 0 && t.Wakes() <= end; {
		w.now = max(w.now, t.Wakes())
		run := w.newRun()
		w.do(command.FireTrigger{By: w.system(), ID: triggerID, Run: run}, nil)

		job := w.state.Job(run)
		if job != nil {
			w.fired = append(w.fired, job.RunDateTime.Std().Format(dayAndTime))
		}
		if job != nil && !w.hangs {
			w.end(run, w.fails)
		}
	}
	w.now = end
}

func (w *world) end(run string, fails bool) {
	w.do(command.ClaimJob{By: w.system(), ID: run, Executor: "x", Incarnation: "i", Pool: "default"}, nil)

	finish := command.FinishAttempt{By: w.system(), ID: run, Attempt: 1, Executor: "x", Incarnation: "i", Ending: command.EndedCompleted}
	if fails {
		finish.Ending = command.EndedFailed
		finish.Error = eventlog.Error{Type: "KeyError", Message: "iban"}
	}
	w.do(finish, nil)
}

func (w *world) rerun(of string) string {
	run := w.newRun()
	w.do(command.NewRetry(w.by(), api.Call{Repeat: true}, w.state.Job(of), run))
	return run
}

func (w *world) backfill(from, to string) {
	w.do(command.NewBackfillTrigger(w.by(), api.TriggerBackfill{ID: triggerID, From: from, To: to}))
	w.workUntil(w.now)
}

// planMissing returns the command that backfills all that is missing now.
func (w *world) planMissing() (command.BackfillTrigger, error) {
	c := command.BackfillTrigger{By: w.by(), Request: api.TriggerBackfill{ID: triggerID, Missing: true}}
	c.LastBackfillRun = w.state.Trigger(triggerID).Backfill.Run

	err := w.read(func(l *ledger.Ledger) (err error) {
		missing, err := l.Missing(w.t.Context(), "2026-01-01", "")
		if err == nil {
			c.Missing = &missing.MissingTimes
			c.OtherRuns = missing.Warning()
		}
		return err
	})
	return c, err
}

// wantFired lets the scheduler do what is due now.
func (w *world) wantFired(want string) {
	w.t.Helper()
	w.fired = nil
	w.workUntil(w.now)
	if got := strings.Join(w.fired, ", "); got != want {
		w.t.Errorf("fired %q, want %q", got, want)
	}
}

func (w *world) read(use func(*ledger.Ledger) error) error {
	_, err := w.store.SaveAll(w.state)
	w.must(err)

	return w.store.View(func(v *projection.Snapshot) error {
		l, err := ledger.Open(w.t.Context(), v, triggerID, w.zones.Load, w.now)
		if err != nil {
			return err
		}
		return use(l)
	})
}

func (w *world) page(cursor string, limit int) (page *api.Ledger) {
	w.must(w.read(func(l *ledger.Ledger) (err error) {
		page, err = l.Page(w.t.Context(), api.TriggerLedger{From: "2026-01-01", Cursor: cursor}, limit)
		return err
	}))
	return page
}

// ledger joins small pages.
func (w *world) ledger() *api.Ledger {
	all := w.page("", 2)
	for next := all.Next; next != ""; {
		page := w.page(next, 2)
		all.Rows = append(all.Rows, page.Rows...)
		all.Manual = append(all.Manual, page.Manual...)
		all.Changes = append(all.Changes, page.Changes...)
		next = page.Next
	}
	return all
}

// wantRows compares each row's time, outcome, reason and move.
func (w *world) wantRows(want ...string) *api.Ledger {
	w.t.Helper()
	all := w.ledger()

	var got []string
	for _, row := range all.Rows {
		text := row.Time.Std().Format(dayAndTime) + " " + row.Outcome
		if row.Reason != "" && row.Reason != row.Outcome {
			text += " " + row.Reason
		}
		if row.MovedTo != 0 {
			text += " on " + row.MovedTo.Std().Format("01-02")
		}
		got = append(got, text)
	}

	if strings.Join(got, ", ") != strings.Join(want, ", ") || all.Totals.Rows != len(got) {
		w.t.Fatalf("the totals count %d rows:\n got %q\nwant %q", all.Totals.Rows, got, want)
	}
	return all
}
