package cluster_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// NATS drops the subscriptions of a frozen node as it drops those of a killed one. Only the killed node's executor must lose
// its run. The timeout of an hour cannot be the cause of that.
func TestAFrozenNodeKeepsItsRunAndAKilledOneLosesIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--executor-timeout", "1h")
	m.Start()
	create(t, m.Client(api.Admin), "gate", gateCode)

	g := newGate(t)
	g.createItem(m.Client(api.Admin), 1, "")
	g.waitBegun(1, 1)
	id := "run_" + strings.TrimPrefix(itemID(1), "sci_")
	run, err := m.Client(api.Admin).GetRun(wait.Context(t), id)
	if err != nil {
		t.Fatal(err)
	}

	at := slices.IndexFunc(m.Nodes, func(p *cluster.Process) bool { return p.Name == run.Executor })
	node := m.Nodes[at]
	other := m.Nodes[(at+1)%3].Client(api.Admin)

	node.Freeze()
	wait.Until(t, "the status names a silence of more than 10 s", func() bool {
		status, _ := other.ClusterStatus(wait.Context(t))
		return slices.ContainsFunc(status.Notes, func(note string) bool { return silenceIn(note, node.Name) > 10*time.Second })
	})
	if run, err = other.GetRun(wait.Context(t), id); err != nil || run.Attempt != 1 || run.Status != api.Processing {
		t.Fatalf("after the silence, the run is %+v, %v; want its first attempt in progress", run, err)
	}

	reload, err := other.Ask(wait.Context(t), "cluster", "reload", map[string]string{"executors": node.Name})
	if err != nil || !strings.Contains(string(reload), `"complete":false`) {
		t.Errorf("a reload of the silent executor gives %s, %v; want it incomplete", reload, err)
	}
	if _, err := other.Ask(wait.Context(t), "cluster", "drain", map[string]string{"name": node.Name}); err != nil {
		t.Errorf("a drain of the silent executor: %v", err)
	}

	node.Kill()
	g.waitBegun(1, 2)
	g.open("")
	waitEnded(t, other)
}

// silenceIn returns the silence of an executor that a note of the status names, or 0.
func silenceIn(note, executor string) time.Duration {
	rest, _ := strings.CutPrefix(note, "executor "+executor+" has been silent for ")
	text, _, _ := strings.Cut(rest, ",")
	silence, _ := time.ParseDuration(text)
	return silence
}
