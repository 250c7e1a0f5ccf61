package bench

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// BenchmarkAuditor measures how much longer a node takes to fold a log if the auditor checks each event.
func BenchmarkAuditor(b *testing.B) {
	log := completedItems(b, 50_000)
	var with, without time.Duration
	for b.Loop() {
		start := processorTime(b)
		s := projection.NewState()
		for _, m := range log {
			if _, objection, err := s.Fold(m); err != nil || objection != nil {
				b.Fatal(err, objection)
			}
		}
		with += processorTime(b) - start
		start = processorTime(b)
		s = projection.NewState()
		for _, m := range log {
			events, err := eventlog.Decode(m.Body)
			if err != nil {
				b.Fatal(err)
			}
			for n := range events {
				s.Evolve(&events[n], projection.At{Seq: m.Seq, Node: m.Node})
			}
			s.Advance(m.Seq, m.ID)
		}
		without += processorTime(b) - start
	}
	events := float64(b.N) * 3 * 50_000
	b.ReportMetric(float64(with)/float64(without), "folding-ratio")
	b.ReportMetric(float64(with-without)/events, "ns/event")
	b.ReportMetric(0, "ns/op")
}

// processorTime returns the processor time that this process has used. It collects garbage first, so that each
// measurement includes only its own.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	runtime.GC()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// completedItems returns a log in which items are created, claimed and completed, with 64 events in a commit.
func completedItems(b *testing.B, items int) (log []eventlog.Message) {
	b.Helper()
	var encoded []eventlog.Encoded
	var prev []uint64
	// add adds an event to the open commit, and ends the commit if it is full. It returns the number of the commit.
	add := func(e eventlog.Event, previous uint64, last bool) uint64 {
		e.Source = "/belfry/local"
		one, err := eventlog.Encode(&e)
		if err != nil {
			b.Fatal(err)
		}
		encoded, prev = append(encoded, one), append(prev, previous)
		seq := uint64(len(log) + 1)
		if len(encoded) == 64 || last {
			log = append(log, eventlog.Message{Seq: seq, Node: "local", Body: eventlog.AppendCommit(nil, encoded, prev)})
			encoded, prev = nil, nil
		}
		return seq
	}
	add(eventlog.Event{Entity: eventlog.EntityNode, Subject: "local", Revision: 1, Partition: eventlog.NoPartition, Data: &eventlog.NodeElected{Process: "p", Stream: "s"}}, 0, true)
	latest := make([]uint64, items) // the commit with the latest event of each item
	for revision := uint64(1); revision <= 3; revision++ {
		for n := range items {
			id := fmt.Sprintf("sci_%016d", n)
			head := eventlog.RunAttempt{Run: "run_" + eventlog.Suffix(id), Attempt: 1, ScheduledFor: 10, Executor: "e"}
			e := eventlog.Event{Entity: eventlog.EntityItem, Subject: id, Revision: revision, Time: 20, Partition: eventlog.PartitionOf(eventlog.EntityItem, id), Data: &eventlog.Completed{RunAttempt: head}}
			switch revision {
			case 1:
				e.Data = &eventlog.ItemCreated{Name: "item", ItemSpec: eventlog.ItemSpec{RunDateTime: 10, Function: eventlog.Ref{ID: "fun_1"}}}
			case 2:
				e.Data = &eventlog.Claimed{RunAttempt: head, Incarnation: "i"}
			}
			latest[n] = add(e, latest[n], n == items-1)
		}
	}
	return log
}
