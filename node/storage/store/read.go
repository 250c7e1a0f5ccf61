package store

import (
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/belfryhq/belfry/projection"
)

func (s *pebbleStore) Rows() projection.Reader { return reader{s, s.db, &s.finder} }

func (s *pebbleStore) View(f func(*projection.Snapshot) error) (err error) {
	if err := s.use(); err != nil {
		return &projection.StoreError{Err: err}
	}
	defer s.users.Done()
	snapshot := s.db.NewSnapshot()
	defer snapshot.Close() //nolint:errcheck // it only frees memory
	rows := reader{s, snapshot, new(finder)}
	defer rows.finder.reset()
	defer projection.Recover(&err)
	return f(projection.NewSnapshot(rows))
}

type reader struct {
	store  *pebbleStore
	from   pebble.Reader
	finder *finder
}

// finder reads single rows. It keeps an iterator with its files open, which is several times faster than pebble's Get.
type finder struct {
	mu sync.Mutex
	it *pebble.Iterator // sees the rows of the moment in which it was made
}

// reset lets the next read see the newest rows.
func (f *finder) reset() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.it != nil {
		_ = f.it.Close() // the read has returned its error
		f.it = nil
	}
}

func (r reader) Get(key []byte) (value []byte, err error) {
	if err := r.store.use(); err != nil {
		return nil, err
	}
	defer r.store.users.Done()
	f := r.finder
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.it == nil {
		if f.it, err = r.from.NewIter(&pebble.IterOptions{UseL6Filters: true}); err != nil {
			return nil, err
		}
	}
	if !f.it.SeekPrefixGE(key) { // the prefix of a key is the whole key
		return nil, f.it.Error()
	}
	value, err = f.it.ValueAndErr()
	return append([]byte{}, value...), err
}

func (r reader) Range(from, to []byte, descending bool) (projection.Iterator, error) {
	if err := r.store.use(); err != nil {
		return nil, err
	}
	it, err := r.from.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
	if err != nil {
		r.store.users.Done()
		return nil, err
	}
	return &iterator{Iterator: it, store: r.store, descending: descending}, nil
}

type iterator struct {
	*pebble.Iterator
	store             *pebbleStore
	descending, begun bool
}

func (it *iterator) Next() bool {
	first := !it.begun
	switch it.begun = true; {
	case first && it.descending:
		return it.Last()
	case first:
		return it.First()
	case it.descending:
		return it.Prev()
	}
	return it.Iterator.Next()
}

func (it *iterator) Close() error {
	defer it.store.users.Done()
	return it.Iterator.Close()
}
