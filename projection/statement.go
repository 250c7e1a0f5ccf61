package projection

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// The log states a row with the event that creates it, and again with each HistoryRestated. A row knows its last statement.
// So one rule serves all tables: a cut forgets the rows that were last stated before its mark. A fold that begins at the
// mark never gets these rows, and has all others.
//
// The JSON of a row is part of the events. Its names never change: see testdata/restated.txt.

// statedTable is a table whose rows the log states.
type statedTable interface {
	name() string
	statedAt(key string) uint64
	restate(key string) *eventlog.HistoryRestated
	take(d *eventlog.HistoryRestated) (agrees bool)
	portion(from string, before uint64, most int) (old []string, next string, visited int)
	lives(key string, now eventlog.Time) bool
	forget(key string) (wasOpen bool)
}

// lifeOptions say what a cut does with the rows of a table.
type lifeOptions[V any] struct {
	kind string // of its HistoryRestated; "" if the rows follow from others
	// alive says that a sweep restates the row. Invariant: a row that is not alive never becomes so, unless Restatements
	// names it. Defaults to all rows.
	alive func(key string, value V, now eventlog.Time) bool
	// open says that forgetting the row would lose work. It guards against a faulty sweep.
	open func(V) bool
	// adopt puts a restated value into the table and its indexes. Defaults to put.
	adopt func(key string, value V)
	// forgotten takes a value out of the indexes.
	forgotten func(V)
}

func never[V any](string, V, eventlog.Time) bool { return false }
func always[V any](V) bool                       { return true }

// rowJSON keeps the difference between nil and empty, and each byte of what callers have stored.
var rowJSON = json.JoinOptions(json.Deterministic(true), json.OmitZeroStructFields(true),
	jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true), jsontext.PreserveRawStrings(true))

func toJSON(value any) jsontext.Value {
	encoded, err := json.Marshal(value, rowJSON)
	if err != nil {
		panic(err) // rows hold only what was read from JSON
	}
	return encoded
}

func (t *cachedTable[V]) name() string { return t.kind }

// statedAt returns the commit with the last statement of a row; 0 for an unknown key.
func (t *cachedTable[V]) statedAt(key string) uint64 {
	r := t.byKey[key]
	switch {
	case r != nil:
	case !t.stores(key):
		return 0
	case t.exclusive:
		r = t.use(key)
	default:
		stated, _ := t.split(t.read(key))
		return stated
	}
	if !r.exists {
		return 0
	}
	return r.stated
}

func (t *cachedTable[V]) restate(key string) *eventlog.HistoryRestated {
	return &eventlog.HistoryRestated{Kind: t.kind, Key: key, Former: t.statedAt(key), Form: Form(), State: t.state(t.get(key))}
}

// state writes a value as it is after a save. Memory may have an empty list where the store has none.
func (t *cachedTable[V]) state(value V) jsontext.Value {
	encoded, err := encoding.Marshal(value)
	check(err)
	return toJSON(t.decodeValue(encoded))
}

// take folds a restatement. It compares a row that it has. It adopts one of another release instead, so that the state does
// not depend on where a fold began.
func (t *cachedTable[V]) take(d *eventlog.HistoryRestated) (agrees bool) {
	value, err := t.fromJSON(d.State) // also for a row that it has: a later fold must be able to read it
	if err != nil {
		return false
	}
	r := t.use(d.Key)
	switch agrees = true; {
	case r.exists && d.Form == Form():
		agrees = bytes.Equal(t.state(r.value), d.State)
	case t.adopt != nil:
		t.adopt(d.Key, value)
	default:
		t.put(d.Key, value)
	}
	r.stated, r.changed = t.seq, true
	return agrees
}

func (t *cachedTable[V]) fromJSON(state jsontext.Value) (value V, err error) {
	if t.blank != nil {
		value = t.blank()
	}
	err = json.Unmarshal(state, &value, rowJSON)
	return value, err
}

// portion visits at most some rows, from a key on. It returns the keys of those that were last stated before a sequence, and
// the key with which to go on; "" after the last row. The result is the same on all nodes, whatever their stores lack.
func (t *cachedTable[V]) portion(from string, before uint64, most int) (old []string, next string, visited int) {
	type entry struct {
		key    string
		stated uint64
	}
	var found []entry
	for stored, encoded := range scan(t.rows, t.prefix+from, after(t.prefix)) {
		key := string(stored[len(t.prefix):])
		r := t.byKey[key]
		if r != nil && !r.exists {
			continue
		}
		if visited++; visited > most {
			next = key
			break
		}
		if r == nil {
			stated, _ := t.split(encoded)
			found = append(found, entry{key, stated})
		}
	}
	for key, r := range t.byKey {
		if r.exists && key >= from && (next == "" || key < next) {
			found = append(found, entry{key, r.stated})
		}
	}
	slices.SortFunc(found, func(a, b entry) int { return strings.Compare(a.key, b.key) })
	if len(found) > most {
		found, next = found[:most], found[most].key
	}
	for _, e := range found {
		if e.stated < before {
			old = append(old, e.key)
		}
	}
	return old, next, len(found)
}

func (t *cachedTable[V]) lives(key string, now eventlog.Time) bool {
	return t.alive == nil || t.alive(key, t.peek(key), now)
}

func (t *cachedTable[V]) forget(key string) (wasOpen bool) {
	value := t.get(key)
	if t.open != nil && t.open(value) {
		return true
	}
	if t.delete(key); t.forgotten != nil {
		t.forgotten(value)
	}
	return false
}

// FromRestated returns the record that a whole HistoryRestated has: a Record or a Job. Both are nil for other kinds.
func FromRestated(d *eventlog.HistoryRestated) (r Record, job *Job, err error) {
	if d.Kind == eventlog.RestatedJob {
		err = json.Unmarshal(d.State, &job, rowJSON)
	} else if r = newRecord(eventlog.Entity(d.Kind)); r != nil {
		err = json.Unmarshal(d.State, r, rowJSON)
	}
	return r, job, err
}
