package service

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func TestABacklogBehindALongRunIsStalledOnlyIfTheRunMayHang(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "function.create", "", functionWork)
		e := c.busyExecutor("w1")
		quick := e.claim("quick", wire.AttemptRunning)
		e.decide(command.FinishAttempt{
			By: command.BySystem(eventlog.TimeOf(time.Now())), ID: quick, Attempt: 1, Executor: "w1", Incarnation: "i1", Ending: command.EndedCompleted,
			Reported: command.Reported{Started: time.Now().Add(-time.Second), Finished: time.Now()},
		})
		e.claim("long", wire.AttemptRunning)
		c.must("a", "function.run", "", `{"id":"work"}`)
		c.dueItem()

		const each = `{"forecast":{"trend":"waiting"}}`
		e.beatFor(2 * time.Minute)
		c.lines(`run.queues {"pool":"default"} => {"total":` + each + `,"queues":[{"forecast":{"trend":"waiting"},"functions":[` + each + `,` + each + `]}]}`)

		e.beatFor(4 * time.Minute)
		c.lines(`run.queues {} => {"total":{"forecast":{"trend":"stalled"}},"queues":[{"forecast":{"trend":"stalled"}}]}`)
	})
}

func TestTheForecastLeavesOutAPausedGroup(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],"group_by":"data.shop"}`)
		c.must("a", "limit.pause", "", `{"id":"shops","group":"b"}`)
		var items []string
		for range 40 {
			c.must("a", "item.create", "", `{"name":"order","after":"0s","function":"hello","data":{"shop":"b"}}`)
			items = append(items, c.must("a", "item.create", "", `{"name":"order","after":"0s","function":"hello","data":{"shop":"a"}}`))
		}

		for _, item := range items[:30] {
			time.Sleep(time.Second)
			c.heartbeat()
			c.complete(item)
		}

		view := askFor[api.Queues](c, "a", "run.queues", `{}`)
		got := view.Total.Forecast
		if left := got.DoneAt.Std().Sub(view.Now.Std()); got.Stopped != 40 || left < 5*time.Second || left > 15*time.Second {
			t.Errorf("the forecast is %+v, want an end in 10s, except for 40 runs", got)
		}
	})
}
