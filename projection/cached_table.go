package projection

import (
	"encoding/binary"
	"iter"
)

// backing is what the tables of a state share.
type backing struct {
	rows      Reader // nil for a state that lives in memory alone
	exclusive bool   // see State.SetExclusive
	epoch     uint64 // the number of the next checkpoint, from 1
	load      Load   // of that checkpoint
	seq       uint64 // the commit of the event that is being folded
	tables    []interface{ cut(*Checkpoint) }
	stated    []statedTable // those of them that have a kind
}

// cachedTable implements table. Memory has the rows that were used since the last checkpoint that the store has; a row in
// memory hides that of the store.
type cachedTable[V any] struct {
	*backing
	tableOptions[V]
	lifeOptions[V]
	prefix  string
	byKey   map[string]*row[V]
	touched []*row[V] // in this epoch
}

// tableOptions say how a table differs from one of values that are replaced, and read when they are needed.
type tableOptions[V any] struct {
	resident bool                  // memory has all rows
	unhashed bool                  // the hash of the state leaves the rows out
	blank    func() V              // makes what a row is decoded into
	copy     func(V) V             // for values that change in place
	index    func(V) []indexRow    // the rows that follow from a value
	release  func(V) (leaves bool) // is asked before a saved value leaves memory
}

type row[V any] struct {
	key     string
	value   V
	exists  bool
	stated  uint64 // the commit with its last statement: see statedTable
	changed bool   // in its epoch
	epoch   uint64 // in which it was last used
	stored  storedRow
}

// storedRow is what the store has of a row. After the row is read, only Checkpoint.Write uses it.
type storedRow struct {
	hash  uint64 // 0 if the store lacks the row
	index []indexRow
}

func newTable[V any](b *backing, prefix string, options tableOptions[V], life lifeOptions[V]) table[V] {
	t := &cachedTable[V]{backing: b, tableOptions: options, lifeOptions: life, prefix: prefix, byKey: map[string]*row[V]{}}
	if b.tables = append(b.tables, t); life.kind != "" {
		b.stated = append(b.stated, t)
	}
	return t
}

// get returns the value of a key, or zero. The value is read-only.
func (t *cachedTable[V]) get(key string) V {
	if r := t.byKey[key]; r != nil {
		return r.value
	}
	if t.exclusive && t.stores(key) {
		return t.use(key).value
	}
	return t.peek(key)
}

// peek is get for a row that is not needed again soon: it stays out of memory.
func (t *cachedTable[V]) peek(key string) (value V) {
	if r := t.byKey[key]; r != nil {
		return r.value
	}
	if t.stores(key) {
		if encoded := t.read(key); encoded != nil {
			return t.decode(encoded)
		}
	}
	return value
}

// cached returns a row if memory has it, and otherwise nil.
func (t *cachedTable[V]) cached(key string) *row[V] { return t.byKey[key] }

// stores says that the store may have a row that memory lacks.
func (t *cachedTable[V]) stores(key string) bool { return !t.resident && t.rows != nil && key != "" }

// edit returns the value of a key for a change in place, or zero.
func (t *cachedTable[V]) edit(key string) V {
	r := t.use(key)
	r.changed = r.changed || r.exists
	return r.value
}

func (t *cachedTable[V]) put(key string, value V) {
	r := t.use(key)
	if !r.exists {
		r.stated = t.seq
	}
	r.value, r.exists, r.changed = value, true, true
}

// insert is put for a key that the store cannot have. It saves the read.
func (t *cachedTable[V]) insert(key string, value V) {
	if t.byKey[key] == nil {
		t.byKey[key] = &row[V]{key: key}
	}
	t.put(key, value)
}

func (t *cachedTable[V]) delete(key string) {
	var zero V
	if r := t.byKey[key]; r != nil || !t.resident {
		r = t.use(key)
		r.value, r.exists, r.changed = zero, false, true
	}
}

// inMemory visits the values in memory, in no order.
func (t *cachedTable[V]) inMemory() iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		for key, r := range t.byKey {
			if r.exists && !yield(key, r.value) {
				return
			}
		}
	}
}

// use keeps a row in memory until the store has the next checkpoint.
func (t *cachedTable[V]) use(key string) *row[V] {
	r := t.byKey[key]
	if r == nil {
		var encoded []byte
		if !t.resident && t.rows != nil {
			encoded = t.read(key)
		}
		r = t.admit(key, encoded)
	}
	if r.epoch != t.epoch {
		r.epoch, t.touched = t.epoch, append(t.touched, r)
		t.load.Rows++
	}
	return r
}

// admit puts a row of the store into memory. encoded is nil if the store lacks it.
func (t *cachedTable[V]) admit(key string, encoded []byte) *row[V] {
	r := &row[V]{key: key}
	if encoded != nil {
		r.stated, _ = t.split(encoded)
		r.value, r.exists, r.stored.hash = t.decode(encoded), true, hashRow(t.prefix+key, encoded)
		if t.index != nil {
			r.stored.index = t.index(r.value)
		}
		t.load.Bytes += len(encoded)
	}
	t.byKey[key] = r
	return r
}

// readOne reads a row into memory.
func (t *cachedTable[V]) readOne(key string) { t.admit(key, t.read(key)) }

// readAll reads a resident table.
func (t *cachedTable[V]) readAll() {
	for key, encoded := range scan(t.rows, t.prefix, after(t.prefix)) {
		t.admit(string(key[len(t.prefix):]), encoded)
	}
}

func (t *cachedTable[V]) read(key string) []byte {
	encoded, err := t.rows.Get([]byte(t.prefix + key))
	check(err)
	return encoded
}

// split takes the commit of the last statement off a stored row, if its table has a kind.
func (t *cachedTable[V]) split(encoded []byte) (stated uint64, value []byte) {
	if t.kind == "" {
		return 0, encoded
	}
	return splitStated(encoded)
}

func splitStated(encoded []byte) (stated uint64, value []byte) {
	stated, size := binary.Uvarint(encoded)
	return stated, encoded[max(size, 0):]
}

func (t *cachedTable[V]) decode(encoded []byte) V {
	_, value := t.split(encoded)
	return t.decodeValue(value)
}

func (t *cachedTable[V]) decodeValue(encoded []byte) (value V) {
	if t.blank != nil {
		value = t.blank()
	}
	check(decoding.Unmarshal(encoded, &value))
	return value
}

// cut gives a checkpoint copies of the rows that have changed.
func (t *cachedTable[V]) cut(c *Checkpoint) {
	touched, epoch := t.touched, t.epoch
	t.touched = nil
	for _, r := range touched {
		if !r.changed {
			continue
		}
		r.changed = false
		value, next := r.value, change{prefix: t.prefix, key: r.key, stored: &r.stored, unhashed: t.unhashed}
		if r.exists {
			next.stated, next.hasStated = r.stated, t.kind != ""
			if t.copy != nil {
				value = t.copy(value)
			}
			if next.value = value; t.index != nil {
				next.index = func() []indexRow { return t.index(value) }
			}
		}
		c.changes = append(c.changes, next)
	}
	c.evictions = append(c.evictions, func() {
		for _, r := range touched {
			if r.epoch == epoch && (!r.exists || !t.resident && (t.release == nil || t.release(r.value))) {
				delete(t.byKey, r.key)
			}
		}
	})
}
