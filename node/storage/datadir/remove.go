package datadir

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"syscall"

	"github.com/belfryhq/belfry/exec/sys/atomicfile"
	"github.com/belfryhq/belfry/node/storage/store"
)

// Operators keep files of their own in a data directory. They also link its folders to other disks, or mount disks there.
// So the functions of this file delete by name, and leave a folder that is a link or has anything else.

// RemoveSnapshot deletes the state of an earlier release. A folder of that name is not Belfry's.
func (d *Dir) RemoveSnapshot() error {
	if info, err := os.Stat(d.Join(SnapshotFile)); err == nil && info.IsDir() {
		return nil
	}
	return removeFiles(d.Join(SnapshotFile))
}

// ForgetReclaimed makes the node remove pruned and erased history from its files once more, after its start.
func (d *Dir) ForgetReclaimed() error {
	if err := removeFiles(d.Join(ReclaimedFile)); err != nil {
		return err
	}
	return atomicfile.Sync(d.Path)
}

// removeStore deletes the store with the state.
func (d *Dir) removeStore() error {
	defer removeIfEmpty(d.Join(StoreDir))
	return store.OnDisk(d.Join(StoreDir)).Remove()
}

// removeRaft deletes Raft's log and snapshots.
func (d *Dir) removeRaft() error {
	defer removeIfEmpty(d.Join(raftDir, "snapshots"), d.Join(raftDir))

	err := removeFiles(d.Join(raftDir, "raft.db"))
	snapshots, _ := os.ReadDir(d.Join(raftDir, "snapshots")) // most nodes have none
	for _, entry := range snapshots {
		snapshot := d.Join(raftDir, "snapshots", entry.Name())
		if entry.IsDir() && raftSnapshotName.MatchString(entry.Name()) {
			err = errors.Join(err, os.RemoveAll(snapshot))
		}
	}
	return err
}

// raftSnapshotName matches term, index and time.
var raftSnapshotName = regexp.MustCompile(`^\d+-\d+-\d{13}(\.tmp)?$`)

// removeStreams deletes the streams of a single node.
func (d *Dir) removeStreams() error {
	s := d.streams(nil)
	return errors.Join(os.RemoveAll(s.events), os.RemoveAll(s.output), os.RemoveAll(s.files))
}

// removeFiles deletes the files that exist.
func removeFiles(paths ...string) (err error) {
	for _, path := range paths {
		if failed := os.Remove(path); !errors.Is(failed, fs.ErrNotExist) {
			err = errors.Join(err, failed)
		}
	}
	return err
}

// removeIfEmpty deletes the folders that are empty. Unlike os.Remove, it never deletes a link.
func removeIfEmpty(paths ...string) {
	for _, path := range paths {
		_ = syscall.Rmdir(path)
	}
}
