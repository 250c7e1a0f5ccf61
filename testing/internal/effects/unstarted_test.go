package effects_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
	"github.com/belfryhq/belfry/testing/wheels"
)

func TestInstallingPackagesIsNoAttempt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, wheels.Wheel{Name: "tiny", Version: "1"})
	cache := wheels.Cache(t)
	n := startNode(t, "--package-index", index.URL, "--package-cache", cache)
	code := wheels.Block("tiny") + n.code(`
print(note(f"{n} {valstorm.run.attempt} of {valstorm.run.max_attempts}"))
print("x" * 5000)  # only the log stream has so long an output
await_flag("end")`)
	_, err := n.client.Functions().Create(wait.Context(t), api.FunctionInput{Name: new("f"), Code: &code})
	n.must(err)
	n.do("limit.create", fields{"name": "l", "functions": []string{"f"}, "rate": "1/1d"})

	wheels.EmptyCache(t, cache) // storing has installed the packages
	_, release := index.Hold(".whl")
	run := n.item("f", "first")
	wait.Until(t, "the item waits for its packages", func() bool {
		item := ask[api.Item](n, "item.get", fields{"id": eventlog.ItemOfRun(run)})
		return item.Held != nil && item.Held.Reason == api.HeldPreparing && item.Run == ""
	})
	moved := ask[api.UpdatedMany](n, "item.update_many", fields{"function": "f", "set": fields{"by": "-1s"}})
	release()

	n.awaitRun(run, "has printed", func(r api.Run) bool { return len(r.Logs) > 0 })
	n.setFlag("end")
	ended := n.awaitEnd(run)

	if moved.Updated != 1 || ended.Attempt != 1 || !slices.Equal(n.notes(), []string{"first 1 of 1"}) {
		t.Errorf("got %d moved, attempt %d and the notes %q; want one move and attempt 1", moved.Updated, ended.Attempt, n.notes())
	}
	wait.Until(t, "the output is that of attempt 1", func() bool {
		return len(ask[api.RunLogs](n, "run.logs", fields{"id": run, "attempt": 1}).Lines) == 2
	})
}
