package page_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

const reportFilesCode = `import valstorm

def execute(current_user, part=False, **kwargs):
    if part:
        return valstorm.attach("<b>north.csv", b"n" * 2048)
    valstorm.step("draft", valstorm.attach, "report.txt", b"draft")
    final = valstorm.step("final", valstorm.attach, "report.txt", b"the final one")
    return {"report": final, "parts": [valstorm.call("Report", {"part": True})]}
`

func TestThePagesOfAnItemAndItsRunOfferTheFiles(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Report"), Code: new(reportFilesCode)}))(t)
	item := must(c.Items().Create(patient(t), api.ItemInput{Name: new("Week 12"), Function: &api.RefInput{IDOrName: "Report"}, After: new("1s")}))(t)

	u := visit(t, p, "/items/"+item.ID)
	u.sees("5 bytes, an earlier version", "13 bytes, kept until", "<b>north.csv 2 KiB, from another run", "the file “report.txt”")
	u.screenshots("item")

	u.click("Output and attempts")
	u.sees("Copy link", "13 bytes, kept until")
	u.screenshots("run")

	dir := t.TempDir()
	u.downloadTo(dir)
	u.click("<b>north.csv")
	wait.Until(t, "the browser has saved the file", func() bool {
		saved, _ := os.ReadFile(filepath.Join(dir, "_b_north.csv"))
		return string(saved) == strings.Repeat("n", 2048)
	})
}

func TestAnExpiredFileSaysSo(t *testing.T) {
	p, c := startNode(t, "--keep-files", "1s")
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Report"), Code: new(reportFilesCode)}))(t)
	run := must(c.RunFunction(patient(t), api.Call{ID: "Report", Data: []byte(`{"part": true}`), Wait: "1m"}))(t)

	wait.Until(t, "the file has expired", func() bool {
		return must(c.RunFiles(patient(t), run.ID))(t).Files[0].Gone
	})

	u := visit(t, p, "/runs/"+run.ID)
	u.sees("<b>north.csv 2 KiB, expired or deleted")
	u.screenshots("expired")
}
