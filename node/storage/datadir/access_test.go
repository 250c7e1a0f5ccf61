package datadir

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// If a directory is not accessible, the error suggests to change its owner if it holds data of Belfry, and else to
// choose another one.
func TestRemedyForAnInaccessibleDirectory(t *testing.T) {
	dir, denied := t.TempDir(), &fs.PathError{Err: syscall.EACCES}
	if advice := remedy(denied, dir, "--data"); advice != "choose another with --data" {
		t.Errorf("directory without data of Belfry: got %q, want \"choose another with --data\"", advice)
	}
	if err := os.WriteFile(filepath.Join(dir, IdentityFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if advice := remedy(denied, dir, "--data"); !strings.Contains(advice, "chown -R") || strings.Contains(advice, "--data") {
		t.Errorf("directory with data of Belfry: got %q, want a chown and no other directory", advice)
	}
}
