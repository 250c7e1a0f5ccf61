package server

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// A node ends when its data directory disappears. Else it would write to files that no longer exist.
func TestANodeWithoutItsDirectoryEnds(t *testing.T) {
	setting.Long(t)
	dir := filepath.Join(t.TempDir(), "data")
	n, err := New(Config{DataDir: dir, DontListen: true, NoExec: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Stop(context.Background()) }()
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(dir, dir+".moved"); err != nil {
		t.Fatal(err)
	}
	select {
	case <-n.Done():
	case <-time.After(wait.Timeout):
		t.Fatal("the node still runs without its data directory")
	}
	if err := n.Err(); !strings.Contains(err.Error(), "is gone") {
		t.Errorf("got error %v, want one that says that the directory is gone", err)
	}
}
