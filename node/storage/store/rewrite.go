package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/belfryhq/belfry/node/clock"
)

const (
	// lowest and highest are keys outside of all rows, which begin with a letter.
	lowest, highest = "\x00", "~"
	// removalMax is how long Rewrite waits for pebble to remove old files, and removalEvery how often it looks.
	removalMax, removalEvery = 10 * time.Second, 20 * time.Millisecond
)

func (s *pebbleStore) Rewrite(ctx context.Context) error {
	if err := s.use(); err != nil {
		return err
	}
	defer s.users.Done()
	if err := s.checkRoom(); err != nil {
		return err
	}
	if err := s.rewriteTables(ctx); err != nil {
		return err
	}
	return s.rewriteManifest(ctx)
}

// checkRoom is an error unless the disk can take a copy of the store, or at least of the rows that are left.
func (s *pebbleStore) checkRoom() error {
	usage, err := s.dir.FS.GetDiskUsage(s.dir.Path)
	most := s.db.Metrics().DiskSpaceUsage() + roomBytes
	if err != nil || usage.AvailBytes >= most {
		return nil //nolint:nilerr // a store in memory has no disk
	}
	rows, err := s.db.NewIter(nil)
	if err != nil {
		return err
	}
	needed := uint64(roomBytes)
	for rows.First(); rows.Valid() && needed <= usage.AvailBytes; rows.Next() {
		value := rows.LazyValue()
		needed += uint64(len(rows.Key()) + value.Len())
	}
	if err := rows.Close(); err != nil || needed <= usage.AvailBytes {
		return err
	}
	return fmt.Errorf("writing the store again needs up to %d MiB of free space: make room", most>>20+1)
}

func (s *pebbleStore) rewriteTables(ctx context.Context) error {
	// Pebble leaves or only moves a table that nothing overlaps. These two rows have each compaction span all tables.
	frame := s.db.NewBatch()
	if err := cmp.Or(frame.Set([]byte(lowest), nil, nil), frame.Set([]byte(highest), nil, nil), frame.Commit(pebble.NoSync)); err != nil {
		return err
	}
	begun := frame.SeqNum()
	err := clock.Until(ctx, removalEvery, func() (bool, error) { // a compaction keeps what an older View can see
		views := s.db.Metrics().Snapshots
		return views.Count == 0 || views.EarliestSeqNum > begun, nil
	})
	if err = cmp.Or(err, s.flush(ctx)); err != nil {
		return err
	}
	old, err := s.files(".sst")
	if err = cmp.Or(err, s.db.Compact(ctx, []byte(lowest), []byte(highest+highest), false)); err != nil {
		return err
	}
	levels, err := s.db.SSTables()
	if err != nil {
		return err
	}
	// Only the last level drops all deletions, which have the keys of their rows.
	if slices.ContainsFunc(slices.Concat(levels[:len(levels)-1]...), func(t pebble.SSTableInfo) bool { return t.SmallestSeqNum < begun }) {
		return errors.New("the store has old tables above its last level")
	}
	waiting, cancel := context.WithTimeout(ctx, removalMax)
	defer cancel()
	err = clock.Until(waiting, removalEvery, func() (bool, error) {
		s.finder.reset() // it keeps its files
		now, err := s.files(".sst")
		return !slices.ContainsFunc(now, func(name string) bool { _, found := slices.BinarySearch(old, name); return found }), err
	})
	if err != nil {
		return fmt.Errorf("the store still has old tables: %w", err)
	}
	return nil
}

// rewriteManifest removes the manifests so far. They have the first and the last key of each table that there ever was.
func (s *pebbleStore) rewriteManifest(ctx context.Context) error {
	old, err := pebble.Peek(s.dir.Path, ownFiles{s.dir.FS})
	if err != nil {
		return err
	}
	now := old
	for now.ManifestFilename == old.ManifestFilename { // pebble begins another one after as many changes as it has tables
		err := cmp.Or(s.db.Delete([]byte(lowest), pebble.NoSync), s.db.Delete([]byte(highest), pebble.NoSync), s.flush(ctx))
		if err != nil {
			return err
		}
		if now, err = pebble.Peek(s.dir.Path, ownFiles{s.dir.FS}); err != nil {
			return err
		}
	}
	all, err := s.files("MANIFEST-")
	current := s.dir.FS.PathBase(now.ManifestFilename)
	for _, name := range all {
		if strings.HasPrefix(name, "MANIFEST-") && cmp.Or(cmp.Compare(len(name), len(current)), cmp.Compare(name, current)) < 0 {
			err = cmp.Or(err, s.dir.FS.RemoveAll(s.dir.FS.PathJoin(s.dir.Path, name))) // pebble would keep one
		}
	}
	return err
}

func (s *pebbleStore) flush(ctx context.Context) error {
	flushed, err := s.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-s.failed:
		return s.Err()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// files returns the sorted names of the store's files that have a text in their name.
func (s *pebbleStore) files(text string) ([]string, error) {
	names, err := ownFiles{s.dir.FS}.List(s.dir.Path)
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(name, text) }), err
}
