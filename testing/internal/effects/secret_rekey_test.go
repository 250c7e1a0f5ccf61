package effects_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func (n *node) belfry(args ...string) string {
	n.t.Helper()
	out, notes, status := n.process.Belfry(args...)
	if status != 0 {
		n.t.Fatalf("belfry %q ends with %d: %s%s", args, status, out, notes)
	}
	return out
}

func (n *node) secretsKeyPath() string { return filepath.Join(n.process.Dir, "secrets.key") }

// restoreWithKey replaces the node by a restore of its backup, so its state follows from the log alone.
func (n *node) restoreWithKey(key string) {
	backup := filepath.Join(n.t.TempDir(), "belfry.tar")
	n.belfry("backup", backup)
	n.process.Kill()

	n.must(os.RemoveAll(n.process.Dir))
	n.belfry("restore", backup, "--data", n.process.Dir)
	n.must(os.WriteFile(n.secretsKeyPath(), []byte(key), 0o600))

	n.process.Start()
	n.client = n.process.Client(api.Admin)
	n.do("cluster.resume", fields{"overdue": "run"})
}

func TestNothingNeedsTheOldKeyAfterARekey(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startProgram(t, cluster.QuickCuts(t))
	n.do("secret.set", fields{"name": "SITE", "value": siteFirst})
	n.function("link", `
if n == "waits":
    valstorm.wait_for("go")
assert n != "fails" or flag("up")
return os.environ["SITE"]`, withSite())
	n.function("mail", `
urls = [valstorm.step("own", lambda: os.environ["SITE"])] + valstorm.call_each("link", [{"n": 1}, {"n": n}])
return urls == 3 * [os.environ["SITE"]]`, withSite())

	callOf := func(run, status string) string {
		var calls []api.Run
		wait.Until(t, "a call is "+status, func() bool {
			calls = ask[api.Page[api.Run]](n, "run.list", fields{"called_by": run, "status": status}).Records
			return len(calls) == 1
		})
		return calls[0].ID
	}

	// Given a run that waits, and failed runs. The failed call of one has a rerun.
	waiting := n.item("mail", "waits")
	n.awaitRun(waiting, "has one call left", func(r api.Run) bool { return r.Waiting != nil && r.Waiting.CallsLeft == 1 })
	failed := []string{n.item("mail", "fails"), n.item("mail", "fails")}
	for _, run := range failed {
		n.awaitEnd(run)
	}
	n.setFlag("up")
	n.awaitEnd(n.rerun(callOf(failed[1], "Failed")))

	// When the key is replaced, at first without the old one.
	old, err := os.ReadFile(n.secretsKeyPath())
	n.must(err)
	next := n.belfry("cluster", "key", "--secrets")
	n.must(os.WriteFile(n.secretsKeyPath(), []byte(next), 0o600))
	if out, _, status := n.process.Belfry("secret", "rekey"); status != 1 || !strings.Contains(out, "step 1 of "+waiting) {
		t.Errorf("without the old key, rekey ends with %d: %s", status, out)
	}

	n.must(os.WriteFile(n.secretsKeyPath(), fmt.Append(nil, next, string(old)), 0o600))
	n.belfry("secret", "rekey")
	n.must(os.WriteFile(n.secretsKeyPath(), []byte(next), 0o600))

	// Then all runs get their true results: after a restart, a restore, and pruning.
	n.process.Kill()
	n.process.Start()
	n.client = n.process.Client(api.Admin)
	n.wantResult(n.rerun(failed[0]), "true")

	n.restoreWithKey(next)
	n.wantResult(n.rerun(failed[1]), "true")

	n.do("history.cut", nil)
	wait.Until(t, "the failed runs are erased", func() bool {
		_, err := try[api.Run](n, "run.get", fields{"id": failed[0]})
		return api.Is(err, api.NotFound)
	})

	n.do("run.signal", fields{"id": callOf(waiting, "Queued"), "name": "go"})
	n.wantResult(waiting, "true")
	n.wantNoSite(waiting)
}
