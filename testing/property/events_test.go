package property

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// A state with a store answers as one in memory alone, whenever it is cut, saved, evicted and opened again. Each index of the
// store equals a filter over all jobs.
func TestRandomEvents(t *testing.T) {
	noFiles(t)
	rapid.Check(t, eventSequence(product()))
}

// twins are two states that get the same events.
type twins struct {
	memory *projection.State
	stored *stored
	log    []eventlog.Message
	names  *names
	now    eventlog.Time
}

func eventSequence(r rules) func(*rapid.T) {
	return func(t *rapid.T) {
		w := &twins{memory: projection.NewState(), stored: newStored(t, r), names: newNames(), now: 1_800_000_000_000}
		t.Repeat(map[string]func(*rapid.T){
			"events": w.commit, "more events": w.commit,
			"store": w.store, "store again": w.store,
			"clock": func(t *rapid.T) {
				w.now += rapid.SampledFrom([]eventlog.Time{1, 1_000, 30_000, 61_000, 601_000, 3_600_000, -45_000}).Draw(t, "jump")
			},
			"due":     w.due,
			"reopen":  w.reopen,
			"compare": func(t *rapid.T) { must(t, w.compare()) },
		})
		must(t, w.end(t))
	}
}

// commit gives both states a commit with some events.
func (w *twins) commit(t *rapid.T) {
	h := eventDraws{draws{T: t}, w.memory, w.names, w.now}
	m := eventlog.Message{Seq: uint64(len(w.log) + 1), ID: fmt.Sprint("c", len(w.log)), Node: "ada"}
	var all []eventlog.Encoded
	for range rapid.IntRange(1, 8).Draw(t, "events") {
		var e eventlog.Event
		if jobs := w.names.jobs.sorted(); len(jobs) == 0 || one(h.draws, "new", false, false, false, false, true) {
			e = h.create()
		} else {
			e = h.next(w.memory.Job(one(h.draws, "job", jobs...)))
		}
		e.ID, e.Source, e.Time, e.Actor, e.Revision, e.Cause = "e", "/belfry/ada", w.now, "admin", m.Seq, one(h.draws, "cause", "q1", "q2", "q3")
		encoded, err := eventlog.Encode(&e)
		must(t, err)
		read, err := eventlog.Decode(eventlog.AppendCommit(nil, []eventlog.Encoded{encoded}, []uint64{0}))
		must(t, err)
		all = append(all, encoded)
		w.memory.Evolve(&read[0], projection.At{Seq: m.Seq, Node: m.Node})
		w.names.note(w.memory, &read[0])
	}
	m.Body = eventlog.AppendCommit(nil, all, make([]uint64, len(all)))
	w.log = append(w.log, m)
	w.memory.Digest(m.Seq, m.Body, nil)
	w.memory.Advance(m.Seq, m.ID)
	must(t, read(w.stored.state, w.log[m.Seq-1:], rules{silent: true}))
}

func (w *twins) store(t *rapid.T) {
	w.stored.step(t, w.now, func() { w.stored.checkpoint(w.memory.Seq(), w.memory.LastCommit) })
}

// address is that of an entry's expiry, which differs between states. checkDueIndex compares its time.
var address = regexp.MustCompile(`0x[0-9a-f]+`)

// due takes what is due from both states, and puts it back.
func (w *twins) due(t *rapid.T) {
	var taken [2][]*projection.Due
	var seen [2][]any
	for n, s := range []*projection.State{w.stored.state, w.memory} {
		jobs, triggers := s.CountOverdue(w.now)
		seen[n] = []any{jobs, triggers}
		loadDue(s, w.now)
		for d := s.TakeDue(w.now); d != nil; d = s.TakeDue(w.now) {
			taken[n], seen[n] = append(taken[n], d), append(seen[n], address.ReplaceAllString(fmt.Sprintf("%+v", *d), "set"), s.Hold(d))
		}
		for _, d := range taken[n] {
			s.PutBack(d)
		}
	}
	if !slices.Equal(seen[0], seen[1]) {
		t.Fatalf("the due jobs are %+v, want %+v", seen[0], seen[1])
	}
	next, any := w.memory.NextDue()
	if wakes := wakesAt(w.stored.state); any && wakes > max(next, w.now) {
		t.Fatalf("a node would sleep until %v, but work is due at %v", wakes, next)
	}
}

// wakesAt is when the loop of a node would look again.
func wakesAt(s *projection.State) eventlog.Time {
	at := endOfTime
	if due, any := s.NextDue(); any {
		at = due
	}
	if load, any := s.NextLoad(); any {
		at = min(at, load)
	}
	return at
}

// reopen loses what is not written, as a crash does.
func (w *twins) reopen(t *rapid.T) {
	must(t, w.stored.reopen())
	must(t, read(w.stored.state, w.log[w.stored.state.Seq():], rules{silent: true}))
	must(t, w.compare())
}

func (w *twins) compare() error {
	return sameAnswers(answers(w.stored.state, w.names, w.now), answers(w.memory, w.names, w.now))
}

func (w *twins) end(t *rapid.T) error {
	if err := w.compare(); err != nil {
		return err
	}
	if err := sameStore(t, w.stored, w.memory, w.names, w.log); err != nil {
		return err
	}
	if err := w.compare(); err != nil { // with all rows evicted
		return err
	}
	return checkDueIndex(w.stored.state, w.names.records(w.memory), nil)
}
