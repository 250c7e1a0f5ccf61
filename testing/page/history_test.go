package page_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// After a cut, the page says where history begins, and a link to an earlier run says why it is gone.
func TestThePageSaysWhereHistoryBegins(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Program = cluster.QuickCuts(t)
	p.Start()
	c := p.Client(api.Admin)
	createGreets(t, c)
	run := must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"name": "Ann"}`), Wait: "30s"}))(t)
	u := visit(t, p, "/cluster")
	u.sees("never pruned", "everything")

	pruneWithinARun(t, p, c)

	must(c.CutHistory(patient(t)))(t)
	wait.Until(t, "the erasure has cut", func() bool {
		erasure := must(c.ClusterStatus(patient(t)))(t).History.Erasure
		return erasure != nil && erasure.CutAt == 0
	})
	for _, page := range []string{"Timeline", "Runs", "Audit log"} {
		u.click(page)
		u.sees("runs that ended before then, are deleted")
	}
	u.click("Cluster")
	changeRetention(t, u, c)
	u.sees("90 days, and at most 1.5 TiB", "Last erasure")
	u.screenshot("cluster")

	u.click("Audit log")
	u.click("See why")
	u.sees("set to keep 90 days", "pruned by erasure, as admin asked: history begins")
	u.screenshot("audit")

	var gone error
	wait.Until(t, "the run is gone", func() bool {
		_, gone = c.GetRun(patient(t), run.ID)
		return api.Is(gone, api.NotFound)
	})
	u = visit(t, p, "/runs/"+run.ID)
	u.sees(strings.TrimSuffix(api.AsError(gone).Message, ": see run.list"))
	if strings.Contains(u.text(), "run.list") {
		t.Error("the page sends its reader to an operation of the API")
	}
}

// pruneWithinARun cuts history at a mark between the first step of a run and its failure.
func pruneWithinARun(t *testing.T, p *cluster.Process, c *client.Client) {
	const code = "import valstorm\ndef execute(current_user, **kwargs):\n    valstorm.step('charge', lambda: 1)\n    valstorm.wait_for('go')\n    1 / 0\n"
	write := func(first int) { // more than half of the limit
		for n := first; n < first+3; n++ {
			must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("order" + strconv.Itoa(n)), Code: new(code + "#" + strings.Repeat("x", 200_000))}))(t)
		}
	}
	write(0)
	id := must(c.RunFunction(patient(t), api.Call{ID: "order0"}))(t).ID
	run := func() api.Run { return must(c.GetRun(patient(t), id))(t) }
	wait.Until(t, "the run waits", func() bool { return run().Waiting != nil })
	must(c.SetHistory(patient(t), api.HistorySet{KeepBytes: new(api.KeepBytesMin)}))(t)
	wait.Until(t, "the log has a mark", func() bool {
		return len(must(c.AuditEvents(patient(t), api.AuditEvents{Verbs: []string{"begun"}}))(t).Events) > 0
	})
	must(c.SignalRun(patient(t), api.Signal{ID: id, Name: "go"}))(t)
	wait.Until(t, "the run has failed", func() bool { return run().Status == api.Failed })
	write(3)
	wait.Until(t, "history is pruned", func() bool { return must(c.ClusterStatus(patient(t)))(t).History.FirstSeq > 1 })

	u := visit(t, p, "/runs/"+id)
	u.sees("charge", "ZeroDivisionError")
	if steps := run().Steps; len(steps) != 2 || strings.Contains(u.text(), "missing here") {
		t.Errorf("the run has the steps %+v, and its page says: %s", steps, u.text())
	}
}

// changeRetention sets two limits. The web UI stores nothing before it has shown what they delete.
func changeRetention(t *testing.T, u *user, c *client.Client) {
	t.Helper()
	before := must(c.ClusterStatus(patient(t)))(t).History.HistoryLimits

	u.click("Change the retention…")
	u.fill("Keep for", "5m")
	u.click("Show what is deleted")
	u.sees("use at least 1h")

	u.fill("Keep for", "90d")
	u.fill("Keep at most", "1.5TiB")
	u.click("Show what is deleted")
	u.sees("Keep 90 days, and at most 1.5 TiB?")
	if limits := must(c.ClusterStatus(patient(t)))(t).History.HistoryLimits; limits != before {
		t.Errorf("the preview has set the limits %+v", limits)
	}

	u.click("Set the retention")
	u.sees("Belfry keeps 90 days")
}
