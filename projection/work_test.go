package projection_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// workLog folds each event as a commit of its own.
type workLog struct {
	*projection.State
	seq uint64
}

func (l *workLog) fold(entity eventlog.Entity, id string, data eventlog.Payload) {
	l.seq++
	l.Evolve(&eventlog.Event{Entity: entity, Subject: id, Time: eventlog.Time(l.seq), Revision: 1, Data: data}, projection.At{Seq: l.seq})
}

func (l *workLog) run(id string, created eventlog.RunCreated, end eventlog.Payload) {
	l.fold(eventlog.EntityRun, id, &created)
	l.fold(eventlog.EntityRun, id, &eventlog.Claimed{})
	l.fold(eventlog.EntityRun, id, end)
}

func TestRerunsFindTheirWork(t *testing.T) {
	type rerun = eventlog.RunCreated

	for name, c := range map[string]struct {
		failed, completed rerun
		isSame            bool
	}{
		"events of 0.5.0, by their originals":  {rerun{RetryOf: "run_2"}, rerun{RetryOf: "run_1"}, true},
		"events of 0.5.0, by a pruned one":     {rerun{RetryOf: "run_0"}, rerun{RetryOf: "run_0"}, true},
		"with pruned originals, by their work": {rerun{RetryOf: "run_0a", Work: "run_0"}, rerun{RetryOf: "run_0b", Work: "run_0"}, true},
		"a sibling with other data":            {rerun{RetryOf: "run_2"}, rerun{RetryOf: "run_1", Data: []byte(`{"a":1}`)}, false},
		"events of 0.5.0, by their due time": {
			rerun{RetryOf: "run_0a", FirstTrigger: "sts_1", FirstScheduledFor: 9}, rerun{RetryOf: "run_0b", FirstTrigger: "sts_1", FirstScheduledFor: 9}, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := &workLog{State: projection.NewState()}
			l.run("run_1", rerun{}, &eventlog.Failed{})
			l.run("run_2", rerun{RetryOf: "run_1"}, &eventlog.Failed{})
			l.run("run_3", c.failed, &eventlog.Failed{})
			l.run("run_4", c.completed, &eventlog.Completed{})

			if row := l.Work(l.Run("run_3")); row.Resolves("run_3") != c.isSame {
				t.Errorf("got %+v", row)
			}
		})
	}
}

func TestTheRowOfEndlessRerunsIsBoundedAndKeepsItsSuccess(t *testing.T) {
	l := &workLog{State: projection.NewState()}
	l.run("run_1", eventlog.RunCreated{}, &eventlog.Failed{})
	l.run("run_2", eventlog.RunCreated{RetryOf: "run_1"}, &eventlog.Completed{})
	for n := range 300 {
		l.run(fmt.Sprintf("run_3%03d", n), eventlog.RunCreated{RetryOf: "run_1"}, &eventlog.Failed{})
	}

	row := l.Work(l.Run("run_3000"))
	if len(row.Runs) > 110 || row.State() != work.StateDone || row.Successor("run_3000").ID != "run_3299" || row.Resolves("run_3299") {
		t.Errorf("got %+v", row)
	}
}

// A replay folds many commits between two checkpoints, so the store may not have the scheduled run yet.
func TestABackfillJoinsARunThatIsNotSavedYet(t *testing.T) {
	l := &workLog{State: projection.NewState()}
	l.fold(eventlog.EntityTrigger, "sts_1", &eventlog.TriggerCreated{})
	l.fold(eventlog.EntityTrigger, "sts_1", &eventlog.TriggerFired{Run: "run_1", ScheduledFor: 9})
	l.fold(eventlog.EntityRun, "run_1", &eventlog.Claimed{})
	l.fold(eventlog.EntityRun, "run_1", &eventlog.Failed{})

	l.fold(eventlog.EntityTrigger, "sts_1", &eventlog.TriggerFired{Run: "run_2", ScheduledFor: 9, Manual: true, Backfill: &eventlog.BackfillStep{}})
	l.fold(eventlog.EntityRun, "run_2", &eventlog.Claimed{})
	l.fold(eventlog.EntityRun, "run_2", &eventlog.Completed{})

	if row := l.Work(l.Run("run_1")); !row.Resolves("run_1") {
		t.Errorf("got %+v, want the backfill to resolve the failure", row)
	}
}
