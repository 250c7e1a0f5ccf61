package page_test

import (
	"testing"
)

func TestASuperuserDrainsAnExecutorAndTheCluster(t *testing.T) {
	p, _ := startNode(t)
	u := visit(t, p, "/executors")

	u.click("Drain local")
	u.click("Drain it")
	u.sees("drained")
	u.screenshot("executor")
	u.click("End drain of local")
	u.hears("The drain of local has ended")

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
