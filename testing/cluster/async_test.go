package cluster_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// asyncJournalCode is cluster.JournalCode for runs that wait at a gate. A guilty run then kills its worker.
const asyncJournalCode = cluster.JournalCode + `
import asyncio

async def execute(current_user, journal, gate, guilty=False, **kwargs):
    note(journal, "begin")
    while not os.path.exists(gate + ("crash" if guilty else "end")):
        await asyncio.sleep(0.2)
    if guilty:
        os._exit(3)
    note(journal, "end")
`

// createAsyncItems makes the first one guilty.
func (g gate) createAsyncItems(c *client.Client, count int) {
	var in api.ItemsInput
	for n := range count {
		in.Items = append(in.Items, api.JSON(api.ItemInput{
			ID: itemID(n), Name: new(itemID(n)), RunDateTime: new("2020-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "fetch"},
			Data: api.JSON(map[string]any{"journal": g.journal, "gate": g.file, "guilty": n == 0}),
		}))
	}

	if _, err := c.CreateItems(wait.Context(g.t), in); err != nil {
		g.t.Fatal(err)
	}
}

func TestOnlyTheRunThatCrashesASharedWorkerFails(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const count = 1000

	// These slots guarantee workers for all separated runs, however little memory is free.
	r := newRepo(t, start(cluster.New(t, "--slots", "32")), map[string]string{"fetch.py": asyncJournalCode})
	r.run(0, "function create --name fetch --runs-per-worker 100 --file "+filepath.Join(r.dir, "fetch.py"))
	c := r.p.Client(api.Admin)

	g := newGate(t)
	g.createAsyncItems(c, count)
	wait.Until(t, "all runs have begun", func() bool {
		journal, _ := os.ReadFile(g.journal)
		return strings.Count(string(journal), "\n") == count
	})

	g.open("crash")
	wait.Until(t, "the guilty run has failed", func() bool {
		item, err := c.Items().Get(wait.Context(t), itemID(0))
		return err == nil && item.Status == api.Failed
	})
	r.run(0, "run get "+itemID(0), "WorkerCrashed")

	g.open("end")
	waitEnded(t, c)

	lines := cluster.JournalLines(t, g.journal)
	ended := 0
	for _, line := range lines {
		if line.Ended {
			ended++
		}
	}
	if ended != count-1 || len(lines) > count+100+10 {
		t.Errorf("%d of %d attempts have ended, want %d, and retries only for the lost workers", ended, len(lines), count-1)
	}

	v := cluster.Judge(t, r.p.Conn())
	v.Lines(lines)
	v.AllEnded()
	cluster.Report(t, v)
}

func TestRunsPerWorkerNeedsAsyncCodeWithoutSteps(t *testing.T) {
	t.Parallel()
	r := newRepo(t, start(cluster.New(t)), map[string]string{"belfry.toml": `project = "shop"`, "fetch.py": inBlock("runs_per_worker = 0")})
	r.run(0, "apply .", "1 created")
	draft := "function run-draft fetch --file " + filepath.Join(r.dir, "fetch.py")

	r.run(1, "function update fetch --runs-per-worker 5", "write async def execute")
	r.edit("fetch.py", "runs_per_worker = 0", "runs_per_worker = 5")
	r.refuses("apply .", "write async def execute")
	r.run(1, draft, "write async def execute")

	r.edit("fetch.py", "def execute", "async def execute")
	r.run(0, draft)
	r.run(0, "apply .", "1 updated")
	r.has("function", "fetch", "runs_per_worker", "5")

	r.write("fetch.py", r.read("fetch.py")+"\nfrom valstorm import aio\nasync def later():\n    await aio.sleep('1h')\n")
	r.refuses("apply .", "valstorm.aio.sleep() is a durable step")
}
