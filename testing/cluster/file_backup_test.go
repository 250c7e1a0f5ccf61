package cluster_test

import (
	"crypto/sha3"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const noiseFileCode = `import hashlib, valstorm

def execute(current_user, **kwargs):
    valstorm.attach("empty", b"")
    return valstorm.attach("noise.bin", hashlib.shake_128().digest(1_300_000))
`

// attachNoise returns a run with two files.
func attachNoise(t *testing.T, p *cluster.Process) string {
	t.Helper()
	c := p.Client(api.Admin)
	create(t, c, "noise", noiseFileCode)

	run, err := c.RunFunction(wait.Context(t), api.Call{ID: "noise", Wait: "1m"})
	if err != nil || run.Status != api.Completed {
		t.Fatalf("the run is %s with %+v, want Completed: %v", run.Status, run.Error, err)
	}
	return run.ID
}

// wantNoise downloads the files of attachNoise, and returns their directory.
func wantNoise(t *testing.T, p *cluster.Process, run string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "new")
	mustRun(t, p, "run", "download", run, "--dir", dir)

	for name, size := range map[string]int{"empty": 0, "noise.bin": 1_300_000} {
		if got := readFile(t, filepath.Join(dir, name)); string(got) != string(sha3.SumSHAKE128(nil, size)) {
			t.Errorf("%s has %d bytes, which differ from the %d that were attached", name, len(got), size)
		}
	}
	return dir
}

func restoreAlone(t *testing.T, caller *cluster.Process, file string) *cluster.Process {
	t.Helper()
	restored := cluster.New(t, "--no-exec")
	mustRun(t, caller, "backup", "--check", file)
	mustRun(t, caller, "restore", file, "--data", restored.Dir)
	return start(restored)
}

func fileStreamDir(p *cluster.Process) string {
	return broker.StreamDir(filepath.Join(p.Dir, "nats"), "BELFRY_FILES")
}

func TestFilesAndLargeMessagesSurviveARestore(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	live := start(cluster.New(t))
	run := attachNoise(t, live)
	large := sendLarge(t, live, "")

	file := filepath.Join(t.TempDir(), "belfry.tar")
	mustRun(t, live, "backup", file)
	restored := restoreAlone(t, live, file)
	dir := wantNoise(t, restored, run)

	if _, message, status := restored.Belfry("run", "download", run, "--dir", dir); status == 0 || !strings.Contains(message, "add --overwrite") {
		t.Errorf("a second download ends with %d: %s", status, message)
	}
	mustRun(t, restored, "run", "download", run, "--dir", dir, "--overwrite")
	wait.Until(t, "the status has the size of files", func() bool { return wholeStatus(t, restored.Client(api.Admin)).History.FileBytes > 1_300_000 })

	mustRun(t, restored, "cluster", "resume", "--overdue", "run")
	restored.Executor("e1").Start()
	large.wantRun(t, restored.Client(api.Admin))

	// A node starts without a damaged stream of files, and says that they are gone.
	live.Kill()
	if err := os.WriteFile(filepath.Join(fileStreamDir(live), "meta.inf"), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	live.Start()

	if !strings.Contains(live.Stderr(), "files of runs cannot be read") {
		t.Errorf("the log does not name the damage:\n%s", live.Stderr())
	}
	if _, message, status := live.Belfry("run", "download", run, "--dir", t.TempDir()); status == 0 || !strings.Contains(message, "has expired or was deleted") {
		t.Errorf("the download of lost files ends with %d: %s", status, message)
	}
}

func TestAFileSurvivesGrowthToAClusterAndTheLossOfAMember(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	single := start(cluster.New(t))
	run := attachNoise(t, single)
	single.Kill()

	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Nodes[0].InitFrom(single)
	m.Start()
	survivor := m.Nodes[2]
	wantNoise(t, survivor, run)

	// After a power cut, a member may have the newest chunks only in its Raft log.
	survivor.Kill()
	if err := os.RemoveAll(filepath.Join(fileStreamDir(survivor), "msgs")); err != nil {
		t.Fatal(err)
	}

	file := filepath.Join(t.TempDir(), "survivor.tar")
	mustRun(t, survivor, "backup", file, "--data", survivor.Dir)
	wantNoise(t, restoreAlone(t, survivor, file), run)

	replaced := survivor
	loseDirectory(t, replaced)
	replaced.Args = []string{"--no-exec", "--replace-lost"}
	replaced.Start()
	wait.Until(t, "the replacement has a copy of the files", func() bool { return disk.Usage(fileStreamDir(replaced)) > 1_300_000 })
}
