package check_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog/check"
)

func TestTheJudgeOfABackfillThatSkipsFinishedWork(t *testing.T) {
	// The time -7200 has a success, and -3600 has no run.
	started := func(fields ...any) *logBuilder {
		return backfilling().runs(0, -7200, 1, 2).write("trigger.backfill_ended", triggerID, 2, with("reason", "canceled")).
			write("trigger.backfill_started", triggerID, 3, with(append(fields, "from", at(-7200), "to", at(-3600), "count", 2)...))
	}
	skip := func(b *logBuilder, due float64, fields ...any) *logBuilder {
		return b.write("trigger.backfill_skipped", triggerID, 3, with(append(fields, "scheduled_for", at(due))...))
	}
	sparing := func() *logBuilder { return started("only_needed", with()) }

	for name, c := range map[string]triggerCase{
		"it skips the success, and runs the rest": {skip(sparing(), -7200, "next", at(-3600)).backfill(1, -3600, 4, with()), ""},
		"it runs the success again":               {sparing().backfill(1, -7200, 4, with("next", at(-3600))), "C8"},
		"it skips out of order":                   {skip(sparing(), -3600), "C8"},
		"with repeat, it runs the success again":  {started().backfill(1, -7200, 4, with("next", at(-3600))), ""},
		"with repeat, it skips a time":            {skip(started(), -7200, "next", at(-3600)), "C8"},
	} {
		t.Run(name, func(t *testing.T) { wantViolation(t, check.Log(c.log.render()), c.want) })
	}
}

func TestTheJudgeOfMissingTimes(t *testing.T) {
	// The time -7200 has a success. -100 has no run, and is no time of the current schedule.
	listed := func() *logBuilder {
		times := []any{with("scheduled_for", at(-7200)), with("scheduled_for", at(-100))}
		return backfilling().runs(0, -7200, 1, 2).write("trigger.backfill_ended", triggerID, 2, with("reason", "canceled")).
			write("trigger.backfill_started", triggerID, 3, with("from", at(-7200), "to", at(-100), "count", 2, "missing", with("times", times)))
	}
	skipped := func() *logBuilder {
		return listed().write("trigger.backfill_skipped", triggerID, 3, with("scheduled_for", at(-7200), "next", at(-100)))
	}
	waived := func(due float64) *logBuilder {
		return skipped().write("trigger.settled", triggerID, 3, with("scheduled_for", at(due), "reason", "holiday"))
	}

	for name, c := range map[string]triggerCase{
		"it skips the success, and runs the rest": {skipped().backfill(1, -100, 4, with()).write("trigger.backfill_ended", triggerID, 5, with()), ""},
		"it runs the success again":               {listed().backfill(1, -7200, 4, with("next", at(-100))), "C8"},
		"it runs a waived time":                   {waived(-100).backfill(1, -100, 4, with()), "C8"},
		"a user waives a missing time":            {waived(-100), ""},
		"a user waives a success":                 {waived(-7200), "C8"},
		"it leaves a time out":                    {listed().backfill(1, -100, 4, with()), "C8"},
		"it ends early without a reason":          {skipped().write("trigger.backfill_ended", triggerID, 5, with()), "C8"},
	} {
		t.Run(name, func(t *testing.T) { wantViolation(t, check.Log(c.log.render()), c.want) })
	}
}
