//go:build !windows

package backup

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyCompleteBackupsOnTheSameDiskCountAsItsUsage(t *testing.T) {
	c := catalog{Dir: t.TempDir(), Complete: []catalogEntry{{Name: "a"}, {Name: "b"}, {Name: "moved"}}, Pending: catalogEntry{Name: "pending"}}
	for _, name := range []string{"a", "b", "pending", "foreign"} {
		if err := os.WriteFile(filepath.Join(c.Dir, name), make([]byte, 10), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for dir, want := range map[string]usage{t.TempDir(): {bytes: 20, count: 2}, "/proc": {}} {
		if got := c.usageOnDiskOf(dir); got != want {
			t.Errorf("on the disk of %s: got %+v, want %+v", dir, got, want)
		}
	}
}
