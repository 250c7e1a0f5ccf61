package server

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/wait"
)

func startWith(t *testing.T, cfg Config) *Node {
	t.Helper()
	n := must(t, func() (*Node, error) { return New(cfg) })
	t.Cleanup(func() { n.Stop(context.Background()) })
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return n
}

func glob(pattern string) []string {
	paths, _ := filepath.Glob(pattern)
	return paths
}

func TestTheSettingsOfScheduledBackups(t *testing.T) {
	root := t.TempDir()
	if err := os.Symlink(root, root+"/link"); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		cfg  Config
		want string
	}{
		{Config{BackupDir: root + "/data-backups"}, "<nil>"},
		{Config{BackupDir: root + "/data"}, "is in the data directory"},
		{Config{BackupDir: root + "/link/data/a/b"}, "is in the data directory"},
		{Config{BackupDir: root + "/link"}, "contains the data directory"},
		{Config{BackupDir: "/"}, "contains the data directory"},
		{Config{BackupDir: "s3://bucket"}, "is a URL"},
		{Config{BackupDir: root + "/b", BackupEvery: time.Millisecond}, "too short"},
		{Config{BackupDir: root + "/b", BackupKeep: -1}, "use 1 to"},
	} {
		c.cfg.DataDir = root + "/data"
		if err := c.cfg.WithDefaults().Validate(); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %q", c.cfg.BackupDir, err, c.want)
		}
	}
}

func TestNoBackupIsANoteAndNoProblem(t *testing.T) {
	n := startSingle(t, t.TempDir())

	wait.Until(t, "the status has the note", func() bool { return strings.Contains(fmt.Sprint(n.Status(t.Context()).Notes), "--backup-dir") })
	if problems := n.Status(t.Context()).Problems; strings.Contains(fmt.Sprint(problems), "backup") {
		t.Errorf("the status has the problems %q", problems)
	}
}

func TestAFailedScheduledBackupIsAProblemOfTheStatus(t *testing.T) {
	cfg := quietConfig(t)
	cfg.BackupDir, cfg.BackupEvery = t.TempDir()+"/file", time.Second
	if err := os.WriteFile(cfg.BackupDir, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	n := startWith(t, cfg)
	wait.Until(t, "the status has the problem", func() bool { return slices.Contains(n.Status(t.Context()).ProblemKinds, "backup") })

	os.Remove(cfg.BackupDir)
	wait.Until(t, "the status has the backup instead", func() bool {
		st := n.Status(t.Context())
		return st.LastBackup != 0 && !slices.Contains(st.ProblemKinds, "backup")
	})
}
