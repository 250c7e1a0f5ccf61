package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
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

	for _, args := range [][]string{{"history", "cut", "--now", "--yes"}, {"history", "set", "--keep", "90d", "--keep-bytes", "1.5TiB"}} {
		if out, errs, status := p.Belfry(args...); status != 0 {
			t.Fatalf("%s ends with %d: %s%s", args, status, out, errs)
		}
	}
	u.sees("90 days, and at most 1.5 TiB", "done on all members")
	u.screenshot("cluster")
	for _, page := range []string{"Timeline", "Runs", "Audit"} {
		u.click(page)
		u.sees("What had ended before is deleted")
	}
	u.sees("set to keep 90 days")
	u.choose("By", "By anybody")
	u.sees("cut by erasure: history begins")
	u.screenshot("audit")
	visit(t, p, "/runs/"+run.ID).sees("history begins")
}
