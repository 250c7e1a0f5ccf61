package service

import (
	"encoding/json/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
)

func (c *testCluster) drains(node string) []api.Drain {
	c.t.Helper()
	var all api.Drains
	response, err := c.ask(node, "cluster.drains", "", `{}`)
	if err != nil || json.Unmarshal(response, &all) != nil {
		c.t.Fatalf("cluster.drains responds %s, %v", response, err)
	}
	return all.Drains
}

func (c *testCluster) drain(node, request string) {
	c.t.Helper()
	if _, err := c.ask(node, "cluster.drain", "", request); err != nil {
		c.t.Fatalf("cluster.drain %s: %v", request, err)
	}
}

func TestADrainCountsItsRunsAndOutlastsAnElection(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		item := c.dueItem()
		c.begin(item)

		c.drain("b", `{"name":"x1"}`)
		c.drain("a", `{"name":"x1"}`)
		c.drain("a", `{}`)

		all := c.drains("b")
		for _, d := range all {
			if d.Running != 1 || !slices.Equal(d.Runs, []string{eventlog.RunOfItem(item)}) {
				c.t.Errorf("got %+v, want the open run", d)
			}
		}
		status := c.nodes["b"].Status(c.t.Context())
		advice := strings.Join(append(status.Problems, status.Notes...), "\n")
		if len(all) != 2 || !status.Drained || !status.Executors[0].Drained || !strings.Contains(advice, "drain --undo") || !strings.Contains(advice, "drain x1 --undo") {
			c.t.Errorf("got the drains %+v and the status %+v, want two with their remedies", all, status)
		}

		c.drain("a", `{"undo":true}`)
		c.elect("b")
		if all := c.drains("b"); len(all) != 1 || all[0].Name != "x1" {
			c.t.Errorf("got %+v, want only the drain of x1", all)
		}
		c.checkLog()
	})
}

func TestADrainNamesTheRunsThatWereLostDuringIt(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		item := c.dueItem()
		c.begin(item)
		c.drain("a", `{"name":"x1"}`)

		lose := command.FinishAttempt{By: command.BySystem(eventlog.TimeOf(time.Now())), ID: item, Attempt: 1, Executor: "x1", Incarnation: "i1", Ending: command.EndedLost}
		if _, err := c.leader.cfg.Scheduler.Do(c.t.Context(), scheduler.Request{Commands: []command.Command{lose}}); err != nil {
			c.t.Fatal(err)
		}

		if d := c.drains("b")[0]; d.Running != 0 || d.Lost != 1 || !slices.Equal(d.LostRuns, []string{eventlog.RunOfItem(item)}) {
			c.t.Errorf("got %+v, want no running and one lost run", d)
		}
	})
}

func TestADrainOfAnUnknownOrEmptyNameIsRefused(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		for request, want := range map[string]api.Code{
			`{"name":"x2"}`: api.NotFound, `{"name":"x2","undo":true}`: api.NotFound, `{"name":""}`: api.Invalid, `{"node":"x1"}`: api.Invalid,
		} {
			if _, err := c.ask("b", "cluster.drain", "", request); !api.Is(err, want) {
				c.t.Errorf("%s: got %v, want %s", request, err, want)
			}
		}

		if all := c.drains("a"); len(all) != 0 {
			c.t.Errorf("got %+v, want no drain", all)
		}
	})
}

func TestARestoreEndsAllDrains(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.drain("a", `{}`)

		c.restore(time.Now())

		if all := c.drains("b"); len(all) != 0 {
			c.t.Errorf("got %+v, want no drain", all)
		}
	})
}

func TestADrainedClusterStartsNoAutomation(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		automation := c.must("a", "automation.create", "", `{"name":"flow","steps":[{"name":"greet","function":"hello"}]}`)
		c.drain("a", `{}`)

		run := c.must("a", "automation.run", "", `{"id":"`+automation+`"}`)
		shortPause()

		c.wantHeld("run", run, "drained")
		c.checkLog()
	})
}
