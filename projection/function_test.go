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
