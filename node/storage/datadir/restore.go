package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/sys/atomicfile"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

// Former is the folder that keeps the single node after "belfry cluster init". It is a data directory, too.
const Former = "before-cluster"

// formerBackup is the backup of the single node, in Former.
const formerBackup = "backup.tar"

// nodeFiles hold the events of a node, and what it knows of them.
var nodeFiles = []string{natsDir, raftDir, ackedFile, StoreDir, SnapshotFile, ReclaimedFile}

// Unfinished says why no node starts in a directory whose Identity.Restoring is set.
func (d *Dir) Unfinished() error {
	if _, err := os.Stat(d.Join(Former)); err == nil {
		return fmt.Errorf(`data directory %s is not complete, as "belfry cluster init" was interrupted: run that command again; to give up, run "belfry up --data %s"`, d.Path, d.Join(Former))
	}
	return fmt.Errorf(`data directory %s is not complete, as a restore or --adopt was interrupted: run that command again, with the same file; to give up, empty the directory`, d.Path)
}

// Clear deletes what an interrupted restore of a single node has written. Those files were not synced, so they may be damaged.
func (d *Dir) Clear() error {
	err := errors.Join(d.removeStreams(), d.removeRaft(), d.removeStore(), d.RemoveSnapshot(), removeFiles(d.Join(ackedFile), d.Join(ReclaimedFile)))
	return errors.Join(err, d.Update(func(i *Identity) { i.Served = false }))
}

// FinishRestore lets nodes start in the directory, once the streams of a single node are on the disk.
func (d *Dir) FinishRestore() error {
	if d.Identity.Mode == Standalone {
		err := filepath.WalkDir(d.Store(), func(path string, _ fs.DirEntry, err error) error { return errors.Join(err, atomicfile.Sync(path)) })
		if err != nil {
			return err
		}
	}
	return d.Update(func(i *Identity) { i.Restoring = "" })
}

// PrepareFormer makes the folder Former, with copies of the files that both the single node and the member need.
func (d *Dir) PrepareFormer() error {
	if err := errors.Join(d.RemoveFormer(), os.MkdirAll(d.Join(Former), 0o700)); err != nil {
		return err
	}
	names := []string{IdentityFile, credential.File}
	if d.hasKey() {
		names = append(names, clusterkey.File)
	}
	if _, err := os.Stat(d.Join(secretkey.File)); err == nil {
		names = append(names, secretkey.File)
	}
	for _, name := range names {
		content, err := os.ReadFile(d.Join(name))
		if err == nil {
			err = d.Replace(filepath.Join(Former, name), content)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// RemoveFormer undoes PrepareFormer, and deletes the backup that follows it. It refuses a folder that has an earlier node.
func (d *Dir) RemoveFormer() error {
	for _, name := range nodeFiles {
		if _, err := os.Lstat(d.Join(Former, name)); err == nil {
			return fmt.Errorf("%s has the streams of an earlier node: move it out of the data directory", d.Join(Former))
		}
	}

	defer removeIfEmpty(d.Join(Former))

	names, _ := fs.Glob(os.DirFS(d.Join(Former)), formerBackup+".partial-*") // the pattern is valid
	names = append(names, formerBackup, IdentityFile, credential.File, clusterkey.File, secretkey.File)

	var err error
	for _, name := range names {
		err = errors.Join(err, removeFiles(d.Join(Former, name), d.Join(Former, name+".new")))
	}
	return err
}

// BecomeMember moves the files of the single node to Former, and gives the directory to a member that is being restored. It
// may be repeated after a crash.
func (d *Dir) BecomeMember(member Identity) error {
	// From here on the single node does not start.
	if err := d.Update(func(i *Identity) { i.Format, i.Origin, i.Restoring = Format, member.Origin, member.Restoring }); err != nil {
		return err
	}
	for _, name := range nodeFiles {
		if err := os.Rename(d.Join(name), d.Join(Former, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := errors.Join(atomicfile.Sync(d.Join(Former)), atomicfile.Sync(d.Path)); err != nil {
		return err
	}
	member.Format, member.Instance, member.Closed = Format, ulid.Make().String(), d.IsClosed()
	member.Sandboxed = d.Identity.Sandboxed
	return d.Update(func(i *Identity) { *i = member })
}
