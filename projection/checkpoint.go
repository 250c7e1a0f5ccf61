package projection

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// Checkpoint has the changes of a state since the last checkpoint. A store that has applied all checkpoints of a state, in
// their order, has that state as of Seq.
type Checkpoint struct {
	Seq  uint64
	Load Load

	head      head
	saved     *head // of the last checkpoint that was written
	changes   []change
	evictions []func()
}

// Load measures what memory holds for a checkpoint.
type Load struct{ Rows, Bytes, Events int }

// head is the row that says which state the store has.
type head struct {
	Seq     uint64  `cbor:"1,keyasint"`
	Commit  string  `cbor:"2,keyasint"` // the id of the commit at Seq
	Sum     uint64  `cbor:"3,keyasint"` // of the hashes of the other rows
	Cluster Cluster `cbor:"4,keyasint"`
	History History `cbor:"5,keyasint"`
	Local   local   `cbor:"6,keyasint"`
}

// hash is that of the whole state.
func (h head) hash() uint64 {
	h.Local = local{}
	encoded, err := encoding.Marshal(h)
	check(err)
	return hashRow(keyHead, encoded)
}

type change struct {
	prefix, key string
	value       any // nil deletes the row
	stated      uint64
	hasStated   bool
	index       func() []indexRow
	stored      *storedRow
	unhashed    bool
}

// Unsaved measures the next checkpoint.
func (s *State) Unsaved() Load { return s.backing.load }

// Checkpoint takes the changes since the last call. The last events of the state must be all those of the commit with this
// sequence and id. Write the checkpoint when that commit is stored, or else discard the state.
func (s *State) Checkpoint(seq uint64, commit string) *Checkpoint {
	b := s.backing
	c := &Checkpoint{
		Seq: seq, Load: b.load, saved: s.saved, changes: make([]change, 0, b.load.Rows),
		head: head{Seq: seq, Commit: commit, Cluster: s.cluster.copy(), History: s.history, Local: s.local},
	}
	for _, t := range b.tables {
		t.cut(c)
	}
	b.epoch, b.load = b.epoch+1, Load{}
	return c
}

// Write encodes the changes, and returns the hash of the whole state as of Seq. It does not use the state, so it may run
// beside the state's writer. Write the checkpoints of a state in their order, one at a time.
func (c *Checkpoint) Write(to Writer) (hash uint64, err error) {
	var value bytes.Buffer
	c.head.Sum = c.saved.Sum
	for _, next := range c.changes {
		key, was := next.prefix+next.key, *next.stored
		*next.stored = storedRow{}
		if next.value == nil {
			to.Delete([]byte(key))
		} else {
			if value.Reset(); next.hasStated {
				value.Write(binary.AppendUvarint(value.AvailableBuffer(), next.stated))
			}
			if err := encoding.MarshalToBuffer(next.value, &value); err != nil {
				return 0, fmt.Errorf("encode the row %q: %w", key, err)
			}
			to.Set([]byte(key), value.Bytes())
			next.stored.hash = hashRow(key, value.Bytes())
		}
		if !next.unhashed {
			c.head.Sum += next.stored.hash - was.hash
		}
		if next.index != nil {
			next.stored.index = next.index()
		}
		writeIndex(to, was.index, next.stored.index)
	}
	if n := c.head.Local.Generation.Number; n != c.saved.Local.Generation.Number {
		to.DeleteRange([]byte(prefixRequest), []byte(prefixRequest+numberKey(n-1)))
	}
	encoded, err := encoding.Marshal(c.head)
	to.Set([]byte(keyHead), encoded)
	to.Set([]byte(keyForm), []byte(Form()))
	*c.saved, c.changes = c.head, nil
	return c.head.hash(), err
}

// comparedRowsMax is up to how many index rows writeIndex compares each with each. Only references to files make more.
const comparedRowsMax = 64

// writeIndex replaces the index rows of a job.
func writeIndex(to Writer, was, now []indexRow) {
	if len(was) > comparedRowsMax {
		rewriteIndex(to, was, now)
		return
	}

	for _, old := range was {
		if !slices.ContainsFunc(now, func(r indexRow) bool { return r.key == old.key }) {
			to.Delete([]byte(old.key))
		}
	}
	for _, r := range now {
		if !slices.Contains(was, r) {
			to.Set([]byte(r.key), []byte(r.value))
		}
	}
}

// rewriteIndex is writeIndex for many rows. It also writes those that stay.
func rewriteIndex(to Writer, was, now []indexRow) {
	stays := make(map[string]bool, len(now))
	for _, r := range now {
		stays[r.key] = true
		to.Set([]byte(r.key), []byte(r.value))
	}

	for _, old := range was {
		if !stays[old.key] {
			to.Delete([]byte(old.key))
		}
	}
}

func hashRow(key string, value []byte) uint64 {
	var h xxhash.Digest
	h.Reset()
	_, _ = h.WriteString(key) // a hash never refuses
	_, _ = h.Write(value)
	return h.Sum64()
}

// Evict lets the rows of a checkpoint leave memory, once the store has it. Only the state's writer may call it.
func (c *Checkpoint) Evict() {
	for _, evict := range c.evictions {
		evict()
	}
}

// ErrOtherForm says that a release with another Form wrote a store.
var ErrOtherForm = errors.New("a release that keeps other fields wrote it")

// Open returns the state that a store has. An empty store has the state before the first event.
func Open(rows Reader) (s *State, err error) {
	defer Recover(&err)
	s = NewState()
	s.backing.rows = rows
	form, err := rows.Get([]byte(keyForm))
	if form == nil || err != nil {
		return s, err
	}
	if string(form) != Form() {
		return nil, ErrOtherForm
	}
	*s.saved = readHead(rows)
	s.cluster = s.saved.Cluster.copy()
	s.Advance(s.saved.Seq, s.saved.Commit)
	s.history, s.local = s.saved.History, s.saved.Local
	for _, d := range s.definitions {
		d.readAll()
	}
	s.deleted.readAll()
	for key, d := range s.deleted.inMemory() {
		if d.OneAtATime {
			s.rules.noteDeleted(key)
		}
	}
	s.tallies.readAll()
	s.readCounts()
	s.pins.readAll()
	s.readOpenJobs()
	s.readTriggers()
	s.listRules()
	s.listLimits()
	s.due.stored = earliest
	return s, nil
}

// Detach ends the state's use of its store, so that another state can go on with it. Reads of other rows than those in
// memory fail with ErrDetached from here on.
func (s *State) Detach() { s.backing.rows = detached{} }

// ErrDetached is the error of reads after Detach.
var ErrDetached = errors.New("the state is being replaced")

type detached struct{}

func (detached) Get([]byte) ([]byte, error)                  { return nil, ErrDetached }
func (detached) Range(_, _ []byte, _ bool) (Iterator, error) { return nil, ErrDetached }

func readHead(rows Reader) (h head) {
	encoded, err := rows.Get([]byte(keyHead))
	if err == nil && encoded != nil {
		err = decoding.Unmarshal(encoded, &h)
	}
	check(err)
	return h
}

// Recover turns the panic of a failed read into an error, if it is deferred. Other panics go on.
func Recover(err *error) {
	switch cause := recover().(type) {
	case nil:
	case *StoreError:
		*err = cause
	default:
		panic(cause)
	}
}
