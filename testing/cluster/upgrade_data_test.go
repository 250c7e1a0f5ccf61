package cluster_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/releases"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The files that leaveWork writes.
const (
	releaseLogFile    = "log.json"
	releaseBackupFile = "backup.tar"
)

// The data directory and the backup of each release open whole, and their work continues.
func TestUpgradesOpenTheDataOfASingleNode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	forEachRelease(t, func(t *testing.T, from string, u *upgrade) {
		p := cluster.New(t)
		saved := readReleaseBackup(t, loadRelease(t, from, "single", p))

		p.Start()
		u.continueWork([]*cluster.Process{p}, saved)

		if hasBackups(from) {
			u.restoreSingle(saved)
		}
	})
}

func TestUpgradesOpenTheDataOfACluster(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	forEachRelease(t, func(t *testing.T, from string, u *upgrade) {
		m := cluster.NewMembers(t, 3)
		saved := readReleaseBackup(t, loadRelease(t, from, "cluster", m.Nodes...))

		m.Start()
		u.continueWork(m.Nodes, saved)

		if hasBackups(from) {
			u.restoreCluster(saved)
		}
	})
}

func forEachRelease(t *testing.T, test func(t *testing.T, from string, u *upgrade)) {
	for _, from := range releases.All() {
		t.Run("from "+from, func(t *testing.T) {
			t.Parallel()
			test(t, from, &upgrade{t: t, steps: hasSteps(from)})
		})
	}
}

// leaveWork leaves ended and waiting work on a node of a release. It writes the log and a backup into dir.
// The work must still wait in decades.
func (u *upgrade) leaveWork(p *cluster.Process, dir string) {
	u.t.Helper()
	code := tempFile(u.t, "double.py", "def execute(current_user, n=0, **data):\n    return {'doubled': 2 * n}\n")
	mustRun(u.t, p, "function", "create", "--name", "double", "--file", code)
	mustRun(u.t, p, "trigger", "create", "--name", "yearly", "--cron", "0 0 1 7 *", "--function", "double")
	mustRun(u.t, p, "item", "create", "--name", "ended", "--at", "2020-01-01T00:00:00Z", "--overdue", "--function", "double", "--data", `{"n":1}`)
	mustRun(u.t, p, "item", "create", "--name", "later", "--at", "2100-01-01T00:00:00Z", "--function", "double", "--data", `{"n":2}`)

	client := p.Client(api.Admin)
	wait.Until(u.t, "the due item has run", func() bool {
		status, err := client.ClusterStatus(u.t.Context())
		return err == nil && status.Items[api.Completed] == 1
	})
	u.beginWaits(p)

	log := must[[]byte](u.t)(json.Marshal(cluster.Commits(u.t, p.Conn())))
	writeDataFile(u.t, filepath.Join(dir, releaseLogFile), log)

	backup := must[[]byte](u.t)(os.ReadFile(u.backUp(p).file))
	writeDataFile(u.t, filepath.Join(dir, releaseBackupFile), backup)
}

func readReleaseBackup(t *testing.T, dir string) releaseBackup {
	t.Helper()
	saved := releaseBackup{file: filepath.Join(dir, releaseBackupFile)}

	log := must[[]byte](t)(os.ReadFile(filepath.Join(dir, releaseLogFile)))
	if err := json.Unmarshal(log, &saved.commits); err != nil {
		t.Fatal(err)
	}
	return saved
}

// continueWork checks that upgraded nodes have all that leaveWork has left, and finishes it. It then kills them.
func (u *upgrade) continueWork(nodes []*cluster.Process, saved releaseBackup) {
	u.t.Helper()
	first := nodes[0]
	checkBegins(u.t, cluster.Commits(u.t, first.Conn()), saved.commits)

	mustRun(u.t, first, "item", "update", "later", "--in", "0s")
	mustRun(u.t, first, "trigger", "update", "yearly", "--cron", "* * * * * *")
	u.endWaits(first)

	for _, p := range nodes {
		u.awaitResult(p, api.RunList{Item: "ended"}, `{"doubled":2}`)
		u.awaitResult(p, api.RunList{Item: "later"}, `{"doubled":4}`)
		u.awaitResult(p, api.RunList{Trigger: "yearly"}, `{"doubled":0}`)
	}
	mustRun(u.t, first, "audit", "verify")

	for _, p := range nodes {
		p.Kill()
		u.checkLog(p)

		if moved := movedAside(u.t, p); len(moved) > 0 {
			u.t.Errorf("%s has moved %v aside, want it to keep its copy: %s", p.Name, moved, p.Stderr())
		}
		if identity := must[datadir.Identity](u.t)(datadir.ReadIdentity(p.Dir)); identity.Format != datadir.Format {
			u.t.Errorf("%s has the format %d, want %d, which earlier programs refuse", p.Dir, identity.Format, datadir.Format)
		}
	}
}

// awaitResult waits for a completed run that matches a filter, and checks its result.
func (u *upgrade) awaitResult(p *cluster.Process, filter api.RunList, want string) {
	u.t.Helper()
	client := p.Client(api.Admin)
	filter.Status = api.Completed

	var runs []api.Run
	wait.Until(u.t, "a run of "+filter.Item+filter.Trigger+" has completed", func() bool {
		page, err := client.ListRuns(u.t.Context(), filter)
		runs = page.Records
		return err == nil && len(runs) > 0
	})

	run := must[api.Run](u.t)(client.GetRun(wait.Context(u.t), runs[0].ID))
	if string(run.Result) != want {
		u.t.Errorf("%s has the result %s, want %s", run.ID, run.Result, want)
	}
}
