package eventlog

import (
	"bytes"
	"context"
	"fmt"
	"slices"
)

// History reads all events of one entity from a whole log, oldest first, each with the sequence of its commit. It
// begins with the entity's last event, in the commit at seq, and follows prev and former.
func History(ctx context.Context, log Log, subject string, seq uint64) ([]Event, []uint64, error) {
	return Life{Subject: subject, Last: seq}.Read(ctx, log)
}

// Life says where the log has the events of an entity.
type Life struct {
	Subject string
	Last    uint64 // the commit with its last event; 0 without one
	First   uint64 // the commit at which history begins; 0 in a whole log
	// BeforeCounts lets Read skip most events that only count a message: of each series it reads the last one, which has
	// the sum. They are the commits of the events that these series follow, in ascending order.
	BeforeCounts []uint64
}

// OnlyCounts says that an event of an item changes nothing but its counts of messages.
func (e *Event) OnlyCounts() bool {
	d, ok := e.Data.(*Updated)
	if !ok || !bytes.HasPrefix(d.Changes, []byte(`{"count":`)) {
		return false
	}

	return bytes.Count(d.Changes, []byte(",")) == bytes.Count(d.Changes, []byte(`,"origins_left_out":`))
}

// walk is a way to read the history of an entity.
type walk struct {
	subject     string
	first       uint64
	skipsCounts bool
}

// history is what a walk has read.
type history struct {
	events []Event
	seqs   []uint64
	bytes  int
}

// longHistory is the number of events from which a Cached remembers a history, and later reads only what is new.
const longHistory = 32

// Read returns the events from First on, oldest first, each with the sequence of its commit. If the entity is older,
// they follow the state that Restatement finds.
func (l Life) Read(ctx context.Context, log Log) ([]Event, []uint64, error) {
	cache, seq := NewCached(log), l.Last
	w := walk{l.Subject, max(l.First, 1), len(l.BeforeCounts) > 0}
	known := cache.histories.get(w)
	var read history // newest commit first; within a commit, latest first
	for seq >= w.first {
		if n := len(known.seqs); n > 0 && known.seqs[n-1] == seq {
			break
		}
		found, size, err := cache.eventsOf(ctx, seq, w.subject)
		if err != nil {
			return nil, nil, fmt.Errorf("read the history of %s at sequence %d: %w", w.subject, seq, err)
		}
		if found = slices.DeleteFunc(found, isRestatement); len(found) == 0 {
			return nil, nil, damaged("commit %d should contain an event of %s and does not", seq, w.subject)
		}
		for n := len(found) - 1; n >= 0; n-- {
			read.events, read.seqs = append(read.events, found[n]), append(read.seqs, seq)
		}
		read.bytes += size
		if found[0].Before() >= seq {
			return nil, nil, damaged("event %s names %d as the commit before it", found[0].ID, found[0].Before())
		}
		seq = w.next(found, seq, l.BeforeCounts)
	}
	if seq < w.first {
		known = history{}
	}
	slices.Reverse(read.events)
	slices.Reverse(read.seqs)
	whole := history{slices.Concat(known.events, read.events), slices.Concat(known.seqs, read.seqs), known.bytes + read.bytes}
	if len(whole.events) >= longHistory {
		cache.histories.put(w, history{slices.Clone(whole.events), slices.Clone(whole.seqs), whole.bytes}, whole.bytes)
	}
	return whole.events, whole.seqs, nil
}

// next returns the commit to read after the one at seq, in which events were found; 0 at the end.
func (w walk) next(found []Event, seq uint64, beforeCounts []uint64) uint64 {
	if n, _ := slices.BinarySearch(beforeCounts, seq); n > 0 && found[0].OnlyCounts() {
		return beforeCounts[n-1]
	}
	return found[0].Before()
}
