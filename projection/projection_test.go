package projection_test

import (
	"bytes"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// event returns an event of a record.
func event(entity eventlog.Entity, id string, revision uint64, at eventlog.Time, data eventlog.Payload) *eventlog.Event {
	return &eventlog.Event{
		Subject: id, Entity: entity, Revision: revision, Time: at, Actor: "admin",
		Partition: eventlog.PartitionOf(entity, id), CauseIndex: -1, Data: data,
	}
}

// created returns the creation of an item.
func created(id string, due eventlog.Time, function string) *eventlog.Event {
	return event(eventlog.EntityItem, id, 1, 1000, &eventlog.ItemCreated{Name: "name of " + id, ItemSpec: eventlog.ItemSpec{
		RunDateTime: due, Function: eventlog.Ref{ID: function}, Data: []byte(`{"k":1}`),
	}})
}

// head returns the fields that name an attempt of an item.
func head(id string, attempt int) eventlog.RunAttempt {
	return eventlog.RunAttempt{Run: eventlog.RunOfItem(id), Attempt: attempt, Executor: "local", ScheduledFor: 2000}
}

// life returns the events of an item whose first attempt is interrupted and whose second attempt fails. The third attempt
// ends with the event end.
func life(id string, end eventlog.Payload) []*eventlog.Event {
	payloads := []eventlog.Payload{
		&eventlog.Claimed{RunAttempt: head(id, 1), Incarnation: "i"},
		&eventlog.Interrupted{RunAttempt: head(id, 1), Reason: eventlog.InterruptionLost},
		&eventlog.Claimed{RunAttempt: head(id, 2), Incarnation: "i"},
		&eventlog.RetryScheduled{RunAttempt: head(id, 2), RetryAt: 9000, Error: eventlog.Error{Type: "E"}},
		&eventlog.Claimed{RunAttempt: head(id, 3), Incarnation: "i"},
		end,
	}
	events := []*eventlog.Event{created(id, 2000, "fun_a")}
	for n, p := range payloads {
		events = append(events, event(eventlog.EntityItem, id, uint64(n)+2, eventlog.Time(3000+n), p))
	}
	return events
}

// fold folds events, each from a commit of its own.
func fold(s *projection.State, events ...*eventlog.Event) {
	for n, e := range events {
		s.Evolve(e, projection.At{Seq: uint64(n + 1), Node: "local"})
	}
}

// After each event of its life, an item has the right status and is in the right indexes.
func TestAnItemsLife(t *testing.T) {
	const id = "sci_0000000000000001"
	s := projection.NewState()
	want := []projection.Status{
		projection.Queued, projection.Processing, projection.Queued, projection.Processing,
		projection.Queued, projection.Processing, projection.Completed,
	}
	for n, e := range life(id, &eventlog.Completed{RunAttempt: head(id, 3), Result: []byte("1")}) {
		s.Evolve(e, projection.At{Seq: uint64(n + 1)})
		i := s.Job(id)
		if i.Status != want[n] {
			t.Errorf("after %s the item is %v, want %v", e.Type(), i.Status, want[n])
		}
		if (i.Live == nil) != i.Status.Final() {
			t.Errorf("after %s the item has live data: %t, want it until the item ends", e.Type(), i.Live != nil)
		}
		if s.CountItems(i.Status) != 1 {
			t.Errorf("after %s %d items are counted as %v, want 1", e.Type(), s.CountItems(i.Status), i.Status)
		}
		if due, queued := s.NextDue(); queued != (i.Status == projection.Queued) || n == 4 && due != 9000 {
			t.Errorf("after %s the due index has an item: %t, due at %v", e.Type(), queued, due)
		}
		if open := s.OpenJobs("fun_a")["admin"]; open == 1 == i.Status.Final() {
			t.Errorf("after %s the function has %d open items", e.Type(), open)
		}
	}
}

// If the clock goes back, the next attempt of an item is not due earlier than the attempt before.
func TestTheDueTimeNeverGoesBack(t *testing.T) {
	const id = "sci_0000000000000001"
	for name, end := range map[string]eventlog.Payload{
		"interrupted": &eventlog.Interrupted{RunAttempt: head(id, 1), Reason: eventlog.InterruptionHandedBack},
		"retried":     &eventlog.RetryScheduled{RunAttempt: head(id, 1), RetryAt: 1600},
	} {
		s := projection.NewState()
		fold(s, created(id, 2000, "fun_a"),
			event(eventlog.EntityItem, id, 2, 2000, &eventlog.Claimed{RunAttempt: head(id, 1)}),
			event(eventlog.EntityItem, id, 3, 1500, end))
		if due, queued := s.NextDue(); due != 2000 || !queued {
			t.Errorf("%s: the item is due at %v (%t), want 2000", name, due, queued)
		}
	}
}

// JobFromLog returns all fields of an ended item, of which the state keeps only a few.
func TestJobFromLog(t *testing.T) {
	const id = "sci_0000000000000001"
	var events []eventlog.Event
	var seqs []uint64
	for n, e := range life(id, &eventlog.Failed{RunAttempt: head(id, 3), Error: eventlog.Error{Type: "ValueError"}}) {
		events, seqs = append(events, *e), append(seqs, uint64(n+1))
	}
	i := projection.JobFromLog(events, seqs)
	if i.Status != projection.Failed || i.Live.Name != "name of "+id || string(i.Live.Data) != `{"k":1}` ||
		i.Live.Run.Attempt != 3 || i.Live.Run.Failures != 1 || i.Live.Run.Losses != 1 || i.Live.Run.Error.Type != "ValueError" || i.Seq != 7 {
		t.Errorf("got %+v, live %+v, run %+v", i, i.Live, i.Live.Run)
	}
}

// An item that is canceled while it waits for a retry keeps the error of its last attempt.
func TestACancelKeepsTheErrorOfTheLastAttempt(t *testing.T) {
	const id = "sci_0000000000000001"
	var events []eventlog.Event
	for _, e := range append(life(id, nil)[:5], event(eventlog.EntityItem, id, 6, 4000, &eventlog.Canceled{RunAttempt: head(id, 2)})) {
		events = append(events, *e)
	}
	i := projection.JobFromLog(events, make([]uint64, len(events)))
	if i.Status != projection.Canceled || i.Live.Run.Error == nil || i.Live.Run.Error.Type != "E" {
		t.Errorf("the item is %v with run %+v, want canceled with error E", i.Status, i.Live.Run)
	}
}

// Evolve does not panic, even if events must not follow each other.
func TestEvolveAcceptsEveryEvent(t *testing.T) {
	const id = "sci_0000000000000001"
	for _, p := range []eventlog.Payload{
		&eventlog.Updated{}, &eventlog.Claimed{}, &eventlog.Interrupted{}, &eventlog.RetryScheduled{},
		&eventlog.Completed{}, &eventlog.Failed{}, &eventlog.Canceled{RunAttempt: head(id, 1)},
	} {
		s := projection.NewState()
		fold(s, event(eventlog.EntityItem, id, 1, 1, p), event(eventlog.EntityItem, id, 2, 2, p))
		ended := life(id, &eventlog.Completed{})
		s = projection.NewState()
		fold(s, append(ended, event(eventlog.EntityItem, id, 9, 9, p))...)
	}
	s := projection.NewState()
	fold(s, event(eventlog.EntityFunction, "fun_x", 1, 1, &eventlog.Deleted{}),
		event(eventlog.EntityFunction, "fun_y", 1, 1, &eventlog.Updated{}),
		event(eventlog.EntityUser, "u", 1, 1, &eventlog.UserUpdated{}),
		event(eventlog.EntityUser, "v", 1, 1, &eventlog.Deleted{}))
}

// The due index returns items in the order of their due times, and none before its time.
func TestTheDueIndex(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := projection.NewState()
		due := map[string]eventlog.Time{}
		revision := map[string]uint64{}
		for step := range rapid.IntRange(1, 60).Draw(t, "steps") {
			id := fmt.Sprintf("sci_%016d", rapid.IntRange(0, 15).Draw(t, "id"))
			at := eventlog.Time(rapid.IntRange(1, 50).Draw(t, "at"))
			var data eventlog.Payload
			switch _, exists := due[id]; {
			case revision[id] == 0:
				data, due[id] = &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{RunDateTime: at, Function: eventlog.Ref{ID: "f"}}}, at
			case exists && rapid.Bool().Draw(t, "move"):
				data, due[id] = &eventlog.Updated{Changes: fmt.Appendf(nil, `{"run_date_time":%q}`, at)}, at
			case exists:
				data = &eventlog.Canceled{}
				delete(due, id)
			default:
				continue
			}
			revision[id]++
			s.Evolve(event(eventlog.EntityItem, id, revision[id], eventlog.Time(step+1), data), projection.At{Seq: uint64(step + 1)})
		}
		now := eventlog.Time(rapid.IntRange(0, 51).Draw(t, "now"))
		last := eventlog.Time(0)
		for i := s.TakeDue(now); i != nil; i = s.TakeDue(now) {
			if want, open := due[i.ID]; !open || want != i.Live.Due || i.Live.Due > now || i.Live.Due < last {
				t.Fatalf("at %v the index returned item %s, due at %v, after one due at %v", now, i.ID, i.Live.Due, last)
			}
			last = i.Live.Due
			delete(due, i.ID)
		}
		for id, at := range due {
			if at <= now {
				t.Fatalf("at %v the index did not return item %s, due at %v", now, id, at)
			}
		}
	})
}

