package projection_test

import (
	"reflect"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// If the events of a function have no limits, it gets the defaults of the first release. Limits are the same after a
// restart.
func TestLimitsOfFunctions(t *testing.T) {
	loaded := newStored(t)
	s := loaded.State
	old := event(eventlog.EntityFunction, "fun_old", 1, 1, &eventlog.FunctionCreated{Name: "old", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1}})
	fold(s, old,
		event(eventlog.EntityFunction, "fun_new", 1, 1, &eventlog.FunctionCreated{Name: "new", FunctionSpec: eventlog.FunctionSpec{
			Code: "c", Version: 1, Isolation: eventlog.IsolationFresh, Sandbox: eventlog.SandboxIsolated,
			CPULimit: 1e9, ProcessLimit: 1, FileLimit: 16, OutputLimit: 1 << 10, Env: []string{"KEY"},
		}}),
		event(eventlog.EntityFunction, "fun_changed", 1, 1, &eventlog.FunctionCreated{Name: "changed", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1, Env: []string{"KEY"}}}),
		event(eventlog.EntityFunction, "fun_changed", 2, 2, &eventlog.Updated{Changes: []byte(`{"isolation":"fresh","file_limit":32,"env":[]}`)}))

	loaded.restart()
	type limits struct {
		isolation        eventlog.Isolation
		sandbox          eventlog.Sandbox
		cpu              eventlog.Duration
		processes, files int
		output           eventlog.Size
		env              string
	}
	for _, state := range []*projection.State{s, loaded.State} {
		for name, want := range map[string]limits{
			"old":     {"warm", "", 0, 64, 256, 1 << 20, ""},
			"new":     {"fresh", "isolated", 1e9, 1, 16, 1 << 10, "KEY"},
			"changed": {"fresh", "", 0, 64, 32, 1 << 20, ""},
		} {
			f := state.FunctionByRef(name, false)
			got := limits{f.Isolation, f.Sandbox, f.CPULimit, f.ProcessLimit, f.FileLimit, f.OutputLimit, ""}
			for _, name := range f.Env {
				got.env += name
			}
			if got != want || f.Version != 1 {
				t.Errorf("function %s has %+v, want %+v", name, got, want)
			}
		}
	}
	if f := projection.RecordFromLog([]eventlog.Event{*old}, []uint64{1}); !reflect.DeepEqual(f, s.Record(eventlog.EntityFunction, "old", false)) {
		t.Errorf("RecordFromLog returned %+v, want the record of the state", f)
	}
}

// Logs of 0.5.0 have new code without a resume, and its nodes must get the same state from every log.
func TestTheEventOfNewCodeAloneEndsNoSnooze(t *testing.T) {
	const item = "sci_0000000000000001"
	s := projection.NewState()
	fold(s,
		event(eventlog.EntityFunction, "fun_a", 1, 1, &eventlog.FunctionCreated{Name: "a"}),
		created(item, 2000, "fun_a"),
		event(eventlog.EntityItem, item, 2, 2000, &eventlog.Claimed{RunAttempt: head(item, 1)}),
		event(eventlog.EntityItem, item, 3, 2001, &eventlog.Snoozed{RunAttempt: head(item, 1), Until: 9000, Holds: "fun_a", HoldsRevision: 1}),
		event(eventlog.EntityFunction, "fun_a", 2, 2002, &eventlog.Updated{Changes: []byte(`{"code":"new","version":2}`)}),
	)

	if until := s.Gate("fun_a", nil, 2003).Snoozed; until != 9000 {
		t.Errorf("the snooze ends at %d, want 9000", until)
	}
}
