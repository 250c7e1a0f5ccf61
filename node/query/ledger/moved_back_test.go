package ledger_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query/ledger"
)

// onThe8th is due on Friday, 6 March, for the Sunday after it.
const onThe8th = `"cron_schedule":"0 9 8 * *","calendar":"bank","on_closed":"previous"`

func (w *world) wantAllFired(want string) {
	w.t.Helper()
	if got := strings.Join(w.fired, ", "); got != want {
		w.t.Errorf("fired %q, want %q", got, want)
	}
}

func TestARunThatMovedBackHasItsRowAtOnce(t *testing.T) {
	w := newWorld(t, onThe8th)
	w.until("03-06 08:00")
	w.wantRows()

	w.fails = true
	w.until("03-06 12:00")
	w.wantRows("03-08 09:00 failed on 03-06")
	w.must(w.read(func(l *ledger.Ledger) error {
		_, err := l.Row(t.Context(), "2026-03-08")
		return err
	}))

	w.fails = false
	w.do(w.planMissing())
	w.wantFired("03-06 09:00")
	w.wantRows("03-08 09:00 backfilled on 03-06")
}

func TestTimesThatMoveBackToOneDayShareARun(t *testing.T) {
	w := newWorld(t, `"cron_schedule":"0 9 3,4,7,8 * *","calendar":"bank","on_closed":"previous"`)
	w.until("03-10 12:00")
	w.wantRows("03-03 09:00 completed", "03-04 09:00 closed on 03-03", "03-07 09:00 completed on 03-06", "03-08 09:00 closed on 03-06")
}

func TestNoChangeOfDaysRepeatsARunThatMovedBack(t *testing.T) {
	for name, change := range map[string]func(*world){
		"the day opens":        func(w *world) { w.update(eventlog.EntityCalendar, calendarID, `"closed":[]`) },
		"the day before opens": func(w *world) { w.update(eventlog.EntityCalendar, calendarID, `"closed":["sun"]`) },
		"runs move forward":    func(w *world) { w.change(`"on_closed":"next"`) },
		"the calendar goes":    func(w *world) { w.change(`"calendar":null,"catch_up":"all"`) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, onThe8th)
			w.until("03-06 12:00")
			change(w)
			w.until("04-09 00:00")
			w.wantAllFired("03-06 09:00, 04-08 09:00")
			w.wantRows("03-08 09:00 completed on 03-06", "04-08 09:00 completed")
		})
	}
}

func TestANewExpressionRunsBeforeATimeThatMovedBack(t *testing.T) {
	w := newWorld(t, onThe8th)
	w.until("03-06 12:00")
	w.change(`"cron_schedule":"0 15,16 * * *"`)
	w.until("03-07 00:00")
	w.wantAllFired("03-06 09:00, 03-06 15:00, 03-06 16:00")
}

func TestNewTimesDoNotRepeatARunThatMovedBack(t *testing.T) {
	for _, fields := range []string{
		`"cron_schedule":"0 17 8 * *"`,
		`"cron_schedule":"0 8 8 * *","on_closed":"next"`,
		`"time_zone":"Europe/Berlin","calendar":null`,
		`"cron_schedule":"0 8 8 * *"`,
		`"on_closed":"next"`,
	} {
		w := newWorld(t, onThe8th)
		w.until("03-06 12:00")
		w.change(fields)
		w.until("03-20 00:00")
		w.wantAllFired("03-06 09:00")
	}
}

func TestARunNeverMovesIntoThePastSilently(t *testing.T) {
	const closeFriday = `"dates":["2026-03-06"]`

	w := newWorld(t, onThe8th)
	w.until("03-05 12:00")
	c, err := command.NewUpdate(w.by(), eventlog.EntityCalendar, command.ReadBody([]byte(`{"id":"`+calendarID+`",`+closeFriday+`}`)), "")
	w.must(err)
	if _, err := command.Decide(w.state, c); !api.Is(err, api.Conflict) {
		t.Fatalf("got the error %v, want conflict", err)
	}

	w.pause("")
	w.update(eventlog.EntityCalendar, calendarID, closeFriday)
	w.resume()
	w.wantRows("03-08 09:00 skipped changed on 03-05")

	w.do(w.planMissing())
	w.wantFired("03-05 09:00")
}

func TestADailyScheduleThatMovesBackCanGetAHolidayToday(t *testing.T) {
	w := newWorld(t, daily+`,"calendar":"bank","on_closed":"previous"`)
	w.until("03-03 08:00")
	w.update(eventlog.EntityCalendar, calendarID, `"dates":["2026-03-03"]`)
	w.until("03-04 12:00")
	w.wantAllFired("03-02 09:00, 03-04 09:00")
}

func TestAPauseAndAnOutageCountAtTheEarlierTime(t *testing.T) {
	w := newWorld(t, onThe8th)
	w.pause("2026-03-07")
	w.until("03-10 12:00")
	w.wantRows("03-08 09:00 paused on 03-06")

	for back, want := range map[string]string{"03-07 08:00": "completed", "03-07 10:00": "skipped expired"} {
		w = newWorld(t, onThe8th)
		w.now = at(back)
		w.until("03-10 12:00")
		w.wantRows("03-08 09:00 " + want + " on 03-06")
	}
}

func TestABackfillCountsARunThatMovedBackForItsOwnDay(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"2026-01-01", "2026-01-31", "01-01 09:00"},
		{"2026-02-01", "2026-02-28", "01-30 09:00"},
		{"2026-01-30T09:00:00Z", "2026-01-30T09:00:00Z", "01-30 09:00"},
		{"2026-02-02", "", "02-27 09:00"},
	} {
		w := newWorld(t, `"cron_schedule":"0 9 1 * *","calendar":"bank","on_closed":"previous"`)
		w.backfill(c.from, c.to)
		w.wantAllFired(c.want)
	}
}
