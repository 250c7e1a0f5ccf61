package cluster_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The accounts and permissions of the guide are enough for NATS to report an undelivered run.
func TestARunForADeadExecutorIsNoLoss(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, guideConfig(t)).URL()
	as := func(user string) string { return strings.Replace(external, "nats://", "nats://"+user+"@", 1) }
	node := start(cluster.NewMembersOn(t, as("node:night"), 1, "--no-exec").Nodes[0])
	executor := start(node.ExecutorAt(as("e1:run"), "e1"))
	mustRun(t, node, "function", "create", "--name", "gate", "--file", tempFile(t, "gate.py", gateCode), "--on-executor-loss", "fail")

	nc := node.Conn()
	executor.Kill()
	wait.Until(t, "NATS has noticed the end of the connection", func() bool {
		_, err := nc.Request("belfry.run.default.e1", nil, 100*time.Millisecond)
		return errors.Is(err, nats.ErrNoResponders)
	})

	c := node.Client(api.Admin)
	g := newGate(t)
	g.open("")
	g.createItem(c, 1, "")
	wait.Until(t, "the leader misses the executor", func() bool {
		return strings.Contains(node.Stderr(), "an executor is not connected") || strings.Contains(node.Stderr(), "an executor does not answer")
	})

	executor.Start()
	waitEnded(t, c)

	v := cluster.Judge(t, nc)
	v.Journal(cluster.Journal(t, g.journal))
	cluster.Report(t, v)
	if item := v.Items[itemID(1)]; item.Status != string(api.Completed) {
		t.Errorf("the item is %s with the claims %+v, want Completed", item.Status, item.Claims)
	}
}
