package ledger_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/setting"
)

// The simulation lasts hours. This test has weeks with moved times and a change of the clocks. LEDGER_SEEDS sets how many.
func TestRandomWeeksAreAccountedFor(t *testing.T) {
	for seed := range setting.Number(t, "LEDGER_SEEDS", uint64(20)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			onClosed := []string{"next", "previous"}[seed%2]
			w := newWorld(t, daily+`,"calendar":"bank","on_closed":"`+onClosed+`"`)
			random := rand.New(rand.NewPCG(seed, 0))
			for range 30 {
				w.actAtRandom(random)
			}

			w.fails = false
			w.resume()
			w.workUntil(w.now)
			before := w.page("", 1).Totals

			w.fired = nil
			backfill, err := w.planMissing()
			backfill.Request.IgnoreOtherRuns = true // the changes make some days due twice
			w.do(backfill, err)
			w.workUntil(w.now)
			after := w.page("", 1).Totals

			isExact := len(w.fired) == before.Missing && after.Succeeded == before.Succeeded+before.Missing
			if !isExact || after.Rows != before.Rows || after.Missing+after.Unknown+after.Duplicated > 0 {
				t.Errorf("%d runs lead from\n%+v to\n%+v", len(w.fired), before, after)
			}
		})
	}
}

// actAtRandom lets up to three days pass, sometimes as an outage, and changes something.
func (w *world) actAtRandom(random *rand.Rand) {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	soon := func() time.Time { return w.now.Std().Add(time.Duration(1+random.IntN(72)) * time.Hour) }

	w.fails = random.IntN(3) == 0
	end := eventlog.TimeOf(soon())
	if random.IntN(4) > 0 {
		w.workUntil(end)
	}
	w.now = end

	switch random.IntN(7) {
	case 0:
		w.pause(pick("", soon().Format(time.RFC3339)))
	case 1, 2:
		w.resume()
	case 3:
		w.tryUpdate(eventlog.EntityCalendar, calendarID, `"dates":["`+soon().AddDate(0, 0, -1).Format(time.DateOnly)+`"]`)
	default:
		w.tryUpdate(eventlog.EntityTrigger, triggerID, pick(daily, `"cron_schedule":"30 2,14 * * 0,3"`, `"cron_schedule":"0 23 * * 5,6"`,
			`"time_zone":"Europe/Berlin"`, `"time_zone":"America/New_York"`, `"on_closed":"skip"`, `"on_closed":"next"`, `"catch_up":"none"`,
			`"on_closed":"previous"`))
	}

	for _, run := range w.state.OpenRuns(triggerID) {
		w.end(run, w.fails)
	}
}

// tryUpdate accepts the refusal of a change that would lose a moved run.
func (w *world) tryUpdate(entity eventlog.Entity, id, fields string) {
	c, err := command.NewUpdate(w.by(), entity, command.ReadBody(fmt.Appendf(nil, `{"id":%q,%s}`, id, fields)), w.newRun())
	w.must(err)

	events, err := command.Decide(w.state, c)
	if !api.Is(err, api.Conflict) {
		w.must(err)
		w.fold(events)
	}
}
