package store_test

import (
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/belfryhq/belfry/node/storage/store"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func namesIn(t *testing.T, dir string) []string {
	t.Helper()
	names, err := vfs.Default.List(dir)
	noError(t, err)
	slices.Sort(names)
	return names
}

func TestAStoreDeletesOnlyItsOwnFiles(t *testing.T) {
	disk, link := t.TempDir(), filepath.Join(t.TempDir(), "state")
	noError(t, os.Symlink(disk, link))
	noError(t, os.Mkdir(filepath.Join(disk, "lost+found"), 0o700))
	for _, name := range []string{"notes.txt", "1.log", "202601.log", "20260131.log", "7.sst", "MANIFEST-old", "marker.txt"} {
		noError(t, os.WriteFile(filepath.Join(disk, name), []byte("a file of the operator"), 0o600))
	}
	theirs := namesIn(t, disk)

	for range 2 {
		s := open(t, store.OnDisk(link))
		s.create(10)
		s.save(true)
		noError(t, s.Rewrite(t.Context()))
		s.Close()
	}
	noError(t, store.OnDisk(link).Remove())

	if left := namesIn(t, link); !slices.Equal(left, theirs) {
		t.Errorf("the disk has %q, want %q", left, theirs)
	}
}

func TestRemoveKeepsALinkToAMissingDisk(t *testing.T) {
	link := filepath.Join(t.TempDir(), "state")
	noError(t, os.Symlink("unmounted", link))

	noError(t, store.OnDisk(link).Remove())

	_, err := os.Readlink(link)
	noError(t, err)
}

func TestTheDatabaseOfAnotherProgramStays(t *testing.T) {
	dir := store.OnDisk(t.TempDir())
	other, err := pebble.Open(dir.Path, &pebble.Options{})
	noError(t, err)
	noError(t, errors.Join(other.Set([]byte("key"), nil, nil), other.Flush(), other.Close()))
	theirs := namesIn(t, dir.Path)

	_, refused := dir.Open(slog.New(slog.DiscardHandler), func() {})

	for _, err := range []error{refused, dir.Remove()} {
		if err == nil || !strings.Contains(err.Error(), "another program") {
			t.Errorf("got %v, want an error that names another program", err)
		}
	}
	if left := namesIn(t, dir.Path); !slices.Equal(left, theirs) {
		t.Errorf("the directory has %q, want %q", left, theirs)
	}
}

// lockedDisk answers as the system does while another process has the store open.
type lockedDisk struct{ vfs.FS }

func (lockedDisk) Lock(string) (io.Closer, error) { return nil, syscall.EAGAIN }

func TestTheOpenStoreOfAnotherNodeStays(t *testing.T) {
	path := t.TempDir()
	open(t, store.OnDisk(path)).Close()
	theirs := namesIn(t, path)

	err := store.Dir{FS: lockedDisk{vfs.Default}, Path: path}.Remove()

	if left := namesIn(t, path); err == nil || !slices.Equal(left, theirs) {
		t.Errorf("got %v and the files %q, want an error and %q", err, left, theirs)
	}
}
