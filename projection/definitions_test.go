package projection_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

func TestListsOfFunctionsFollowChangesRestartsAndForks(t *testing.T) {
	created := func(id string, at eventlog.Time, spec eventlog.FunctionSpec) *eventlog.Event {
		return event(eventlog.EntityFunction, id, 1, at, &eventlog.FunctionCreated{Name: id, FunctionSpec: spec})
	}
	updated := func(id, changes string) *eventlog.Event {
		return event(eventlog.EntityFunction, id, 2, 9, &eventlog.Updated{Changes: []byte(changes)})
	}
	expect := func(when string, s *projection.State, all, handled []string, confidential bool) {
		t.Helper()

		var gotAll, gotHandled []string
		for _, r := range s.Records(eventlog.EntityFunction) {
			gotAll = append(gotAll, r.Header().ID)
		}
		for _, f := range s.HandledBy("fun_a") {
			gotHandled = append(gotHandled, f.ID)
		}

		if !slices.Equal(gotAll, all) || !slices.Equal(gotHandled, handled) || s.HasConfidential() != confidential {
			t.Errorf("%s: functions %v, handled %v, confidential %v; want %v, %v, %v", when, gotAll, gotHandled, s.HasConfidential(), all, handled, confidential)
		}
	}

	stored := newStored(t)
	handler := &eventlog.Ref{ID: "fun_a"}
	fold(stored.State,
		created("fun_a", 2, eventlog.FunctionSpec{}),
		created("fun_c", 3, eventlog.FunctionSpec{OnFailure: handler, Confidential: []string{"card"}}),
		created("fun_b", 3, eventlog.FunctionSpec{OnFailure: handler}),
		created("fun_d", 1, eventlog.FunctionSpec{OnFailure: &eventlog.Ref{ID: "fun_b"}}), // the clock has gone back
	)
	all := []string{"fun_c", "fun_b", "fun_a", "fun_d"}
	expect("at first", stored.State, all, []string{"fun_b", "fun_c"}, true)

	stored.restart()
	expect("after a restart", stored.State, all, []string{"fun_b", "fun_c"}, true)

	fork := stored.Fork()
	fork.Evolve(event(eventlog.EntityFunction, "fun_c", 2, 9, &eventlog.Deleted{Name: "fun_c"}))
	expect("in a fork", fork.State(), all[1:], []string{"fun_b"}, false)
	expect("beside a fork", stored.State, all, []string{"fun_b", "fun_c"}, true)

	fold(stored.State, updated("fun_c", `{"on_failure":null,"confidential":[]}`), updated("fun_d", `{"on_failure":{"id":"fun_a"}}`))
	expect("after updates", stored.State, all, []string{"fun_b", "fun_d"}, false)
}
