package datadir

import (
	"errors"
	"os"
	"strings"
	"testing"
)

func TestLockTakesADirectoryThatOpenRefuses(t *testing.T) {
	unfinished := Dir{Path: t.TempDir()}
	os.Mkdir(unfinished.Join(GrowDir), 0o700)
	os.WriteFile(unfinished.Join(GrowDir, GrowProgress), []byte("{}"), 0o600)
	if _, err := Open(unfinished.Path, Identity{}); err == nil || !strings.Contains(err.Error(), "cluster init") {
		t.Fatalf("Open: got %v, want an error about cluster init", err)
	}

	dir, err := Lock(unfinished.Path, "--from")
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()

	if _, err := Lock(dir.Path, "--from"); !errors.Is(err, ErrInUse) {
		t.Errorf("the second Lock: got %v, want ErrInUse", err)
	}
}
