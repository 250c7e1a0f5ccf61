package projection_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// After about a thousand jobs, TakeDue moves the rest of a backlog out of its heap in one pass.
func TestEachJobOfABacklogIsTakenOnce(t *testing.T) {
	const due, later, now = 20_000, 500, eventlog.Time(10_000)
	id := func(n int) string { return fmt.Sprintf("sci_%016d", n) }
	for name, cancelEvery := range map[string]int{"without cancels": 0, "with cancels in between": 7} {
		t.Run(name, func(t *testing.T) {
			s, open := projection.NewState(), map[string]bool{}
			for n := range due {
				fold(s, created(id(n), now-eventlog.Time(n*31%5000), "fun_a"))
				open[id(n)] = true
			}
			for n := range later {
				fold(s, created(id(due+n), now+1+eventlog.Time(n), "fun_a"))
			}
			for taken := 1; ; taken++ {
				if taken == due/2 && s.TakeDue(now-5000) != nil {
					t.Fatal("after the clock went back, a job is taken before its time")
				}
				if at, any := s.NextDue(); len(open) > 0 && (!any || at > now) {
					t.Fatalf("%d jobs are due, but the next due time is %d, %v", len(open), at, any)
				}
				d := s.TakeDue(now)
				if d == nil {
					break
				}
				if !open[d.ID] {
					t.Fatalf("%s is taken twice, canceled, or not due", d.ID)
				}
				delete(open, d.ID)
				if other := id(taken * 7919 % due); cancelEvery > 0 && taken%cancelEvery == 0 {
					fold(s, event(eventlog.EntityItem, other, 2, now, &eventlog.Canceled{}))
					delete(open, other)
				}
			}
			if len(open) > 0 {
				t.Errorf("%d due jobs are never taken", len(open))
			}
			for n := range later {
				if d := s.TakeDue(now + later); d == nil || d.ID != id(due+n) {
					t.Fatalf("the next of the later jobs is %+v, want %s", d, id(due+n))
				}
			}
			if at, any := s.NextDue(); any {
				t.Errorf("a job is left for %d", at)
			}
		})
	}
}

// The leader asks in each turn about the run that waits for a slot. If that loaded rows, it would write checkpoints without end.
func TestHoldLeavesNothingToSave(t *testing.T) {
	const rule = "rul_0000000000000001"
	s := newStored(t)
	s.add(
		event(eventlog.EntityRule, rule, 1, 1000, &eventlog.RuleCreated{Name: "sync", Spec: eventlog.RuleSpec{Subject: eventlog.Subjects{"s"}, Active: true, OneAtATime: true}}),
		event(eventlog.EntityItem, "sci_0000000000000001", 1, 1000, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{RunDateTime: 2000, Key: "k", Rule: rule}}))
	s.restart()
	s.SetExclusive(true)
	s.LoadDue(2000, 10)
	before := s.Unsaved()
	if d := s.TakeDue(2000); d == nil || s.Hold(d) {
		t.Fatalf("the item is not due, or is held: %+v", d)
	}
	if after := s.Unsaved(); after != before {
		t.Errorf("the next checkpoint has grown from %+v to %+v", before, after)
	}
}