// The pages of ScanItems have each item once, from the newest to the oldest.
func TestScanItems(t *testing.T) {
	s := projection.NewState()
	for n := range 100 {
		id := fmt.Sprintf("sci_%016d", n)
		e := created(id, 5000, "f")
		e.Time = eventlog.Time(1000 + (n*37)%100) // not in order
		s.Evolve(e, projection.At{Seq: uint64(n + 1)})
	}
	var scanned []projection.Job
	var c projection.Cursor
	for done := false; !done; {
		var found []projection.Job
		found, c, done = s.ScanItems(c, 7, 3, func(*projection.Job) bool { return true })
		if len(found) > 3 {
			t.Fatalf("a page has %d items, want at most 3", len(found))
		}
		scanned = append(scanned, found...)
	}
	if len(scanned) != 100 {
		t.Fatalf("all pages have %d items, want 100", len(scanned))
	}
	for n := 1; n < len(scanned); n++ {
		if scanned[n].Created >= scanned[n-1].Created {
			t.Fatalf("an item created at %v comes after one created at %v", scanned[n].Created, scanned[n-1].Created)
		}
	}
}

// A state that was encoded and loaded again has the same records and indexes.
func TestSnapshotRoundTrip(t *testing.T) {
	s := projection.NewState()
	var all []*eventlog.Event
	for n := range 50 {
		id := fmt.Sprintf("sci_%016d", n)
		events := life(id, &eventlog.Completed{})
		events[0].Cause = fmt.Sprint("request ", n)
		all = append(all, events[:1+n%7]...)
	}
	all = append(all,
		event(eventlog.EntityFunction, "fun_a", 1, 1, &eventlog.FunctionCreated{Name: "a", FunctionSpec: eventlog.FunctionSpec{Code: "c", Version: 1}}),
		event(eventlog.EntityFunction, "fun_b", 1, 1, &eventlog.FunctionCreated{Name: "b"}),
		event(eventlog.EntityFunction, "fun_b", 2, 1, &eventlog.Deleted{}),
		event(eventlog.EntityUser, "u", 1, 1, &eventlog.UserCreated{Name: "u", Fields: eventlog.UserFields{"x": []byte("[1]"), "a": []byte("2")}}))
	fold(s, all...)
	s.Advance(uint64(len(all)))

	loaded := projection.NewState()
	for p := range eventlog.Partitions {
		encoded, err := s.Partition(p).Encode()
		if err != nil {
			t.Fatal(err)
		}
		if err := loaded.Load(p, s.Partition(p).Seq, encoded); err != nil {
			t.Fatal(err)
		}
		again, err := loaded.Partition(p).Encode()
		if err != nil || !bytes.Equal(encoded, again) {
			t.Errorf("partition %d differs after it was loaded: %v", p, err)
		}
	}
	loaded.Reindex()
	for status := projection.Queued; status <= projection.Canceled; status++ {
		if loaded.CountItems(status) != s.CountItems(status) {
			t.Errorf("%d items are %v, want %d", loaded.CountItems(status), status, s.CountItems(status))
		}
	}
	if got := loaded.Request("request 7"); len(got) != 1 || got[0] == 0 {
		t.Errorf("the commits of the request are %v, want one", got)
	}
	if loaded.Deletion(eventlog.EntityFunction, "fun_b") != s.Deletion(eventlog.EntityFunction, "fun_b") || loaded.Deletion(eventlog.EntityFunction, "fun_b").Seq == 0 || loaded.FunctionByRef("a", false) == nil || loaded.FunctionByRef("b", false) != nil {
		t.Error("want function a, and function b as deleted")
	}
	if fmt.Sprint(loaded.OpenJobs("fun_a")) != fmt.Sprint(s.OpenJobs("fun_a")) {
		t.Errorf("the open items of the function are %v, want %v", loaded.OpenJobs("fun_a"), s.OpenJobs("fun_a"))
	}
	for {
		a, b := s.TakeDue(1<<40), loaded.TakeDue(1<<40)
		if a == nil && b == nil {
			break
		}
		if a == nil || b == nil || a.ID != b.ID {
			t.Fatalf("the next due item is %v, want %v", b, a)
		}
	}
}

