package membership

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/belfryhq/belfry/node/cluster/boltfile"
)

// StoredState returns the state that is stored in the data directory of a stopped node. It
// changes no file. The error is fs.ErrNotExist if Raft has stored nothing there. The state may
// contain changes that the cluster has not agreed on yet.
func StoredState(dir string) (state State, err error) {
	dir = filepath.Join(dir, raftDir)
	path := filepath.Join(dir, logFile)
	if info, err := os.Stat(path); err != nil {
		return state, err
	} else if info.Size() == 0 {
		return state, fs.ErrNotExist // the first start ended before it wrote anything
	}
	defer func() {
		if recover() != nil {
			err = errors.New("a part of it cannot be read")
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			err = damagedStore(dir, err)
		}
	}()
	if err := boltfile.Check(path); err != nil {
		return state, err
	}
	if has, err := hasLog(path); err != nil {
		return state, err
	} else if !has {
		return state, fs.ErrNotExist
	}
	store, err := raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: storeOptions(true)})
	if err != nil {
		return state, err
	}
	defer store.Close() //nolint:errcheck // it was only read
	machine := new(fsm)
	index, err := loadSnapshot(dir, machine)
	if err == nil {
		err = replay(store, index, machine)
	}
	return machine.State(), err
}

// hasLog tells whether Raft has prepared a store. It has not if the first start ended too early.
func hasLog(path string) (has bool, err error) {
	db, err := bbolt.Open(path, 0o600, storeOptions(true))
	if err != nil {
		return false, err
	}
	defer db.Close() //nolint:errcheck // it was only read
	err = db.View(func(tx *bbolt.Tx) error {
		has = tx.Bucket([]byte("logs")) != nil && tx.Bucket([]byte("conf")) != nil
		return nil
	})
	return has, err
}

// loadSnapshot restores the newest of Raft's snapshots that is not damaged, and returns the index
// of its last entry; 0 if there is none.
func loadSnapshot(dir string, to *fsm) (uint64, error) {
	if _, err := os.Stat(filepath.Join(dir, "snapshots")); errors.Is(err, fs.ErrNotExist) {
		return 0, nil // Raft would create the folder
	}
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(dir, snapshotsKept, raftLogger(slog.New(slog.DiscardHandler), ""))
	if err != nil {
		return 0, err
	}
	kept, err := snapshots.List()
	if err != nil {
		return 0, err
	}
	var damage error
	for _, s := range kept { // an older snapshot and more of the log give the same state; Raft does the same
		meta, content, err := snapshots.Open(s.ID)
		if err == nil {
			err = to.Restore(content)
		}
		if err == nil {
			return meta.Index, nil
		}
		damage = errors.Join(damage, err)
	}
	return 0, damage
}

// replay applies the entries of the log after an index.
func replay(store *raftboltdb.BoltStore, after uint64, to *fsm) error {
	first, err := store.FirstIndex()
	if err != nil {
		return err
	}
	last, err := store.LastIndex()
	if err != nil || last == 0 {
		return err
	}
	if first > after+1 {
		return fmt.Errorf("its log begins at entry %d, and the snapshot before it is missing", first)
	}
	for index := max(first, after+1); index <= last; index++ {
		var entry raft.Log
		if err := store.GetLog(index, &entry); err != nil {
			return fmt.Errorf("entry %d: %w", index, err)
		}
		if entry.Type != raft.LogCommand {
			continue
		}
		if _, err := decode(entry.Data); err != nil {
			return fmt.Errorf("entry %d: %w", index, err)
		}
		to.Apply(&entry)
	}
	return nil
}
