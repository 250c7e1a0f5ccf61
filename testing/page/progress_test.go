package page_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

const progressCode = `import os, time, valstorm

def load(gates):
    for done in (500, 1500):
        valstorm.progress(done, 2000, "<b>orders.csv</b>")
        while not os.path.exists(f"{gates}/{done}"):
            time.sleep(0.05)

def execute(current_user, gates, **kwargs):
    valstorm.progress(0)
    valstorm.step("load", load, gates)
    valstorm.wait_for("approved")
    raise valstorm.Fail("the bank is down")
`

func TestTheBarFollowsARunThroughAWaitToItsFailure(t *testing.T) {
	p, c := startNode(t)
	gates := t.TempDir()
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("import"), Code: new(progressCode), Timeout: new("1h")}))(t)
	item := must(c.Items().Create(patient(t), api.ItemInput{
		Name: new("March"), RunDateTime: new("2020-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "import"},
		Data: api.JSON(map[string]string{"gates": gates}),
	}))(t)
	run := "run_" + strings.TrimPrefix(item.ID, "sci_")

	seen := errors.New("run.logs has the progress")
	err := c.FollowRun(patient(t), api.RunLogsInput{ID: run}, func(logs api.RunLogs) error {
		if logs.Progress != nil {
			return seen
		}
		return nil
	})
	if !errors.Is(err, seen) {
		t.Fatalf("following the run ends with %v, and without progress", err)
	}

	u := visit(t, p, "/")
	u.sees("25% (500 of 2,000)")
	u.screenshot("timeline")

	u.click("local")
	u.sees("Running now, the longest first", "March", "25% (500 of 2,000)")
	u.click("All executors")
	u.sees("busy, on 1 executor", "March")
	u.screenshot("executors")
	u.click("Timeline")
	u.sees("25% (500 of 2,000)")

	u.run(chromedp.Evaluate[chromedp.Void](`document.querySelector(".line a[data-row]").click()`))
	u.click("a scheduled item")
	u.sees("Output and attempts", "25% (500 of 2,000)", "<b>orders.csv</b>")
	u.click("Output and attempts")
	u.sees("Copy link", "25%")

	os.WriteFile(filepath.Join(gates, "500"), nil, 0o644)
	u.until("the bar has moved", `document.querySelector('progress[aria-label="Progress of March"]')?.position === 0.75`)
	u.screenshot("running")

	os.WriteFile(filepath.Join(gates, "1500"), nil, 0o644)
	u.sees("approved", "75% (1,500 of 2,000)")

	if _, errs, status := p.Belfry("run", "signal", run, "approved"); status != 0 {
		t.Fatal(errs)
	}
	u.sees("the bank is down", "75% (1,500 of 2,000)")
	u.phone()
	u.screenshot("failed")
}
