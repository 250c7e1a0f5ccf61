package store_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// filesWith returns the files of a directory that have a text.
func filesWith(t *testing.T, dir, text string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if content, _ := os.ReadFile(filepath.Join(dir, e.Name())); bytes.Contains(content, []byte(text)) { // pebble may have removed it
			names = append(names, e.Name())
		}
	}
	return names
}

// A View may still read a row that was deleted, so Rewrite waits for it. The other rows stay.
func TestRewriteLeavesNoKeyOfADeletedRow(t *testing.T) {
	dir, key := store.OnDisk(t.TempDir()), rand.Text()
	s := open(t, dir)
	s.state.Evolve(&eventlog.Event{
		Entity: eventlog.EntityItem, Subject: "sci_0", Revision: 1, Data: &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{Key: key}},
	}, projection.At{Seq: 1})
	s.state.Advance(1, "commit")
	s.save(true)
	if err := s.Rewrite(t.Context()); err != nil || len(filesWith(t, dir.Path, key)) < 2 {
		t.Fatalf("the key of an item is in %q, want a table and a manifest: %v", filesWith(t, dir.Path, key), err)
	}
	err := s.View(func(*projection.Snapshot) error {
		s.state.Evolve(&eventlog.Event{Entity: eventlog.EntityItem, Subject: "sci_0", Revision: 2, Data: new(eventlog.Canceled)}, projection.At{Seq: 2})
		s.state.Evolve(&eventlog.Event{Entity: eventlog.EntityHistory, Data: &eventlog.HistoryCut{FirstSeq: 3}}, projection.At{Seq: 2})
		s.state.Evolve(&eventlog.Event{Entity: eventlog.EntityHistory, Data: &eventlog.HistoryCleared{FirstSeq: 3, Done: true}}, projection.At{Seq: 2})
		s.state.Advance(2, "commit")
		s.create(10)
		s.save(false)
		briefly, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		return s.Rewrite(briefly)
	})
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("beside an older View, Rewrite returns %v, want that it waits", err)
	}
	if err := s.Rewrite(t.Context()); err != nil || len(filesWith(t, dir.Path, key)) > 0 {
		t.Errorf("the key of a deleted item is in %q, want no file: %v", filesWith(t, dir.Path, key), err)
	}
	s.Close()
	if reopened := open(t, dir).state; reopened.Job("sci_3") == nil {
		t.Error("the other item is gone")
	}
}
