package store

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/belfryhq/belfry/projection"
)

// Rows reads the newest rows. Each read sees whole checkpoints.
func (s *Store) Rows() projection.Reader { return reader{s, s.db} }

// View calls f with the rows of this moment. A failed read ends f, and is the error.
func (s *Store) View(f func(*projection.Snapshot) error) (err error) {
	if err := s.use(); err != nil {
		return &projection.StoreError{Err: err}
	}
	defer s.users.Done()
	snapshot := s.db.NewSnapshot()
	defer snapshot.Close() //nolint:errcheck // it only frees memory
	defer projection.Recover(&err)
	return f(projection.NewSnapshot(reader{s, snapshot}))
}

type reader struct {
	store *Store
	from  pebble.Reader
}

func (r reader) Get(key []byte) ([]byte, error) {
	if err := r.store.use(); err != nil {
		return nil, err
	}
	defer r.store.users.Done()
	value, closer, err := r.from.Get(key)
	switch {
	case errors.Is(err, pebble.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	}
	value = append([]byte{}, value...)
	return value, closer.Close()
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
	store             *Store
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
