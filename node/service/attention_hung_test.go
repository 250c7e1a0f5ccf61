package service

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
)

// completeIn adds a completed run to the history of "hello".
func (c *testCluster) completeIn(took time.Duration) {
	c.t.Helper()
	finish := command.FinishAttempt{ID: c.dueItem(), Attempt: 1, Executor: "x1", Incarnation: "i1", Ending: command.EndedCompleted}
	c.begin(finish.ID)
	finish.Started = time.Now()

	time.Sleep(took)
	finish.Finished = time.Now()
	finish.By = command.BySystem(eventlog.TimeOf(finish.Finished))

	answer, err := c.leader.cfg.Scheduler.Do(c.t.Context(), scheduler.Request{Commands: []command.Command{finish}})
	if err != nil || answer.Results[0].Events != 1 {
		c.t.Fatalf("%s cannot complete: %v, %+v", finish.ID, err, answer.Results)
	}
}

func TestALimitNeedsAttentionWhenHungRunsFillIt(t *testing.T) {
	const grouped = `"group_by":"data.shop",`
	for name, test := range map[string]struct {
		bounds       string
		usual, quiet time.Duration // how long a completed run took, and how long the limit raises no alarm
		want         string        // entries, with ", " between them
	}{
		"quick runs": {`"concurrency":1`, time.Second, 10 * time.Second, "overdue concurrency 2"},
		"slow runs":  {`"concurrency":1`, 20 * time.Second, 40 * time.Second, "overdue concurrency 2"},
		"all groups": {grouped + `"concurrency":1`, time.Second, 10 * time.Second, "overdue concurrency 2"},
		"one group":  {grouped + `"group_concurrency":1`, time.Second, 10 * time.Second, "overdue group_concurrency 1, overdue slots 1"},
	} {
		t.Run(name, func(t *testing.T) {
			withAStandby(t, func(c *testCluster) {
				c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],`+test.bounds+`}`)
				c.completeIn(test.usual)

				hung := c.dueItem()
				c.begin(hung)
				c.dueItem()
				c.must("a", "function.run", "", `{"id":"hello","data":{"shop":"other"}}`)

				time.Sleep(test.quiet - 2*time.Second)
				c.wantAttention(overdueSoon)

				time.Sleep(4 * time.Second)
				c.wantAttention(overdueSoon, strings.Split(test.want, ", ")...)
				for _, a := range c.attention("b", overdueSoon) {
					if a.BlockedBy != hung || a.Remedy != "belfry run cancel "+eventlog.RunOfItem(hung) || strings.Contains(a.Message, "acme") {
						t.Errorf("got %+v, want the run of %s, and no group in the message", a, hung)
					}
				}
			})
		})
	}
}

const overdueSoon = `{"overdue_after":"10s"}`

func TestALimitThatDrainsBesideAHungRunNeedsNoAttention(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],"concurrency":2}`)
		c.completeIn(time.Second)
		c.begin(c.dueItem())
		next := c.dueItem()
		c.dueItem()

		time.Sleep(time.Minute)
		c.begin(next)
		c.wantAttention(overdueSoon)

		time.Sleep(time.Minute)
		c.wantAttention(overdueSoon, "overdue concurrency 1")
	})
}

func TestTheFirstRunOfABackfillMayUseItsTimeout(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "trigger.create", "", `{"name":"t","function":"hello","cron_schedule":"0 3 1 6 *"}`)
		c.must("a", "trigger.backfill", "", `{"id":"t","from":"1997-01-01"}`)
		shortPause()
		c.begin(c.pagesOf("run.list", `"trigger":"t"`, nil)[0])

		time.Sleep(4 * time.Minute)
		c.wantAttention(overdueSoon)
	})
}

func TestRunsNeedAttentionWhenHungRunsFillTheSlots(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "function.create", "", `{"name":"other","code":"def execute(current_user): pass"}`)
		c.completeIn(time.Second)
		c.begin(c.dueItem())
		c.dueItem()
		next := c.must("a", "item.create", "", `{"name":"next","function":"other","after":"0s"}`)
		c.must("a", "function.run", "", `{"id":"other"}`)

		time.Sleep(time.Minute)
		c.wantAttention(overdueSoon, "overdue slots 1", "overdue slots 2")

		// The pool works again, but "hello" may have used up its share.
		c.begin(next)
		c.wantAttention(overdueSoon, "overdue slots 1")
	})
}

func TestTheFirstRunOfAFunctionMayUseItsTimeout(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],"concurrency":1}`)
		c.begin(c.dueItem())
		c.dueItem()

		time.Sleep(4 * time.Minute)
		c.wantAttention(overdueSoon)
	})
}

func TestAKeyNeedsAttentionOnlyIfItsHeadRunsLongerThanUsual(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "rule.create", "", `{"name":"r","subject":"order","function":"hello","key":"k","again":"add","one_at_a_time":true}`)
		c.must("a", "message.send", "", `{"subject":"order"}`)
		head := c.listItems("a")[0].ID
		c.must("a", "message.send", "", `{"subject":"order"}`)
		c.completeIn(20 * time.Second)
		c.begin(head)

		time.Sleep(30 * time.Second)
		c.wantAttention(overdueSoon)

		time.Sleep(15 * time.Second)
		c.wantAttention(overdueSoon, "overdue one_at_a_time 1")
	})
}

func TestARemedyCancelsOnlyARunThatWaitsLongerThanUsual(t *testing.T) {
	tell(t, map[string]story{"approvals take 20 seconds": `
		automation.create {"name":"ask","steps":[{"name":"w","wait":{"signal":["go"]}}]}
		automation.run {"id":"ask"} => {"id":"$run"}
		wait 20s
		run.signal {"id":"$run","name":"go"}
		trigger.create {"name":"t","automation":"ask","cron_schedule":"@every 5s"}
		wait 30s
		run.failures {"overdue_after":"1s"} => {"attention":[{"kind":"skipping","remedy":"belfry run get …"}]}
		wait 20s
		run.failures {"overdue_after":"1s"} => {"attention":[{"kind":"skipping","remedy":"belfry run cancel …"}]}`})
}
