package cluster_test

import (
	"runtime"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Long runs take only their function's share. Another function runs beside them, and a higher share starts the rest.
func TestLongRunsLeaveSlotsForOtherFunctions(t *testing.T) {
	setting.Long(t)
	t.Parallel()

	p := start(cluster.New(t))
	c := p.Client(api.Admin)
	long := create(t, c, "gate", gateCode)
	create(t, c, "other", gateCode)

	g := newGate(t)
	base := max(4, runtime.NumCPU())
	for n := range base + 2 {
		g.createItem(c, n, "long")
	}

	g.open("other")
	g.createItemOf(c, base+2, "other", "other")
	g.waitWritten(base + 2)

	item, err := c.Items().Get(wait.Context(t), itemID(base))
	if err != nil || item.Held == nil || item.Held.Reason != api.HeldSlots {
		t.Fatalf("got %+v and the error %v, want an item that waits for a slot", item, err)
	}

	_, err = c.Functions().Update(wait.Context(t), api.FunctionInput{ID: long.ID, Slots: new(base + 2)})
	if err != nil {
		t.Fatal(err)
	}
	for n := range base + 2 {
		g.waitBegun(n, 1)
	}

	g.open("long")
	waitEnded(t, c)
	if got := handedBack(t, p); len(got) > 0 {
		t.Errorf("the executor has handed back %v", got)
	}

	v := cluster.Judge(t, p.Conn())
	v.AllEnded()
	cluster.Report(t, v)
}
