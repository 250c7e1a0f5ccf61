package store

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// keptBytesMax bounds the memory that a batch keeps for the next one. Those of a bulk load are larger.
const keptBytesMax = 16 << 20

// batch is the projection.Writer. It sorts the changes, since pebble inserts neighbouring keys several times faster.
type batch struct {
	data    []byte // keys and values
	changes []change
	ranges  [][2][]byte // to delete
}

// change has a key at data[key:value], and its value at data[value:end].
type change struct {
	key, value, end int
	deletes         bool
}

func (b *batch) Set(key, value []byte) {
	at := len(b.data)
	b.data = append(append(b.data, key...), value...)
	b.changes = append(b.changes, change{key: at, value: at + len(key), end: len(b.data)})
}

func (b *batch) Delete(key []byte) {
	b.Set(key, nil)
	b.changes[len(b.changes)-1].deletes = true
}

func (b *batch) DeleteRange(from, to []byte) {
	b.ranges = append(b.ranges, [2][]byte{slices.Clone(from), slices.Clone(to)})
}

// apply writes all changes or none, and empties the batch.
func (b *batch) apply(db *pebble.DB) (err error) {
	slices.SortFunc(b.changes, func(x, y change) int { return bytes.Compare(b.data[x.key:x.value], b.data[y.key:y.value]) })
	to := db.NewBatchWithSize(len(b.data) + 8*len(b.changes))
	defer to.Close() //nolint:errcheck // it only frees memory
	for _, c := range b.changes {
		if key := b.data[c.key:c.value]; c.deletes {
			err = errors.Join(err, to.Delete(key, nil))
		} else {
			err = errors.Join(err, to.Set(key, b.data[c.value:c.end], nil))
		}
	}
	for _, r := range b.ranges {
		err = errors.Join(err, to.DeleteRange(r[0], r[1], nil))
	}
	*b = batch{data: b.data[:0], changes: b.changes[:0]}
	if cap(b.data) > keptBytesMax {
		*b = batch{}
	}
	if err != nil {
		return err
	}
	return to.Commit(pebble.NoSync)
}
