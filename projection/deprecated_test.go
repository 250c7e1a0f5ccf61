package projection_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// withEachSave runs a test for a state without a store, and for each point at which a state can be saved and opened again.
func withEachSave(t *testing.T, events []*eventlog.Event, test func(*testing.T, *projection.State)) {
	t.Run("without a store", func(t *testing.T) {
		s := &stored{State: projection.NewState()}
		s.add(events...)
		test(t, s.State)
	})

	for n := range len(events) + 1 {
		t.Run(fmt.Sprint("saved after ", n), func(t *testing.T) {
			s := newStored(t)
			s.add(events[:n]...)
			s.restart()
			s.add(events[n:]...)
			test(t, s.State)
		})
	}
}

func wantIDs(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// mixedJobs has a completed item, two queued ones, and a queued run of a trigger.
func mixedJobs() []*eventlog.Event {
	keyed := created("sci_1", 500, "fun_a")
	keyed.Data.(*eventlog.ItemCreated).Key = "lead/1"

	return append(life("sci_2", &eventlog.Completed{}), keyed, created("sci_3", 9000, "fun_a"),
		event(eventlog.EntityTrigger, "sts_t", 1, 1, &eventlog.TriggerCreated{}),
		event(eventlog.EntityTrigger, "sts_t", 2, 5000, &eventlog.TriggerFired{Run: "run_t"}))
}

type scanner func(c projection.Cursor, steps, limit int, match func(*projection.Job) bool) ([]projection.Job, projection.Cursor, bool)

func scanAll(t *testing.T, scan scanner, steps, limit int) (ids []string) {
	var cursor projection.Cursor
	for {
		page, next, done := scan(cursor, steps, limit, func(*projection.Job) bool { return true })
		if len(page) > min(steps, limit) {
			t.Errorf("a page has %d jobs with %d steps and the limit %d", len(page), steps, limit)
		}

		for _, job := range page {
			ids = append(ids, job.ID)
		}
		if done {
			return ids
		}
		cursor = next
	}
}

func TestScansListEachJobOnceNewestFirst(t *testing.T) {
	withEachSave(t, mixedJobs(), func(t *testing.T, s *projection.State) {
		withKey := func(c projection.Cursor, steps, limit int, match func(*projection.Job) bool) ([]projection.Job, projection.Cursor, bool) {
			return s.ScanItemsWithKey("lead/", c, steps, limit, match)
		}
		for steps, limit := range map[int]int{1: 9, 2: 1, 9: 9} {
			wantIDs(t, "items", scanAll(t, s.ScanItems, steps, limit), "sci_3", "sci_2", "sci_1")
			wantIDs(t, "runs", scanAll(t, s.ScanRuns, steps, limit), "run_t", "sci_2")
			wantIDs(t, "items with a key", scanAll(t, withKey, steps, limit), "sci_1")
		}
	})
}

func TestWaitingListsQueuedJobsUntilTheyAreTaken(t *testing.T) {
	withEachSave(t, mixedJobs(), func(t *testing.T, s *projection.State) {
		waiting := func() (ids []string) {
			s.Waiting(func(job *projection.Job) { ids = append(ids, job.ID) })
			slices.Sort(ids)
			return ids
		}
		wantIDs(t, "at first", waiting(), "run_t", "sci_1", "sci_3")

		s.LoadDue(8000, 100)
		s.TakeDue(8000)
		s.TakeDue(8000)
		wantIDs(t, "after TakeDue", waiting(), "sci_3")
	})
}

func TestATriggerListsItsOpenRuns(t *testing.T) {
	withEachSave(t, mixedJobs(), func(t *testing.T, s *projection.State) {
		trigger := s.Trigger("sts_t")
		wantIDs(t, "the trigger", trigger.OpenRuns(), "run_t")
		wantIDs(t, "a copy", new(trigger.Copy()).OpenRuns())

		fold(s, event(eventlog.EntityRun, "run_t", 1, 6000, &eventlog.Canceled{}))
		wantIDs(t, "after the end of the run", trigger.OpenRuns())
	})
}

func TestDuePlaceIsThePlaceAtASequence(t *testing.T) {
	moved := func(revision uint64, to eventlog.Time) *eventlog.Event {
		return event(eventlog.EntityItem, "sci_1", revision, 1000, &eventlog.Updated{Changes: fmt.Appendf(nil, `{"run_date_time":%q}`, to)})
	}
	events := []*eventlog.Event{
		created("sci_1", 2000, "fun_a"), moved(2, 7000), moved(3, 4000), event(eventlog.EntityItem, "sci_1", 4, 1000, &eventlog.Canceled{}),
	}

	withEachSave(t, events, func(t *testing.T, s *projection.State) {
		for seq, want := range []eventlog.Time{2000, 2000, 7000, 4000, 1<<52 - 4000} {
			if at, known := s.DuePlace(s.Job("sci_1"), uint64(seq)); at.Time != want || !known {
				t.Errorf("at sequence %d: got %d (known: %t), want %d", seq, at.Time, known, want)
			}
		}
	})
}

func TestAnItemOfAPausedRuleIsHeldUntilItBegins(t *testing.T) {
	s := projection.NewState()
	fold(s, event(eventlog.EntityRule, "rul_1", 1, 1000, &eventlog.RuleCreated{Name: "paused"}))

	for job, want := range map[projection.Job]bool{{Rule: "rul_1"}: true, {Rule: "rul_1", FirstClaimed: 1}: false, {}: false} {
		if s.Held(&job) != want {
			t.Errorf("Held(%+v) is %t", job, !want)
		}
	}
}

func TestAnEncodedClusterIsLoadedWithItsSequence(t *testing.T) {
	events := []*eventlog.Event{event(eventlog.EntityNode, "a", 1, 1, &eventlog.NodeElected{Process: "p", Stream: "s"}), created("sci_1", 1, "fun_a")}

	withEachSave(t, events, func(t *testing.T, s *projection.State) {
		encoded, err := s.EncodeCluster()
		if err != nil {
			t.Fatal(err)
		}

		loaded := projection.NewState()
		err = loaded.LoadCluster(encoded)
		if err != nil || !reflect.DeepEqual(loaded.Cluster(), s.Cluster()) || loaded.Highest() != 2 {
			t.Errorf("got %+v, %v, want %+v at sequence 2", loaded.Cluster(), err, s.Cluster())
		}
	})
}

func TestOnlyAPlaceholderIsPending(t *testing.T) {
	for seq, want := range map[uint64]bool{7: false, projection.Pending(7): true} {
		if n, pending := projection.IsPending(seq); n != 7 || pending != want {
			t.Errorf("IsPending(%d) is %d, %t, want 7, %t", seq, n, pending, want)
		}
	}
}
