package projection_test

import (
	"fmt"
	"testing"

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

// JobFromLog returns all fields of an ended item.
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
