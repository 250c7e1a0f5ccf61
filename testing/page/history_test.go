package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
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
	u.sees("never cut", "everything", "belfry history set")

	must(c.CutHistory(patient(t)))(t)
	for _, page := range []string{"Timeline", "Runs", "Audit"} {
		u.click(page)
		u.sees("What had ended before is deleted")
	}
	must(c.SetHistory(patient(t), api.HistorySet{Keep: new(90 * 24 * api.KeepMin), KeepBytes: new(eventlog.Size(3 << 39))}))(t)
	u.click("Cluster")
	u.sees("90 days, and at most 1.5 TiB", "Last erasure")
	u.screenshot("cluster")

	u = visit(t, p, "/audit?actor=*")
	u.sees("set to keep 90 days", "cut by erasure: history begins")
	u.screenshot("audit")

	var gone error
	wait.Until(t, "the run is gone", func() bool {
		_, gone = c.GetRun(patient(t), run.ID)
		return api.Is(gone, api.NotFound)
	})
	visit(t, p, "/runs/"+run.ID).sees(api.AsError(gone).Message)
}
