package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	lockName = "LOCK"
	// logBytesMax is the size of an end mark. Pebble creates a write-ahead log at each start, but the store never fills it.
	logBytesMax = 11
	// optionsBytesMax is far above the size of pebble's file of options.
	optionsBytesMax = 64 << 10
)

var (
	// fileName matches the names that pebble gives its files, except its write-ahead logs.
	fileName = regexp.MustCompile(`^(LOCK|(MANIFEST|OPTIONS)-\d{6,}|\d{6,}\.sst|temporary\.\d{6,}\.dbtmp|marker\.(manifest|format-version)\..+)$`)
	logName  = regexp.MustCompile(`^\d{6,7}\.log$`)
)

// ownFiles is a file system that lists only the files of a store. The directory may be a link to a disk with other files,
// or its mount point. Pebble would delete those that have a number as their name, such as 20260131.log.
type ownFiles struct{ vfs.FS }

// List implements vfs.FS.
func (o ownFiles) List(dir string) ([]string, error) {
	names, err := o.FS.List(dir)
	return slices.DeleteFunc(names, func(name string) bool { return !o.owns(dir, name) }), err
}

func (o ownFiles) owns(dir, name string) bool {
	if !logName.MatchString(name) {
		return fileName.MatchString(name)
	}

	info, err := o.Stat(o.PathJoin(dir, name))
	return err == nil && info.Size() <= logBytesMax
}

// Remove deletes the files of the store, which must be closed. The directory and all other files in it stay.
func (d Dir) Remove() error {
	if err := d.checkNoOtherDatabase(); err != nil {
		return err
	}

	// After any other error the lock file may be the damaged one, so the removal continues.
	lock, err := d.FS.Lock(d.FS.PathJoin(d.Path, lockName))
	if errors.Is(err, syscall.EAGAIN) {
		return fmt.Errorf("another process uses the store in %s: give each node a directory of its own", d.Path)
	}
	if err == nil {
		_ = lock.Close() // it has no content
	}

	return d.removeFiles()
}

// removeFiles is Remove for the process that has the store open.
func (d Dir) removeFiles() error {
	names, err := ownFiles{d.FS}.List(d.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	for _, name := range names {
		err = cmp.Or(err, d.FS.Remove(d.FS.PathJoin(d.Path, name)))
	}
	return err
}

// checkNoOtherDatabase returns an error if the directory has a database of LevelDB or RocksDB, or another program's pebble.
// Their files have the same names as those of a store.
func (d Dir) checkNoOtherDatabase() error {
	names, _ := d.FS.List(d.Path) // Open and Remove report an unreadable directory
	for _, name := range names {
		if name == "CURRENT" || strings.HasPrefix(name, "OPTIONS-") && d.enablesLog(name) {
			return fmt.Errorf("%s has the database of another program: give Belfry a directory of its own", d.Path)
		}
	}
	return nil
}

// enablesLog reports whether a file of options turns the write-ahead log on. No store has ever done so.
func (d Dir) enablesLog(name string) bool {
	file, err := d.FS.Open(d.FS.PathJoin(d.Path, name))
	if err != nil {
		return false
	}
	defer file.Close() //nolint:errcheck // it is only read

	options, _ := io.ReadAll(io.LimitReader(file, optionsBytesMax)) // pebble reports a damaged file
	return bytes.Contains(options, []byte("disable_wal=false"))
}
