package cluster_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The mail templates take no cc from a message's sender. A later change of the rule must not hide who wrote the data.
func TestARunKnowsWhoChoseItsDataAfterItsRuleChanges(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "tells", "import valstorm\ndef execute(current_user, **kwargs):\n    return valstorm.run.data_from\n")

	belfry := func(args ...string) {
		t.Helper()
		if _, stderr, status := p.Belfry(args...); status != 0 {
			t.Fatalf("%q fails: %s", args, stderr)
		}
	}

	belfry("function", "pause", "tells")
	belfry("rule", "create", "--name", "form", "--subject", "form.sent", "--function", "tells", "--key", "{{ event.id }}", "--again", "add")
	send := func(id string) (run string) {
		t.Helper()
		sent, err := c.SendMessage(t.Context(), api.Message{Subject: "form.sent", Data: []byte(`{"id":"` + id + `"}`)})
		if err != nil {
			t.Fatal(err)
		}
		return eventlog.RunOfItem(sent.Created[0].Item)
	}

	passedOn := send("a")
	belfry("rule", "update", "form", "--data", `{"cc":"ann@example.com"}`)
	picked := send("b")
	belfry("function", "resume", "tells")

	wanted := map[string]string{passedOn: `"message"`, picked: `"rule"`}
	for id, want := range wanted {
		var run api.Run
		wait.Until(t, "the run ends", func() bool {
			run, _ = c.GetRun(t.Context(), id)
			return run.Status == api.Completed || run.Status == api.Failed
		})
		if string(run.Result) != want {
			t.Errorf("after the update, a run has its data from %s, want %s: %v", run.Result, want, run.Error)
		}
	}

	belfry("rule", "delete", "form")
	for id, want := range wanted {
		rerun, err := c.RetryRun(wait.Context(t), api.Call{ID: id, Wait: "1m", Repeat: true})
		if err != nil || string(rerun.Result) != want {
			t.Errorf("after the deletion, a rerun has its data from %s, want %s: %v", rerun.Result, want, err)
		}
	}
}
