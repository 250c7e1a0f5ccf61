package cluster_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The steps are in a helper, and the version is as large as it may be. After the cut, only restatements have the old helper.
func TestAWaitingRunKeepsItsHelperThroughACut(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Program = cluster.QuickCuts(t)
	p.Start()
	c := p.Client(api.Admin)
	files := func(word string) *map[string]string {
		return &map[string]string{
			"shop/flow.py":   "import valstorm\ndef go():\n    valstorm.wait_for('go')\n    return '" + word + "'\n",
			"shop/large.txt": strings.Repeat("x", api.VersionBytesMax-300),
		}
	}
	f := must[api.Function](t)(c.Functions().Create(t.Context(), api.FunctionInput{
		Name: new("f"), Code: new("from shop.flow import go\ndef execute(current_user, **data): return go()\n"), Files: files("old"),
		Description: new(strings.Repeat("🔔", api.DescriptionLengthMax)),
	}))
	begin := func(key string) {
		mustRun(t, p, "function", "run", "f", "--key", key)
		runOfKey(t, p, key, "waits", func(run api.Run) bool { return run.Waiting != nil })
	}
	end := func(key, want string) {
		mustRun(t, p, "run", "signal", "--key", key, "go")
		if run := runOfKey(t, p, key, "has ended", runHasEnded); string(run.Result) != want {
			t.Errorf("the run %q has the result %s and the error %+v, want %s", key, run.Result, run.Error, want)
		}
	}
	begin("before the cut")
	begin("after the cut")
	must[api.Function](t)(c.Functions().Update(t.Context(), api.FunctionInput{ID: f.ID, Files: files("new")}))
	begin("later")
	end("before the cut", `"old"`)

	js, last := must[jetstream.JetStream](t)(jetstream.New(p.Conn())), cluster.LastSeq(t, p.Conn())
	if _, err := c.CutHistory(t.Context()); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the stream is purged", func() bool {
		stream, err := js.Stream(t.Context(), cluster.Stream)
		return err == nil && stream.CachedInfo().State.FirstSeq > last
	})
	p.Kill()
	if err := os.RemoveAll(filepath.Join(p.Dir, datadir.StoreDir)); err != nil {
		t.Fatal(err)
	}
	p.Start()
	end("after the cut", `"old"`)
	end("later", `"new"`)
	mustRun(t, p, "audit", "verify")
}
