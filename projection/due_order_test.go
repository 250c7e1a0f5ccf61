package projection_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// moved returns an event that moves an item.
func moved(id string, revision uint64, due eventlog.Time) *eventlog.Event {
	return event(eventlog.EntityItem, id, revision, 1000, &eventlog.Updated{Changes: []byte(`{"run_date_time":"` + due.String() + `"}`)})
}

// The state tells which place an item had in the order of due times when the log ended at an earlier sequence. It says
// so when it does not remember.
func TestFormerPlacesByDueTime(t *testing.T) {
	const id, other = "sci_0000000000000001", "sci_0000000000000002"
	s, seq := projection.NewState(), uint64(0)
	evolve := func(e *eventlog.Event, at uint64) {
		seq = at
		s.Evolve(e, projection.At{Seq: at, Node: "local"})
		s.Advance(at)
	}
	check := func(when string, at uint64, want projection.Cursor, remembered bool) {
		t.Helper()
		got, known := s.DuePlace(s.Job(id), at)
		if known != remembered || known && got != want {
			t.Errorf("%s: at %d the place is %v, known %t, want %v, %t", when, at, got, known, want, remembered)
		}
	}
	open := func(due eventlog.Time) projection.Cursor { return projection.Cursor{Time: due, ID: id} }
	evolve(created(id, 2000, "fun_a"), 1)
	evolve(moved(id, 2, 3000), 5)
	evolve(moved(id, 3, 4000), 9)
	for at, due := range map[uint64]eventlog.Time{1: 2000, 4: 2000, 5: 3000, 8: 3000, 9: 4000} {
		check("when the commit is stored", at, open(due), true)
	}
	evolve(event(eventlog.EntityItem, id, 4, 3000, &eventlog.Canceled{}), 12)
	check("after the end", 11, open(4000), true)
	if ended, _ := s.DuePlace(s.Job(id), 12); ended.Time <= 1<<51 {
		t.Errorf("the ended item has the place %v, want one after all open items", ended)
	}

	evolve(created(other, 2000, "fun_a"), 13)
	there, back := moved(other, 2, 3000), moved(other, 3, 2000)
	for seq = 14; seq < 100_014; seq += 2 {
		s.Evolve(there, projection.At{Seq: seq, Node: "local"})
		s.Evolve(back, projection.At{Seq: seq + 1, Node: "local"})
	}
	check("after many other changes", 1, open(2000), false)
	check("after many other changes", 12, projection.Cursor{Time: 1<<52 - 4000, ID: id}, true)

	evolve(created("sci_0000000000000003", 2000, "fun_a"), seq+1)
	loaded := projection.NewState()
	for p := range eventlog.Partitions {
		encoded, err := s.Partition(p).Encode()
		if err != nil {
			t.Fatal(err)
		}
		if err := loaded.Load(p, seq, encoded); err != nil {
			t.Fatal(err)
		}
	}
	loaded.Reindex()
	s = loaded
	check("after a restart", 11, open(4000), false)
	check("after a restart", 12, projection.Cursor{Time: 1<<52 - 4000, ID: id}, true)
	if name := s.Job(other).Live.Name; name != "name of "+other {
		t.Errorf("after a restart the name of an open item is %q", name)
	}
}
