package metrics_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/ops/metrics"
	"github.com/belfryhq/belfry/projection"
)

// testLog stores events, one in each commit, and passes them to the metrics as a node does.
type testLog struct {
	*metrics.Metrics
	state *projection.State
	seq   uint64
}

func newTestLog() *testLog {
	return &testLog{metrics.New(metrics.Config{
		Ready: func() error { return nil }, Members: func() []api.NodeStatus { return nil },
	}), projection.NewState(), 0}
}

func (l *testLog) store(entity eventlog.Entity, id string, data eventlog.Payload) {
	l.seq++
	e := eventlog.Event{
		Subject: id, Entity: entity, Revision: l.seq, Time: eventlog.Time(l.seq), Actor: "admin",
		Partition: eventlog.PartitionOf(entity, id), CauseIndex: -1, Data: data,
	}
	l.state.Evolve(&e, projection.At{Seq: l.seq})
	l.Stored(l.state, []eventlog.Event{e}, time.Millisecond)
}

// run stores an item of a function. Each end is the event that ends one of its attempts.
func (l *testLog) run(function string, ends ...eventlog.Payload) {
	id := fmt.Sprintf("%s%016d", eventlog.PrefixItem, l.seq)
	l.store(eventlog.EntityItem, id, &eventlog.ItemCreated{Name: id, ItemSpec: eventlog.ItemSpec{Function: eventlog.Ref{ID: function}}})
	for _, end := range ends {
		l.store(eventlog.EntityItem, id, &eventlog.Claimed{})
		l.store(eventlog.EntityItem, id, end)
	}
}

// value returns the value of a series, or -1 if there is no such series.
func (l *testLog) value(t *testing.T, name string, labels ...string) float64 {
	t.Helper()
	families, err := l.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != name {
			continue
		}
	series:
		for _, m := range f.GetMetric() {
			for n, label := range m.GetLabel() {
				if label.GetValue() != labels[n] {
					continue series
				}
			}
			return m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
		}
	}
	return -1
}

// A run with several attempts counts as one run, and each attempt is counted by its result.
func TestRunsAndAttemptsAreCounted(t *testing.T) {
	l := newTestLog()
	l.store(eventlog.EntityFunction, "fun_f", &eventlog.FunctionCreated{Name: "f"})
	late := eventlog.Ended{Started: 1000, Finished: 2000, LatenessMS: 500}
	l.run("fun_f",
		&eventlog.Interrupted{Reason: eventlog.InterruptionHandedBack},
		&eventlog.Interrupted{Reason: eventlog.InterruptionLost},
		&eventlog.RetryScheduled{Ended: late, Error: eventlog.Error{Type: "Timeout"}},
		&eventlog.Suspended{Ended: late},
		&eventlog.Snoozed{},
		&eventlog.Failed{Ended: late, Error: eventlog.Error{Type: "Timeout", Traceback: "of the code's own error"}})
	l.run("fun_f", &eventlog.Failed{Error: eventlog.Error{Type: "ExecutorLost"}})
	for _, want := range []struct {
		name   string
		labels []string
		value  float64
	}{
		{"belfry_runs_total", []string{"f", "failed"}, 2},
		{"belfry_runs_total", []string{"f", "timed_out"}, 0},
		{"belfry_claims_total", nil, 7},
		{"belfry_attempts_ended_total", []string{"snoozed"}, 1},
		{"belfry_attempts_ended_total", []string{"waiting"}, 1},
		{"belfry_attempts_ended_total", []string{"handed_back"}, 1},
		{"belfry_attempts_ended_total", []string{"lost"}, 2},
		{"belfry_attempts_ended_total", []string{"timed_out"}, 1},
		{"belfry_attempts_ended_total", []string{"failed"}, 1},
		{"belfry_run_lateness_seconds", nil, 1},
		{"belfry_attempt_duration_seconds", nil, 3},
	} {
		if got := l.value(t, want.name, want.labels...); got != want.value {
			t.Errorf("%s %v is %v, want %v", want.name, want.labels, got, want.value)
		}
	}
}

// The first hundred functions have a label of their own. The others share the label "other", which limits the number
// of series.
func TestTheNumberOfFunctionLabelsIsLimited(t *testing.T) {
	l := newTestLog()
	for n := range 130 {
		id := fmt.Sprint("fun_", n)
		l.store(eventlog.EntityFunction, id, &eventlog.FunctionCreated{Name: fmt.Sprint("f", n)})
		l.run(id, &eventlog.Completed{})
	}
	if got := l.value(t, "belfry_runs_total", "f99", "completed"); got != 1 {
		t.Errorf("the hundredth function has %v runs, want 1", got)
	}
	if got := l.value(t, "belfry_runs_total", "other", "completed"); got != 30 {
		t.Errorf("the label other has %v runs, want 30", got)
	}
	if n, err := testutil.GatherAndCount(l, "belfry_runs_total"); err != nil || n != 4*101 {
		t.Errorf("130 functions have %d series, %v, want %d", n, err, 4*101)
	}
}

// BenchmarkStored measures the time that the scheduler's loop spends on the metrics of each ended run.
func BenchmarkStored(b *testing.B) {
	l := newTestLog()
	l.store(eventlog.EntityFunction, "fun_f", &eventlog.FunctionCreated{Name: "f"})
	l.run("fun_f", &eventlog.Completed{})
	end := []eventlog.Event{{
		Subject: fmt.Sprintf("%s%016d", eventlog.PrefixItem, 1), Data: &eventlog.Completed{Ended: eventlog.Ended{Started: 1, Finished: 2}},
	}}
	for b.Loop() {
		l.Stored(l.state, end, time.Millisecond)
	}
}

func TestColdStartsAreCountedByKnownReasons(t *testing.T) {
	cold := func(reason string) eventlog.Ended {
		return eventlog.Ended{ColdStart: &eventlog.ColdStart{Reason: reason, LoadMS: 300}}
	}
	l := newTestLog()
	l.run("fun_1", &eventlog.RetryScheduled{Ended: cold("first")}, &eventlog.Completed{Ended: cold("failure")})
	l.run("fun_1", &eventlog.Completed{Ended: cold("new_moon")})
	l.run("fun_1", &eventlog.Completed{})

	for reason, want := range map[string]float64{"first": 1, "failure": 1, "other": 1, "user": 0, "new_moon": -1} {
		if got := l.value(t, "belfry_cold_starts_total", reason); got != want {
			t.Errorf("%s: got %v, want %v", reason, got, want)
		}
	}
	if got := l.value(t, "belfry_cold_start_seconds"); got != 3 {
		t.Errorf("%v loads are timed, want 3", got)
	}
}
