package check_test

import (
	"maps"
	"testing"

	"github.com/belfryhq/belfry/eventlog/check"
)

// handedOn returns a log in which the first run of a trigger has completed with a successor.
func handedOn(overlap string, partOf map[string]any) *logBuilder {
	successor := with("name", "next", "function", function, "run_date_time", at(1.2), "scheduled_by", run(0), "part_of", partOf)
	completed := attempt(0, 1, 1)
	completed["successor"] = "sci_next"

	b := trigger("overlap", overlap, "running_user", "admin").fire(0, 1, 1.001, "running_user", "admin").write("run.claimed", run(0), 1.1, attempt(0, 1, 1))
	b.write("item.created", "sci_next", 1.2, successor)
	maps.Copy(b.commits[len(b.commits)-1][0], with("cause", "request", "actor", "admin"))
	return b.write("run.completed", run(0), 1.3, completed)
}

func TestARunOfATriggerIsOpenUntilItsLastSuccessorEnds(t *testing.T) {
	part := with("run", run(0), "trigger", triggerID)
	skips := func(b *logBuilder) *logBuilder {
		return b.write("trigger.skipped", triggerID, 2.001, skip(2, 2, 1, "overlap", 3))
	}
	ended := func() *logBuilder { return handedOn("skip", part).write("item.canceled", "sci_next", 1.4, with()) }

	for name, c := range map[string]triggerCase{
		"it skips beside a successor":             {skips(handedOn("skip", part)), ""},
		"it fires beside a successor":             {handedOn("skip", part).fire(1, 2, 2.001, "running_user", "admin"), "C9"},
		"queue fires beside a successor":          {handedOn("queue", part).fire(1, 2, 2.001, "running_user", "admin"), "C9"},
		"it fires after the successor":            {ended().fire(1, 2, 2.001, "running_user", "admin"), ""},
		"it skips after the successor":            {skips(ended()), "C9"},
		"an earlier release fires beside it":      {handedOn("skip", nil).fire(1, 2, 2.001, "running_user", "admin"), ""},
		"the successor does not name the trigger": {handedOn("skip", with("run", run(0))), "C9"},
	} {
		t.Run(name, func(t *testing.T) { wantViolation(t, check.Log(c.log.render()), c.want) })
	}
}
