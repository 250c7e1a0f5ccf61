package store_test

import (
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/belfryhq/belfry/node/storage/store"
)

func TestAFailedCompactionIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const failures = 200 // then the disk works again, so that the test ends
		var left atomic.Int64
		var first atomic.Pointer[string] // of the files with rows
		disk := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind != errorfs.OpFileReadAt || !strings.HasSuffix(op.Path, ".sst") {
				return nil
			}
			if first.CompareAndSwap(nil, &op.Path); op.Path == *first.Load() && left.Add(-1) >= 0 {
				return syscall.EIO
			}
			return nil
		}))
		s := open(t, store.Dir{FS: disk, Path: "state"})
		for n := 0; n < 20 && s.Err() == nil; n++ { // each adds a file
			c := s.state.Checkpoint(0, "")
			c.Load.Events = 1_000_000
			_, _ = s.Save(c) // Err has the error
			if synctest.Wait(); n == 0 {
				left.Store(failures)
			}
		}
		if failed := failures - left.Load(); s.Err() == nil || failed >= failures {
			t.Errorf("%d reads have failed, and the store has the error %v; want a few, and an error", failed, s.Err())
		}
	})
}
