package projection_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestAQueueKeepsItsOrderWhenAnEarlierReleaseRestatesAnItem(t *testing.T) {
	const rule = "rul_0000000000000001"
	item := func(id, key string, due eventlog.Time) *eventlog.Event {
		return event(eventlog.EntityItem, id, 1, 1000, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{RunDateTime: due, Key: key, Rule: rule}})
	}

	s := newStored(t)
	s.add(
		event(eventlog.EntityRule, rule, 1, 1000, &eventlog.RuleCreated{Name: "sync", Spec: eventlog.RuleSpec{Subject: eventlog.Subjects{"s"}, Active: true, OneAtATime: true}}),
		item("sci_2", "k~2", 1000), item("sci_1", "k", 1001),
		event(eventlog.EntityHistory, "sci_1", 1, 1000, &eventlog.HistoryRestated{
			Kind: eventlog.RestatedJob, Key: "sci_1", Form: "earlier",
			State: []byte(`{"id":"sci_1","key":"k","run_date_time":"1970-01-01T00:00:01.001Z","rule":"` + rule + `","live":{"rule":"` + rule + `"}}`),
		}))

	if head := s.QueueHead("k"); head.ID != "sci_2" || s.Job("sci_1").Arrival != 0 {
		t.Errorf("the head is %s, want sci_2 before the restated %+v", head.ID, s.Job("sci_1"))
	}
}

// After a restart, claims may begin while most of a backlog is still in the store.
func TestABacklogIsLoadedInTheOrderOfItsArrival(t *testing.T) {
	s := newStored(t)
	for n := range 9 {
		s.add(event(eventlog.EntityItem, fmt.Sprint("sci_", 9-n), 1, 1000, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{RunDateTime: 2000}}))
	}
	s.restart()

	for n := range 9 {
		s.LoadDue(2000, 2)
		if got, want := s.TakeDue(2000).ID, fmt.Sprint("sci_", 9-n); got != want {
			t.Fatalf("%s is next, want %s", got, want)
		}
	}
}

func TestTheCallOfAPrunedHeadBlocksItsKeyAfterARestart(t *testing.T) {
	const rule = "rul_0000000000000001"

	s := newStored(t)
	s.add(
		event(eventlog.EntityRule, rule, 1, 1000, &eventlog.RuleCreated{Name: "sync", Spec: eventlog.RuleSpec{Subject: eventlog.Subjects{"s"}, Active: true, OneAtATime: true}}),
		event(eventlog.EntityRun, "run_call", 1, 1000, &eventlog.RunCreated{CalledBy: &eventlog.CalledBy{Run: "run_pruned"}, CallerKey: &eventlog.RuleKey{Key: "k", Rule: rule}}),
		event(eventlog.EntityItem, "sci_next", 1, 1000, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{Key: "k~2", Rule: rule}}))
	s.restart()

	if !s.WaitsForKey(s.Job("sci_next")) {
		t.Error("the next item may start beside the call")
	}

	s.add(event(eventlog.EntityRun, "run_call", 2, 1000, &eventlog.Canceled{}))
	if s.WaitsForKey(s.Job("sci_next")) {
		t.Error("the next item waits after the call has ended")
	}
}
