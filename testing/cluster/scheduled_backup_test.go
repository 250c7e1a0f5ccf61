package cluster_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func awaitScheduledBackup(t *testing.T, p *cluster.Process) {
	t.Helper()
	wait.Until(t, "the node has made a backup", func() bool { return strings.Contains(p.Stderr(), "a scheduled backup is complete") })
	if strings.Contains(p.Stderr(), "may not show the last scheduled backup") {
		t.Errorf("the backup was not recorded:\n%s", p.Stderr())
	}
}

// Two members share a directory. The third cannot create its own, and all members report that until it can.
func TestScheduledBackupsOfACluster(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	shared, obstacle := t.TempDir(), tempFile(t, "obstacle", "")
	m := cluster.NewMembers(t, 3)
	for n, dir := range []string{shared, shared, obstacle} {
		m.Nodes[n].Args = slices.Concat(m.Nodes[n].Args, []string{"--no-exec", "--backup-keep", "1", "--backup-dir", dir})
	}
	m.Start()

	for _, p := range m.Nodes {
		wait.Until(t, "the check fails", func() bool {
			out, _, status := p.Belfry("cluster", "status", "--check")
			return status == 1 && strings.Contains(out, "the scheduled backup to "+obstacle+" has failed")
		})
		wait.Until(t, "the backup needs attention", func() bool {
			out, _, _ := p.Belfry("run", "failures")
			return strings.Count(out, "the scheduled backup of node") == 1
		})
	}

	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	for _, p := range m.Nodes {
		awaitScheduledBackup(t, p)
	}
	wait.Until(t, "the check passes", func() bool {
		out, _, status := m.Nodes[0].Belfry("cluster", "status", "--check", "-o", "json")
		return status == 0 && strings.Contains(out, "last_backup")
	})
	wait.Until(t, "no backup needs attention", func() bool {
		out, _, status := m.Nodes[0].Belfry("run", "failures")
		return status == 0 && !strings.Contains(out, "backup")
	})

	if files := must[[]string](t)(filepath.Glob(shared + "/*")); len(files) != 2 {
		t.Errorf("the shared directory has %v, want a backup of each member", files)
	}
	mustRun(t, m.Nodes[0], "audit", "verify")
}

func TestAScheduledBackupOfAnExternalNATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	dir := t.TempDir()
	url := strings.Replace(cluster.NewNATSOf(t, "", 1, guideConfig(t)).URL(), "nats://", "nats://node:night@", 1)
	p := start(cluster.NewMembersOn(t, url, 1, "--no-exec", "--backup-dir", dir).Nodes[0])

	awaitScheduledBackup(t, p)

	mustRun(t, p, "restore", must[[]string](t)(filepath.Glob(dir + "/*.tar"))[0], "--data", t.TempDir())
}
