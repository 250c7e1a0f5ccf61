package property

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"reflect"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// world has the log, the node that leads, and the state of one that follows. There are no goroutines: the test says when a
// commit is stored, and when the follower reads it.
type world struct {
	now      eventlog.Time
	log      []eventlog.Message
	leader   *leader
	follower *stored
	drawn    int // the last number in ids and causes
	names    *names
	rules    rules
	// versions has the version of the function when an attempt was claimed, which its executor reports. It is 0 for a deleted
	// function and for an automation.
	versions map[attempt]int
}

// attempt identifies an attempt of an item or a run.
type attempt struct {
	id     string
	number int
}

// leader is the node that decides. Its state has events that are not stored yet.
type leader struct {
	*stored
	name    string
	twin    *projection.State // has the same events, and lives in memory alone
	commits []*batch          // all commits, stored or not; the first one has the number 1
	open    *batch            // takes further events; nil if it was closed
	inLog   int               // the number of its commits in the log
	// taken has the records that were taken from the due index and have had no event since.
	taken map[string]bool
}

// batch is a commit.
type batch struct {
	id      string
	events  []eventlog.Event
	encoded []eventlog.Encoded
	prev    []uint64
	first   map[entity]uint64 // the prev of a record's next event in this commit
	seq     uint64            // 0 until it is stored
}

// entity identifies a record.
type entity struct {
	kind eventlog.Entity
	id   string
}

// newWorld creates a log that begins with the election of node ada.
func newWorld(t *rapid.T, now eventlog.Time, r rules) *world {
	w := &world{now: now, names: newNames(), rules: r, versions: map[attempt]int{}, leader: &leader{stored: newStored(t, r)}, follower: newStored(t, r)}
	must(t, w.elect("ada"))
	return w
}

// elect lets a node lead once it has read the log. The former leader loses its unstored commits, so it opens its store again,
// and follows.
func (w *world) elect(name string) error {
	if err := w.follow(len(w.log)); err != nil {
		return err
	}
	c, s := w.newBatch(), w.follower.state
	events := command.Elected(command.BySystem(w.now), name, s, eventlog.NodeElected{Process: name + "1", Stream: "s", Version: "0"})
	if _, err := c.take(events, name, s); err != nil {
		return err
	}
	w.append(name, c)
	if err := w.follow(len(w.log)); err != nil {
		return err
	}
	twin, err := fold(w.log, w.rules)
	w.leader, w.follower = &leader{name: name, stored: w.follower, twin: twin, taken: map[string]bool{}}, w.leader.stored
	return cmp.Or(err, w.follower.reopen())
}

// follow lets the follower read the log up to a message.
func (w *world) follow(upTo int) error {
	return read(w.follower.state, w.log[w.follower.state.Seq():upTo], w.rules)
}

// cut takes a checkpoint of the leader. Its next event begins another commit.
func (w *world) cut() {
	l := w.leader
	commit := l.state.LastCommit
	if len(l.commits) > 0 {
		commit = l.commits[len(l.commits)-1].id
	}
	seq := w.seqOfOpen()
	l.open = nil
	w.digest()
	l.checkpoint(seq, commit)
}

// digest adds the leader's closed commits to its seal, also those that the log still lacks.
func (w *world) digest() {
	l := w.leader
	for n, c := range l.commits[l.inLog:] {
		if seq := uint64(len(w.log) + n + 1); c != l.open && seq > l.state.History().Seal.Seq {
			body := eventlog.AppendCommit(nil, c.encoded, c.prev)
			l.state.Digest(seq, body, nil)
			l.twin.Digest(seq, body, nil)
		}
	}
}

// partitionOf returns the partition of an item, a run or a trigger.
func partitionOf(id string) int { return eventlog.PartitionOf(eventlog.EntityItem, id) }

// draw returns a new number for an id.
func (w *world) draw() int {
	w.drawn++
	return w.drawn
}

// runOf returns a new id for a run of a trigger, in the partition of the trigger.
func (w *world) runOf(trigger string) string {
	for {
		if id := fmt.Sprintf("run_9%015d", w.draw()); partitionOf(id) == partitionOf(trigger) {
			return id
		}
	}
}

