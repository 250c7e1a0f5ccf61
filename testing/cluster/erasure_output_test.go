package cluster_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Each run needs an fsync for its output, but shares that of its events. So the output still waits when all runs have ended.
func eraseBesideABacklog(t *testing.T, program string) {
	p := cluster.New(t)
	p.Program = program
	slow := p.SlowDisk()
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "chatty", "def execute(current_user, word, **kwargs):\n    print((word[::-1] + '\\n') * 200)\n")
	markers := map[string]string{"output": rand.Text()}
	word := []byte(markers["output"])
	slices.Reverse(word)

	slow.SetDelay(50 * time.Millisecond)
	var calls errgroup.Group
	calls.SetLimit(100)
	for range 500 {
		calls.Go(func() error {
			_, err := c.RunFunction(t.Context(), api.Call{ID: "chatty", Data: fmt.Appendf(nil, `{"word": %q}`, word), Wait: "1m"})
			return err
		})
	}
	if err := calls.Wait(); err != nil {
		t.Fatal(err)
	}
	markedRun{markers: markers}.wantFound(t, p, "output in BELFRY_LOGS")

	erase(t, c)
	waitErased(t, p, datadir.StandaloneName)
	slow.SetDelay(0)
	if err := p.Stop(); err != nil { // its executor sends what it still holds
		t.Fatal(err)
	}

	if found := search(t, p.Dir, markers); found != "" {
		t.Errorf("after the erasure, the node has:\n%s", found)
	}
}

const slowCleanupCode = `import os, time

def execute(current_user, word, folder, **kwargs):
    try:
        open(folder + "/begun", "w").close()
        time.sleep(3600)
    finally:
        print((word[::-1] + "\\n") * 2000, flush=True)
        while not os.path.exists(folder + "/end"):
            time.sleep(0.05)
`

// The log ends a canceled run without its silent executor, which runs the cleanup after the erasure's purge.
func TestAnErasurePurgesAgainAfterAnExecutorReturns(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec", "--executor-timeout", "1h")
	p.Start()
	away := start(p.Executor("away", "--sandbox", "none"))
	c := p.Client(api.Admin)
	outputIsGone := func(of markedRun) func() bool {
		return func() bool { return !strings.Contains(search(t, p.Dir, of.markers), "output in BELFRY_LOGS") }
	}

	create(t, c, "personal", personalCode)
	earlier := newMarkedRun(t, c)
	waitForOutput(t, p, earlier)

	input := api.FunctionInput{Name: new("cleanup"), Code: new(slowCleanupCode), KillAfter: new("1h")}
	if _, err := c.Functions().Create(wait.Context(t), input); err != nil {
		t.Fatal(err)
	}

	folder := t.TempDir()
	canceled := markedRun{markers: map[string]string{"output": rand.Text()}}
	word := []byte(canceled.markers["output"])
	slices.Reverse(word)
	run, err := c.RunFunction(wait.Context(t), api.Call{ID: "cleanup", Data: fmt.Appendf(nil, `{"word": %q, "folder": %q}`, word, folder)})
	if err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the run has begun", func() bool {
		_, err := os.Stat(filepath.Join(folder, "begun"))
		return err == nil
	})

	away.Freeze()
	defer away.Thaw()
	if _, stderr, status := p.Belfry("run", "cancel", run.ID); status != 0 {
		t.Fatal(stderr)
	}
	wait.Until(t, "the run is canceled", func() bool {
		now, err := c.GetRun(t.Context(), run.ID)
		return err == nil && now.Status == api.Canceled
	})

	erase(t, c)
	wait.Until(t, "the purge does not wait for the executor", outputIsGone(earlier))

	away.Thaw()
	canceled.wantFound(t, p, "output in BELFRY_LOGS")
	if err := os.WriteFile(filepath.Join(folder, "end"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the late output is purged", outputIsGone(canceled))
}
