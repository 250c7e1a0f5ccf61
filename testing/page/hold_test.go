package page_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// A hold shows on each page, and goes from it with the resume.
func TestThePageSaysThatBelfryIsOnHold(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.Ask(patient(t), "function", "update", map[string]string{"id": "greets", "pool": "unserved"}))(t)
	must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"name": "Ann"}`)}))(t)
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	p.Args = append(p.Args, "--hold")
	p.Start()
	u := visit(t, p, "/runs")
	u.sees("Recovery mode: Belfry starts no runs after a restore", "Overdue: 1 run and 0 schedules", "Queued")
	u.screenshot("runs")
	u.click("Cluster")
	u.sees("Overdue: 1 run", "Last backup", "never")
	u.screenshot("cluster")
	if out, errs, status := p.Belfry("cluster", "resume", "--overdue", "skip"); status != 0 || !strings.Contains(out, "are canceled: 1") {
		t.Fatalf("cluster resume ends with %d: %s%s", status, out, errs)
	}
	u.until("recovery mode has ended", `!document.body.innerText.includes("Recovery mode")`)
}
