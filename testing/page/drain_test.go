package page_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestASuperuserDrainsAnExecutorAndTheCluster(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/executors")

	u.click("Drain local")
	u.click("Drain it")
	u.sees("drained")
	u.screenshot("executor")

	createCopies(t, c, 1, `{"name": "Offer", "function": "greets", "after": "0s"}`)
	u.run(chromedp.Navigate("http://" + p.HTTP + "/queues/default"))
	u.sees("local is drained")
	u.click("End drain of local")
	u.hears("The drain of local has ended")

	u.click("Executors")
	u.click("Drain all…")
	u.click("Drain it")
	u.click("Cluster")
	u.sees("the cluster is drained, so no run starts")
	u.screenshot("cluster")
	u.click("See, drain or reload the executors")
	u.click("End drain of the cluster")
	u.click("Cluster")
	u.sees("The node is healthy.")
}

func TestTheCancelOfARunOnAPausedExecutorIsNotConfirmed(t *testing.T) {
	p, c := startNode(t)
	executor := p.Executor("x1", "--pool", "far")
	executor.Start()
	t.Cleanup(executor.Thaw)

	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("greets"), Code: new(greetsCode), Pool: new("far"), Timeout: new("2h")}))(t)
	run := must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"name": "Ann", "takes": 3600}`)}))(t)

	u := visit(t, p, "/runs/"+run.ID)
	u.sees("hello Ann")
	executor.Freeze()
	wait.Until(t, "the executor is silent", func() bool {
		executors := must(c.Executors(patient(t), api.ExecutorsInput{Name: "x1"}))(t).Executors
		return len(executors) == 1 && !executors[0].Alive
	})

	u.click("Cancel…")
	u.click("Cancel the run")
	u.hears("so the code may still run")
	u.sees("It is silent, and the code may still run there")
	u.click("x1")
	u.sees("silent for", "stop not confirmed")

	executor.Thaw()
	u.click("greets(")
	u.sees("the code may have continued after the cancel")
}
