package store

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/belfryhq/belfry/projection"
)

// IsCurrent reports whether the directory has a readable store of this release's projection.Form. It takes no lock and
// changes no file, so another process may use the store. That process may replace files meanwhile: the result is then false.
func (d Dir) IsCurrent() (is bool) {
	defer func() { is = recover() == nil && is }() // of Fatalf, or on a damaged manifest

	unopened := new(pebbleStore) // its Fatalf removes nothing
	db, err := pebble.Open(d.Path, &pebble.Options{
		FS: unlocked{ownFiles{d.FS}}, Logger: pebbleLog{unopened}, ReadOnly: true, DisableWAL: true,
		EventListener: &pebble.EventListener{DataCorruption: func(pebble.DataCorruptionInfo) {}}, // the read fails, too
	})
	if err != nil {
		return false
	}
	defer db.Close() //nolint:errcheck // it was only read

	rows := reader{unopened, db, new(finder)}
	defer rows.finder.reset()

	form, err := projection.StoredForm(rows)
	return err == nil && form == projection.Form()
}

// unlocked is a file system whose locks do nothing.
type unlocked struct{ vfs.FS }

// Lock implements vfs.FS.
func (unlocked) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

// ReplaceWith gives the directory the store of another one on the same disk. Both stores must be closed. The other one
// stays whole, so the call may be repeated after a crash. Remove it before you open this one, since they share their files.
func (d Dir) ReplaceWith(other Dir) error {
	names, err := ownFiles{other.FS}.List(other.Path)
	if err != nil {
		return err
	}
	if err := d.Remove(); err != nil {
		return err
	}

	// Pebble finds no store without its markers, so they come last.
	isMarker := func(name string) bool { return strings.HasPrefix(name, "marker.") }
	content := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return isMarker(name) || name == lockName })
	markers := slices.DeleteFunc(names, func(name string) bool { return !isMarker(name) })

	if err := d.link(other, content); err != nil {
		return err
	}
	return d.link(other, markers)
}

// link gives the directory some files of another one, and waits for the disk.
func (d Dir) link(other Dir, names []string) error {
	for _, name := range names {
		if err := vfs.LinkOrCopy(d.FS, d.FS.PathJoin(other.Path, name), d.FS.PathJoin(d.Path, name)); err != nil {
			return fmt.Errorf("link %s: %w", name, err)
		}
	}

	folder, err := d.FS.OpenDir(d.Path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
