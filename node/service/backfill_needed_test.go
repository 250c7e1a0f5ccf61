package service

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

func TestAPlainBackfillLeavesOutFinishedDays(t *testing.T) {
	const secondDayIsDone = `
		automation.create {"name":"pay","steps":[{"name":"a","function":"hello","when":"false"}]}
		trigger.create {"name":"t","automation":"pay","cron_schedule":"0 3 * * *"}
		trigger.backfill {"id":"t","from":"1999-12-30","to":"1999-12-30"} => {"count":1}
		wait 1s
		`

	tell(t, map[string]story{
		"in the middle": secondDayIsDone + `trigger.backfill#1 {"id":"t","from":"1999-12-29"} => {"count":2,"left_out":1,"note":"1 due time left out…"}
			trigger.backfill#1 {"id":"t","from":"1999-12-29"} => {"count":2,"left_out":1}
			wait 1s
			trigger.get {"name":"t"} => {"backfill":{"count":3,"started":2,"skipped":1,"finished_date":"2000…"}}
			trigger.backfill {"id":"t","from":"1999-12-29"} => ={"count":0,"left_out":3}
			run.count {"trigger":"t"} => {"count":3}`,
		"at the beginning": secondDayIsDone + `trigger.backfill {"id":"t","from":"1999-12-30"} => {"count":1,"left_out":1,"first":"1999-12-31T03…"}`,
		"that had another time of day": secondDayIsDone + `trigger.update {"id":"t","cron_schedule":"0 4 * * *"}
			trigger.backfill {"id":"t","from":"1999-12-29"} => {"count":2,"left_out":1}
			wait 1s
			run.count {"trigger":"t"} => {"count":3}`,
		"unless it repeats them": secondDayIsDone + `trigger.backfill {"id":"t","from":"1999-12-29","repeat":true} => {"count":3,"left_out":null}
			wait 1s
			run.count {"trigger":"t"} => {"count":4}`,
	})
}

func TestAPlainBackfillLeavesOutWorkThatMayBeDone(t *testing.T) {
	withDueRun(t, func(r *byHand) {
		r.claim()
		r.raise(eventlog.Error{Type: "Timeout"})

		r.tell(backfillPlain + ` => ={"count":0,"left_out":1,"doubts":[{"run":"$r"}]}`)
		r.tell(backfillAgain + ` => {"count":1}`)
	})
}

func TestAPlainBackfillLeavesOutPrunedTimes(t *testing.T) {
	withDueRun(t, func(r *byHand) {
		r.returns("1")
		time.Sleep(time.Second)
		r.mark()
		r.cut()

		r.tell(`trigger.backfill {"id":"t","from":"1999-12-31"} => {"count":1,"left_out":1,"last":"1999-12-31…"}`)
	})
}

func TestAPlainBackfillKeepsFinishedSteps(t *testing.T) {
	for request, steps := range map[string]string{backfillPlain: `[{"name":"1"}]`, `trigger.backfill {"id":"t","from":"2000-01-01","restart":true}`: "null"} {
		withDueRun(t, func(r *byHand) {
			r.finishesAStep()

			r.backfills(request).tell(`run.get {"id":"$r"} => {"steps":` + steps + `}`)
		})
	}
}

func TestAPlainBackfillSkipsATimeThatIsRerunBeforeItsTurn(t *testing.T) {
	withDueRun(t, func(r *byHand) {
		r.raises()
		blocker := r.startBy("trigger.run", `{"id":"t"}`)
		r.tell(backfillPlain + ` => {"count":1}`)

		r.rerun().returns("1")
		blocker.succeed()
		time.Sleep(time.Second)
		r.tell(`trigger.get {"name":"t"} => {"backfill":{"started":0,"skipped":1}}`)
	})
}

func TestAnOlderMemberGetsOnlyBackfillsWithoutFinishedWork(t *testing.T) {
	withDueRun(t, func(r *byHand) {
		r.finishesAStep()
		r.eventLevel.Store(eventlog.LevelSafeDefaults - 1)

		r.tell(backfillPlain + ` => upgrade_pending`)
		r.tell(`trigger.backfill {"id":"t","from":"1999-12-31","to":"1999-12-31"} => {"count":1}`)
	})
}

func TestABackfillWithRepeatNamesTheStepsThatItDoesAgain(t *testing.T) {
	withDueRun(t, func(r *byHand) {
		r.finishesAStep()

		r.wantPart("a", "trigger.backfill", `{"id":"t","from":"2000-01-01","repeat":true}`, "has finished steps")
	})
}