// The state knows the commits of a request for ten minutes, measured by the times of events.
func TestRequestMemory(t *testing.T) {
	s := projection.NewState()
	ids := map[int][]string{} // by partition
	for n := 0; len(ids[7]) < 2; n++ {
		id := fmt.Sprintf("sci_%016d", n)
		p := eventlog.PartitionOf(eventlog.EntityItem, id)
		ids[p] = append(ids[p], id)
	}
	first, second := created(ids[7][0], 1, "f"), created(ids[7][1], 1, "f")
	first.Cause, second.Cause = "mine", "~generated"
	first.Time, second.Time = 1000, 1000+eventlog.Time(projection.RequestMemory.Milliseconds())
	s.Evolve(first, projection.At{Seq: 5})
	s.Evolve(second, projection.At{Seq: 6})
	if got := s.Request("mine"); len(got) != 1 || got[0] != 5 {
		t.Errorf("after ten minutes the request has the commits %v, want 5", got)
	}
	if got := s.Request("~generated"); got != nil {
		t.Errorf("a generated request id has the commits %v, want none", got)
	}
	third := event(eventlog.EntityItem, ids[7][1], 2, second.Time+1, &eventlog.Canceled{})
	s.Evolve(third, projection.At{Seq: 7})
	if got := s.Request("mine"); got != nil {
		t.Errorf("a millisecond later the request has the commits %v, want none", got)
	}
}

// The last process that was elected leads. The first one names the stream.
func TestTheLastElectionNamesTheLeader(t *testing.T) {
	s := projection.NewState()
	for n, node := range []string{"a", "b", "a"} {
		elected := &eventlog.NodeElected{Process: fmt.Sprint("p", n), Stream: fmt.Sprint("s", n)}
		s.Evolve(event(eventlog.EntityNode, node, 1, 1, elected), projection.At{Seq: uint64(n + 1), Node: node})
	}
	if c := s.Cluster(); c.Leader != (projection.Leader{Node: "a", Process: "p2", Seq: 3}) || c.Stream != "s0" {
		t.Errorf("the leader is %+v in stream %s, want process p2 on node a since 3, in stream s0", c.Leader, c.Stream)
	}
}
