package cluster_test

import (
	"os/exec"
	"path/filepath"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/cluster"
)

// releaseBackup is a backup that a former release made after beginWaits.
type releaseBackup struct {
	file    string
	commits []check.Commit // the log just before the backup
}

// backUp makes a backup with the program of the former release.
func (u *upgrade) backUp(p *cluster.Process) releaseBackup {
	u.t.Helper()
	saved := releaseBackup{file: filepath.Join(u.t.TempDir(), "belfry.tar"), commits: cluster.Commits(u.t, p.Conn())}

	out, err := exec.CommandContext(u.t.Context(), p.Program, "--nats", p.URL, "backup", saved.file).CombinedOutput()
	if err != nil {
		u.t.Fatalf("the backup of the former release fails: %v: %s", err, out)
	}

	mustRun(u.t, p, "backup", "--check", saved.file)
	mustRun(u.t, p, "backup", filepath.Join(u.t.TempDir(), "newer.tar")) // the present program asks a former node
	return saved
}

// restoreSingle restores a backup as a single node of the present program.
func (u *upgrade) restoreSingle(saved releaseBackup) {
	u.t.Helper()
	p := cluster.New(u.t)
	mustRun(u.t, p, "restore", saved.file, "--data", p.Dir)
	p.Start()

	u.checkRestored(p, saved)
	p.Kill()
}

// restoreCluster restores a backup as three nodes of the present program.
func (u *upgrade) restoreCluster(saved releaseBackup) {
	u.t.Helper()
	m := cluster.NewMembers(u.t, 3)
	m.Nodes[0].Args = []string{"--restore", saved.file}
	m.Start()

	u.checkRestored(m.Nodes[0], saved)
	for _, p := range m.Nodes {
		p.Kill()
	}
}

// checkRestored wants that a restored node has the whole log, and that the waiting runs continue.
func (u *upgrade) checkRestored(p *cluster.Process, saved releaseBackup) {
	u.t.Helper()
	checkHeld(u.t, p, "backup")
	checkBegins(u.t, cluster.Commits(u.t, p.Conn()), saved.commits)

	mustRun(u.t, p, "cluster", "resume", "--overdue", "run")
	u.endWaits(p)
	mustRun(u.t, p, "audit", "verify")
}
