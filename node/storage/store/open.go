package store

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/projection"
)

// Dir is the directory of a store.
type Dir struct {
	FS   vfs.FS
	Path string
	// ReadOnly opens the store without a change to its files.
	ReadOnly bool
	// Memory bounds the blocks that are kept in memory, and the tables that are being filled, in bytes. Defaults to 48 MiB.
	Memory int
}

// OnDisk is a directory of the machine.
func OnDisk(path string) Dir { return Dir{FS: vfs.Default, Path: path} }

// InMemory is a new directory that lasts as long as the process.
func InMemory() Dir { return Dir{FS: vfs.NewMem(), Path: "state"} }

const (
	defaultMemory = 48 << 20
	// memTablesMax is how many tables share that memory, and may wait for the disk before Save does. One table becomes one
	// file. A start after a crash folds about as much again. Tables of 4 MiB make a burst a tenth slower, and those of 8 MiB
	// make a small node a fifth larger.
	memTablesMax = 8
	// blockBytes is how much is read and checked at once: about 40 jobs, or 100 index rows.
	blockBytes = 16 << 10
	// roomBytes is how much free space ends the wait on a full disk, and roomEvery how often the store looks.
	roomBytes = 8 << 20
	roomEvery = time.Second
)

// Open opens the store in a directory, or makes an empty one. It calls failed once, from any goroutine, if the store fails later.
func (d Dir) Open(logger *slog.Logger, failed func()) (s *Store, err error) {
	if err := d.checkNoOtherDatabase(); err != nil {
		return nil, err
	}

	opened, err := openPebble(d, logger, failed)
	if err != nil {
		return nil, err
	}
	return &Store{opened}, nil
}

func openPebble(d Dir, logger *slog.Logger, failed func()) (s *pebbleStore, err error) {
	s = &pebbleStore{dir: d, logger: logger, onFailure: failed, failed: make(chan struct{}), full: make(chan struct{})}
	memory := cmp.Or(d.Memory, defaultMemory)
	options := &pebble.Options{
		FS: vfs.OnDiskFull(ownFiles{d.FS}, s.waitForRoom), Logger: pebbleLog{s}, FormatMajorVersion: pebble.FormatTableFormatV6, DisableWAL: true, ReadOnly: d.ReadOnly,
		CacheSize: int64(memory), MemTableSize: uint64(memory / memTablesMax), MemTableStopWritesThreshold: memTablesMax,
		L0CompactionThreshold: 8, L0StopWritesThreshold: 1000, FlushSplitBytes: 1 << 20,
		MaxManifestFileSize: 1, // for Rewrite; pebble still waits for as many changes as it has tables
		EventListener: &pebble.EventListener{
			WriteStallBegin: func(pebble.WriteStallBeginInfo) { s.stalled.Store(true) },
			WriteStallEnd:   func() { s.stalled.Store(false) },
			DataCorruption:  func(found pebble.DataCorruptionInfo) { s.Fail(found.Details) },
			BackgroundError: func(err error) {
				if !DiskFull(err) { // pebble tries again
					s.Fail(err)
				}
			},
		},
	}
	options.Levels[0] = pebble.LevelOptions{ // the lower levels inherit these
		BlockSize: blockBytes, FilterPolicy: bloom.FilterPolicy(10), Compression: func() *sstable.CompressionProfile { return sstable.FastestCompression },
	}
	if memory >= defaultMemory { // with less, the files of the sections would be tiny
		options.Experimental.SpanPolicyFunc = func(key []byte) (pebble.SpanPolicy, []byte, error) {
			return pebble.SpanPolicy{}, projection.SectionEnd(key), nil
		}
	}
	compactions := newCompactions(s)
	s.compactions = compactions
	options.Experimental.CompactionScheduler = compactions
	defer func() {
		if cause := recover(); cause != nil { // of Fatalf, or on a damaged manifest
			s, err = nil, fmt.Errorf("%v", cause)
		}
		if err != nil {
			compactions.Unregister()
		}
	}()
	if err := d.FS.MkdirAll(d.Path, 0o700); err != nil {
		return nil, err
	}
	if s.db, err = pebble.Open(d.Path, options); err != nil {
		return nil, err
	}
	if err := s.checkSequence(); err != nil {
		return nil, errors.Join(err, s.db.Close())
	}
	s.opened.Store(true)
	return s, nil
}

// checkSequence finds a manifest that has lost its last record. Pebble then counts its writes from 0 again: it hides rows
// at first, and later they take the place of newer ones.
func (s *pebbleStore) checkSequence() error {
	levels, err := s.db.SSTables()
	if err != nil || s.dir.ReadOnly {
		return err
	}
	probe := s.db.NewBatch() // only a write tells the count
	if err := cmp.Or(probe.Delete([]byte{0}, nil), probe.Commit(pebble.NoSync)); err != nil {
		return err
	}
	if slices.ContainsFunc(slices.Concat(levels...), func(t pebble.SSTableInfo) bool { return t.LargestSeqNum >= probe.SeqNum() }) {
		return errors.New("its manifest is truncated")
	}
	return nil
}

// DiskFull says that an error comes from a full disk.
func DiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// waitForRoom holds pebble's writes while the disk is full, since pebble ends the process when some of them fail. Rows stay
// in memory meanwhile, and reads go on.
func (s *pebbleStore) waitForRoom() {
	if !s.opened.Load() {
		return // Open fails instead
	}
	logging.CannotWrite(s.logger, "dir", s.dir.Path, "error", syscall.ENOSPC)
	for {
		if s.stalled.Load() {
			s.Fail(syscall.ENOSPC) // else the node would stand still, and could not even stop
		}
		select {
		case s.full <- struct{}{}: // Close waits no longer
		case <-time.After(roomEvery):
		}
		if usage, err := s.dir.FS.GetDiskUsage(s.dir.Path); err != nil || usage.AvailBytes >= roomBytes {
			return
		}
	}
}

// pebbleLog takes what pebble logs. Errors arrive through the event listener, too.
type pebbleLog struct{ store *pebbleStore }

func (pebbleLog) Infof(string, ...any)  {}
func (pebbleLog) Errorf(string, ...any) {}

// Fatalf must not return. It removes the store first, so that the next start does not end the same way.
func (l pebbleLog) Fatalf(format string, args ...any) {
	if l.store.opened.Load() {
		_ = l.store.dir.removeFiles() // the panic says more
	}
	panic(fmt.Sprintf(format, args...))
}
