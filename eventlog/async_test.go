package eventlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func asyncSamples(head eventlog.RunAttempt) []payloadOf {
	task := eventlog.Task{Name: "shop.fetch", Async: true}
	return []payloadOf{
		{eventlog.EntityFunction, &eventlog.FunctionCreated{Name: "fetch", FunctionSpec: eventlog.FunctionSpec{Task: task, Version: 1, RunsPerWorker: 500}}},
		{eventlog.EntityFunction, &eventlog.Updated{Changes: []byte(`{"runs_per_worker":100}`)}},
		{eventlog.EntityItem, &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionLost, SharedBy: 80, WorkerError: "WorkerCrashed"}},
		{eventlog.EntityRun, &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionLost, SharedBy: 8, WorkerError: "WorkerCrashed"}},
	}
}

func TestSharedWorkersNeedTheirOwnLevel(t *testing.T) {
	for _, p := range asyncSamples(eventlog.RunAttempt{}) {
		if e := sample(0, p); e.Level() != levelKeptWorkers {
			t.Errorf("got level %d for %+v, want %d", e.Level(), e.Data, levelKeptWorkers)
		}
	}
}
