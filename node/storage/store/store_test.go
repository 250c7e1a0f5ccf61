package store_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// opened is a store with its state.
type opened struct {
	*store.Store
	t     *testing.T
	state *projection.State
}

func open(t *testing.T, dir store.Dir) *opened {
	t.Helper()
	s, err := dir.Open(slog.New(slog.DiscardHandler), func() {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	state, err := projection.Open(s.Rows())
	if err != nil {
		t.Fatal(err)
	}
	return &opened{s, t, state}
}

// create adds a commit that creates an item, which is named after the commit's sequence.
func (s *opened) create(dataBytes int) {
	seq := s.state.Seq() + 1
	s.state.Evolve(&eventlog.Event{
		Entity: eventlog.EntityItem, Subject: fmt.Sprint("sci_", seq), Revision: 1,
		Data: &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{Data: []byte(strings.Repeat("1", dataBytes))}},
	}, projection.At{Seq: seq})
	s.state.Advance(seq, "commit")
}

// save saves the state. With flush, the checkpoint has so many events that it goes to the disk at once.
func (s *opened) save(flush bool) {
	s.t.Helper()
	c := s.state.Checkpoint(s.state.Seq(), s.state.LastCommit)
	if flush {
		c.Load.Events = 1_000_000
	}
	if _, err := s.Save(c); err != nil {
		s.t.Fatal(err)
	}
	c.Evict()
}

// wantItems checks that the store has exactly the first items.
func (s *opened) wantItems(count int) {
	s.t.Helper()
	err := s.View(func(v *projection.Snapshot) error {
		listed := 0
		for entry := range v.Scan(projection.Range{Order: projection.ItemsByCreation}) {
			if v.Job(entry.ID) != nil {
				listed++
			}
		}
		if listed != count || v.Seq() != uint64(count) {
			return fmt.Errorf("the store has %d items at sequence %d, want %d", listed, v.Seq(), count)
		}
		return nil
	})
	if err != nil {
		s.t.Error(err)
	}
}

func TestAfterACrashTheStoreHasTheLastFlushAndAfterCloseEverything(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := vfs.NewCrashableMem()
		s := open(t, store.Dir{FS: disk, Path: "state"})
		for _, flush := range []bool{false, true, false} {
			s.create(1)
			s.save(flush)
		}
		synctest.Wait()
		open(t, store.Dir{FS: disk.CrashClone(vfs.CrashCloneCfg{}), Path: "state"}).wantItems(2)
		s.Close()
		open(t, store.Dir{FS: disk, Path: "state"}).wantItems(3)
	})
}

func TestAViewStaysAsItWasAndCloseWaitsForIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, store.InMemory())
		var closed atomic.Bool
		err := s.View(func(v *projection.Snapshot) error {
			s.create(1)
			if s.save(false); v.Job("sci_1") != nil {
				t.Error("the view has a later item")
			}
			go func() { s.Close(); closed.Store(true) }()
			if synctest.Wait(); closed.Load() {
				t.Error("Close has returned during a view")
			}
			v.Job("sci_1")
			return nil
		})
		if !errors.Is(err, store.ErrClosed) {
			t.Errorf("a read after Close ends with %v, want ErrClosed", err)
		}
		synctest.Wait()
	})
}

// smallDisk is a disk in memory that can be full.
type smallDisk struct {
	vfs.FS
	full atomic.Bool
}

func newSmallDisk() *smallDisk {
	d := new(smallDisk)
	d.FS = errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if d.full.Load() && (op.Kind == errorfs.OpCreate || op.Kind == errorfs.OpFileWrite) {
			return syscall.ENOSPC
		}
		return nil
	}))
	return d
}

func (d *smallDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	if d.full.Load() {
		return vfs.DiskUsage{}, nil
	}
	return vfs.DiskUsage{AvailBytes: 1 << 30}, nil
}

func TestAFullDisk(t *testing.T) {
	for name, then := range map[string]func(*opened){
		"the store goes on when there is room": func(*opened) {},
		"Close returns":                        (*opened).Close,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := newSmallDisk()
				dir := store.Dir{FS: disk, Path: "state"}
				s := open(t, dir)
				for n := range 4 {
					s.create(1)
					s.save(true)
					time.Sleep(10 * time.Second)
					s.wantItems(n + 1)
					disk.full.Store(true)
				}
				then(s)
				disk.full.Store(false)
				time.Sleep(2 * time.Second)
				if s.Close(); s.Err() != nil {
					t.Errorf("the store has failed: %v", s.Err())
				}
				open(t, dir).wantItems(4)
			})
		})
	}
}

func TestAFlippedBitFailsTheStore(t *testing.T) {
	dir := store.InMemory()
	s := open(t, dir)
	for range 200 {
		s.create(100)
	}
	s.save(false)
	s.Close()
	names, _ := dir.FS.List(dir.Path)
	for _, name := range names {
		if strings.HasSuffix(name, ".sst") {
			data, err := dir.FS.(*vfs.MemFS).UnsafeGetFileDataBuffer(dir.FS.PathJoin(dir.Path, name))
			if err != nil {
				t.Fatal(err)
			}
			data[len(data)/3] ^= 1
		}
	}
	damaged, err := dir.Open(slog.New(slog.DiscardHandler), func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer damaged.Close()
	it, err := damaged.Rows().Range([]byte{0}, []byte{0xff}, false)
	if err != nil {
		t.Fatal(err)
	}
	for it.Next() {
	}
	if err := it.Close(); err == nil || damaged.Err() == nil {
		t.Errorf("a scan of all rows ends with %v, and the store has the error %v; want two errors", err, damaged.Err())
	}
}

func TestSaveGivesUpWhenDiskAndMemoryAreFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := newSmallDisk()
		s := open(t, store.Dir{FS: disk, Path: "state", Memory: 1 << 20})
		disk.full.Store(true)
		time.AfterFunc(time.Minute, func() { disk.full.Store(false) })
		var err error
		for n := 0; n < 100 && err == nil; n++ {
			s.create(50_000)
			_, err = s.SaveAll(s.state)
		}
		if s.Close(); !store.DiskFull(err) || !disk.full.Load() {
			t.Errorf("got the error %v, want that of a full disk while it is full", err)
		}
		time.Sleep(2 * time.Minute) // pebble ends when there is room
	})
}
