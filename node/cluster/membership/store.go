package membership

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bbolterrors "go.etcd.io/bbolt/errors"

	"github.com/belfryhq/belfry/node/cluster/boltfile"
)

const (
	// raftDir is Raft's folder in Config.Dir, and logFile the file of its log.
	raftDir = "raft"
	logFile = "raft.db"
	// snapshotsKept is the number of snapshots on disk: the newest, and one in case it is damaged.
	snapshotsKept = 2
	// termKey is where Raft keeps the term of the last election that this node knows.
	termKey = "CurrentTerm"
	// foundingIndex is where Raft's log has the founding, after Raft's own first entry.
	foundingIndex = 2
	// lockTimeout is how long a node waits for another process to release the store.
	lockTimeout = 500 * time.Millisecond
)

func storeOptions(readOnly bool) *bbolt.Options {
	options := *bbolt.DefaultOptions
	options.Timeout, options.ReadOnly = lockTimeout, readOnly
	return &options
}

// store has Raft's log and its snapshots on disk.
type store struct {
	log       *raftboltdb.BoltStore
	snapshots raft.SnapshotStore
}

func openStore(cfg Config) (*store, error) {
	dir := filepath.Join(cfg.Dir, raftDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("raft store %s is not writable: %w; make it writable or choose another directory with --data", dir, err)
	}
	log, err := openLog(dir)
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(dir, snapshotsKept, raftLogger(cfg.Logger, dir))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("raft store %s: %w", dir, err), log.Close())
	}
	return &store{log, snapshots}, nil
}

// openLog opens Raft's log in a folder.
func openLog(dir string) (*raftboltdb.BoltStore, error) {
	path := filepath.Join(dir, logFile)
	if err := boltfile.Check(path); err != nil {
		return nil, damagedStore(dir, err)
	}
	log, err := raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: storeOptions(false)})
	switch {
	case errors.Is(err, bbolterrors.ErrTimeout):
		return nil, fmt.Errorf("raft store %s is used by another process: stop it or choose another directory with --data", path)
	case err != nil:
		return nil, fmt.Errorf("raft store %s: %w", path, err)
	}
	return log, nil
}

// damagedStore says what to do about damage in Raft's folder. A file of belfry backup does not have that folder.
func damagedStore(dir string, err error) error {
	return fmt.Errorf("raft store %s is damaged (%w): restore %s from a copy of the data directory, or replace this node if it is one of a cluster", filepath.Join(dir, logFile), err, dir)
}

func (s *store) close() error { return s.log.Close() }

// bootstrap writes the first entries of an empty log, with the command founding if it is not nil. If the store knows a
// cluster already, it does nothing.
func (s *store) bootstrap(config *raft.Config, founding []byte, servers ...raft.Server) error {
	last, err := s.log.LastIndex()
	if err != nil {
		return err
	}
	kept, err := s.snapshots.List()
	if err != nil || last > 0 || len(kept) > 0 {
		return err
	}
	// Raft writes the term before the first entry. If a process died in between, Raft takes the term for a cluster.
	if err := s.log.SetUint64([]byte(termKey), 0); err != nil {
		return err
	}
	var log raft.LogStore = s.log
	if founding != nil {
		log = foundingStore{s.log, founding}
	}
	return raft.BootstrapCluster(config, log, s.log, s.snapshots, nil, raft.Configuration{Servers: servers})
}

// foundingStore writes the founding together with Raft's first entry.
type foundingStore struct {
	raft.LogStore
	founding []byte
}

// StoreLog implements raft.LogStore.
func (s foundingStore) StoreLog(first *raft.Log) error {
	return s.StoreLogs([]*raft.Log{first, {Index: foundingIndex, Term: first.Term, Type: raft.LogCommand, Data: s.founding}})
}

// entry returns an entry of the log. It is zero if the log lacks it.
func (s *store) entry(index uint64) (entry raft.Log) {
	if err := s.log.GetLog(index, &entry); err != nil {
		return raft.Log{}
	}
	return entry
}

// founding returns the founding from this node's log, committed or not. It is empty if the cluster
// began with one node, or if the log does not reach back that far.
func (s *store) founding() foundCluster {
	command, err := decode(s.entry(foundingIndex).Data)
	if err != nil {
		return foundCluster{}
	}
	founding, _ := command.(foundCluster)
	return founding
}

// termUnit is less than the time between two elections. Only electEarly is quicker, and puts the term ahead of the clock
// for a second or two. A longer unit would make the numbers of skipTerms smaller than those that clusters have stored,
// and so end its protection.
const termUnit = 750 * time.Millisecond

// skipTerms raises Raft's term to the number of termUnits since 1970, which is more than
// there were elections. It protects members that are started from old copies of their directories.
// They could otherwise elect a leader in a term that is also in the log of a newer copy. Raft takes
// two entries with the same index and term for the same entry, so the logs would differ forever.
func (s *store) skipTerms(heartbeatTimeout time.Duration) error {
	term, err := s.log.GetUint64([]byte(termKey))
	unit := min(termUnit, heartbeatTimeout)
	if now := uint64(time.Now().UnixNano() / int64(unit)); err == nil && now > term {
		err = s.log.SetUint64([]byte(termKey), now)
	}
	return err
}
