package cluster

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/testing/wait"
)

// Copy copies the data directory of a stopped node into an empty directory. It keeps the
// modes of the files, since a node refuses a secret that others can read.
func Copy(t testing.TB, to, from string) {
	t.Helper()
	if err := copyDir(to, from); err != nil {
		t.Fatalf("copy a node's directory: %v", err)
	}
}

// CopyRunning is Copy for an idle node that runs. It tries until no file has changed or vanished meanwhile.
func CopyRunning(t testing.TB, to, from string) {
	t.Helper()
	wait.Until(t, "the node changes nothing while its directory is copied", func() bool {
		before, err := fingerprint(from)
		err = errors.Join(err, os.RemoveAll(to), os.Mkdir(to, 0o700), copyDir(to, from))
		after, afterErr := fingerprint(from)
		return err == nil && afterErr == nil && maps.Equal(before, after)
	})
}

func copyDir(to, from string) error {
	err := os.CopyFS(to, os.DirFS(from))
	if err == nil {
		err = filepath.WalkDir(from, func(path string, e fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			info, err := e.Info()
			if err != nil {
				return err
			}
			name, err := filepath.Rel(from, path)
			if err != nil {
				return err
			}
			return os.Chmod(filepath.Join(to, name), info.Mode().Perm())
		})
	}
	return err
}
