package cluster_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// prepareUpgrade returns the sequence up to which the store is prepared, or 0 if the node needs none.
func prepareUpgrade(t *testing.T, p *cluster.Process) uint64 {
	t.Helper()
	var result struct{ Seq uint64 }
	if err := json.Unmarshal([]byte(mustRun(t, p, "upgrade", "prepare", "--data", p.Dir, "-o", "json")), &result); err != nil {
		t.Fatal(err)
	}
	return result.Seq
}

func preparedStores(p *cluster.Process) []string {
	found, _ := filepath.Glob(filepath.Join(p.Dir, datadir.StoreDir, "prepared-*"))
	return found
}

// restartAs stops a node, and starts a program on its directory.
func restartAs(t *testing.T, p *cluster.Process, program string) {
	t.Helper()
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	p.Program = program
	p.Start()
}

// wantFoldFrom checks that the last start has folded only the messages after a sequence.
func wantFoldFrom(t *testing.T, p *cluster.Process, seq uint64) {
	t.Helper()
	const line = `msg="this node has read the event log" from=`
	wait.Until(t, "the start has logged its fold", func() bool { return strings.Contains(p.Stderr(), line) })

	log := p.Stderr()
	if last := log[strings.LastIndex(log, line):]; !strings.HasPrefix(last, fmt.Sprintf("%s%d ", line, seq)) {
		t.Errorf("want a start from sequence %d; got:\n%s", seq, log)
	}
	if left := preparedStores(p); len(left) > 0 {
		t.Errorf("the start has left %v", left)
	}
}

func startLastRelease(t *testing.T) *cluster.Process {
	t.Helper()
	p := cluster.New(t)
	p.Program = cluster.LastRelease(t)
	p.Start()
	create(t, p.Client(api.Admin), "f", "def execute(current_user, **data):\n    pass\n")
	return p
}

func queueItem(t *testing.T, p *cluster.Process, name string) {
	t.Helper()
	mustRun(t, p, "item", "create", "--name", name, "--function", "f", "--at", "2100-01-01T00:00:00Z")
}

func TestAnUpgradeIsPreparedBesideTheLastRelease(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := startLastRelease(t)

	first := prepareUpgrade(t, p)
	queueItem(t, p, "between")
	second := prepareUpgrade(t, p)
	queueItem(t, p, "after")
	if first == 0 || second <= first {
		t.Fatalf("the preparations end at %d and %d, want the second to go further", first, second)
	}

	restartAs(t, p, p.Program) // the old program still starts, and leaves the prepared store
	restartAs(t, p, "")

	wantFoldFrom(t, p, second)
	mustRun(t, p, "item", "get", "between")
	mustRun(t, p, "item", "get", "after")
	mustRun(t, p, "audit", "verify") // it compares the state with a fold of the whole log
	if seq := prepareUpgrade(t, p); seq != 0 {
		t.Errorf("after the upgrade a store is prepared up to %d, want none", seq)
	}
}

func TestAStoreThatIsPreparedForAnotherCopyIsRebuilt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := startLastRelease(t)
	earlier := t.TempDir()
	p.Kill()
	cluster.Copy(t, earlier, p.Dir)

	p.Start()
	queueItem(t, p, "lost")
	prepareUpgrade(t, p)
	p.Kill()

	// The operator puts the earlier copy back, but leaves the folder of the store.
	state := filepath.Join(earlier, datadir.StoreDir)
	if err := os.RemoveAll(state); err != nil {
		t.Fatal(err)
	}
	cluster.Copy(t, state, filepath.Join(p.Dir, datadir.StoreDir))
	if err := os.RemoveAll(p.Dir); err != nil {
		t.Fatal(err)
	}
	cluster.Copy(t, p.Dir, earlier)
	p.Start()
	for n := range 5 {
		queueItem(t, p, fmt.Sprint("kept", n))
	}

	restartAs(t, p, "")

	wantFoldFrom(t, p, 0)
	if _, _, status := p.Belfry("item", "get", "lost"); status == 0 {
		t.Error("the node has an item of the other copy")
	}
}

func TestRootPreparesAnUpgradeAsTheNodesUser(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can become another user")
	}
	const user = 54321

	p := startLastRelease(t)
	p.Kill()
	program := filepath.Join(filepath.Dir(p.Dir), "belfry") // where any user can run it
	cluster.WriteProgram(t, program, string(must[[]byte](t)(os.ReadFile(cluster.Binary(t)))))
	for dir := filepath.Dir(p.Dir); dir != filepath.Clean(os.TempDir()); dir = filepath.Dir(dir) {
		if err := os.Chmod(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	err := filepath.WalkDir(p.Dir, func(path string, _ fs.DirEntry, _ error) error { return os.Chown(path, user, user) })
	if err != nil {
		t.Fatal(err)
	}

	prepareUpgrade(t, p)

	if others := must[[]byte](t)(exec.Command("find", p.Dir, "!", "-user", fmt.Sprint(user)).Output()); len(others) > 0 {
		t.Errorf("the node's user does not own:\n%s", others)
	}

	// Another user must not be told to take the directory from the node.
	another := exec.Command(program, "upgrade", "prepare", "--data", p.Dir)
	another.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: user + 1, Gid: user + 1}}
	if out, err := another.CombinedOutput(); err == nil || !strings.Contains(string(out), "as the node's user, or as root") {
		t.Errorf("another user gets %v: %s", err, out)
	}
}

// eraseAroundAPreparation is a case of TestHistoryLeavesTheFiles.
func eraseAroundAPreparation(t *testing.T, program string) {
	p := cluster.New(t)
	p.Program = program
	p.Start()
	create(t, p.Client(api.Admin), "personal", personalCode)
	erased := newMarkedRun(t, p.Client(api.Admin))

	// prepareStopped stops the node, and prepares as if its store were of another release.
	prepareStopped := func() uint64 {
		if err := errors.Join(p.Stop(), os.RemoveAll(filepath.Join(p.Dir, datadir.StoreDir))); err != nil {
			t.Fatal(err)
		}
		return prepareUpgrade(t, p)
	}

	prepareStopped()
	aside := filepath.Join(p.Dir, "aside")
	if err := os.Rename(preparedStores(p)[0], aside); err != nil {
		t.Fatal(err)
	}
	p.Start()
	if err := os.Rename(aside, filepath.Join(p.Dir, datadir.StoreDir, "prepared-0123456789abcdef")); err != nil {
		t.Fatal(err)
	}

	erase(t, p.Client(api.Admin))
	waitErased(t, p, datadir.StandaloneName)
	erased.wantErased(t, p)

	// The log is pruned now. The node cannot know what an adopted store has seen, so it erases again.
	const complete = "the erasure is complete on this node"
	seq := prepareStopped()
	p.Start()
	wantFoldFrom(t, p, seq)
	wait.Until(t, "the node has erased again", func() bool {
		log := p.Stderr()
		return strings.LastIndex(log, complete) > strings.LastIndex(log, "continues with the prepared store")
	})
	erased.wantErased(t, p)
	mustRun(t, p, "audit", "verify")
}