// add adds the events of a command to the open commit and folds them: all events or none.
func (w *world) add(events []eventlog.Event) (error, error) {
	if len(events) == 0 {
		return nil, nil
	}
	l := w.leader
	c := l.open
	if c == nil {
		c = w.newBatch()
	}
	if refused, err := c.take(events, l.name, l.state); refused != nil || err != nil {
		return refused, err
	}
	if l.open == nil {
		l.open, l.commits = c, append(l.commits, c)
	}
	for n := range events {
		e := &events[n]
		delete(l.taken, e.Subject)
		if d, claimed := e.Data.(*eventlog.Claimed); claimed {
			of := attempt{e.Subject, d.Attempt}
			w.versions[of] = 0
			if f := l.state.FunctionByRef(l.state.Job(e.Subject).Target, true); f != nil {
				w.versions[of] = f.Version
			}
		}
		at := projection.At{Seq: w.seqOfOpen(), Node: l.name}
		if err := w.rules.rejected(l.state.Audit(e, at)); err != nil {
			return nil, err
		}
		w.rules.evolve(l.state, e, at)
		w.rules.evolve(l.twin, e, at)
		w.names.note(l.twin, e)
	}
	return nil, nil
}

// seqOfOpen is the sequence that the newest commit of the leader gets.
func (w *world) seqOfOpen() uint64 {
	return uint64(len(w.log) + len(w.leader.commits) - w.leader.inLog)
}

func (w *world) newBatch() *batch {
	return &batch{id: fmt.Sprint("c", w.draw()), first: map[entity]uint64{}}
}

// take adds events to the commit of a node, unless they are too large. Each names the commit with the event before it, which
// the state has.
func (c *batch) take(events []eventlog.Event, node string, s *projection.State) (error, error) {
	size, encoded := 0, make([]eventlog.Encoded, len(events))
	for n := range events {
		e := &events[n]
		e.Source, e.ID = "/belfry/"+node, fmt.Sprint(c.id, ".", len(c.events)+n)
		var err error
		if encoded[n], err = roundTrip(e); err != nil {
			return nil, err
		}
		size += encoded[n].Size()
	}
	if size > eventlog.EventBytesMax {
		return api.Errorf(api.TooLarge, "", "too large"), nil
	}
	for n := range events {
		e := &events[n]
		of := entity{e.Entity, e.Subject}
		if _, again := c.first[of]; !again {
			c.first[of] = s.SeqOf(e)
		}
		c.prev = append(c.prev, c.first[of])
		if e.Former == 0 {
			e.Prev = c.first[of]
		} else {
			c.first[of] = 0 // prev links the events of one life
		}
	}
	c.events, c.encoded = append(c.events, events...), append(c.encoded, encoded...)
	return nil, nil
}

// roundTrip encodes and decodes an event. It must stay the same.
func roundTrip(e *eventlog.Event) (eventlog.Encoded, error) {
	encoded, err := eventlog.Encode(e)
	if err != nil {
		return nil, fmt.Errorf("%s of %s cannot be encoded: %w", e.Type(), e.Subject, err)
	}
	got, err := eventlog.Decode(eventlog.AppendCommit(nil, []eventlog.Encoded{encoded}, []uint64{e.Before()}))
	if err != nil {
		return nil, fmt.Errorf("%s of %s cannot be read back: %w", e.Type(), e.Subject, err)
	}
	if len(got) != 1 || !reflect.DeepEqual(got[0], normalized(*e)) {
		return nil, fmt.Errorf("%s of %s is read back as %+v %+v, not %+v %+v", e.Type(), e.Subject, got[0], got[0].Data, *e, e.Data)
	}
	return encoded, nil
}

// normalized returns an event like the log has it, with normalized JSON in the result of a run.
func normalized(e eventlog.Event) eventlog.Event {
	d, completed := e.Data.(*eventlog.Completed)
	if !completed {
		return e
	}
	data := *d
	var err error
	if data.Result, err = eventlog.NormalizeJSON(d.Result); err != nil {
		panic(err) // it was encoded before
	}
	e.Data = &data
	return e
}

// append stores a commit as the next message.
func (w *world) append(node string, c *batch) {
	c.seq = uint64(len(w.log) + 1)
	w.log = append(w.log, eventlog.Message{Seq: c.seq, ID: c.id, Node: node, Body: eventlog.AppendCommit(nil, c.encoded, c.prev)})
}

// store stores the next commit of the leader. It returns false if there is none.
func (w *world) store() bool {
	l := w.leader
	if l.inLog == len(l.commits) {
		return false
	}
	c := l.commits[l.inLog]
	if c == l.open {
		l.open = nil
	}
	w.digest()
	w.append(l.name, c)
	l.inLog++
	l.state.Advance(c.seq, c.id)
	l.twin.Advance(c.seq, c.id)
	return true
}

// storeAll stores all commits, and delivers them to the follower.
func (w *world) storeAll() error {
	for w.store() {
	}
	return w.follow(len(w.log))
}

// request returns the JSON that a caller sends.
func request(in any) jsontext.Value {
	b, err := json.Marshal(in, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true), json.Deterministic(true))
	if err != nil {
		return jsontext.Value("{") // the input contains invalid JSON, so the request is invalid, too
	}
	return b
}
