package service

import (
	"strings"
	"testing"
	"time"
)

func TestASkippedTimeNeedsAttentionWhileTheLedgerMissesIt(t *testing.T) {
	const (
		nothing = `run.failures {} => {"attention":[]}`
		skipped = `automation.create {"name":"pay","steps":[{"name":"a","function":"hello","when":"false"}]}
			trigger.create {"name":"t","function":"hello","cron_schedule":"10 0 0 * * *"}
			trigger.run {"id":"t"} => {"id":"$run"}
			wait 15s
			run.cancel {"id":"$run"}
			run.failures {} => {"attention":[{"id":"$id","kind":"skipping","reason":"overlap","count":1,"remedy":"belfry trigger backfill …"}]}
			`
		backfill = `
			trigger.backfill {"id":"t","from":"2000-01-01","missing":true} => {"count":1}
			wait 1s
			`
	)
	tell(t, map[string]story{
		"it returns if its backfill is canceled, and ends with a success": skipped + `wait 1s` + backfill + nothing + `
			run.cancel_many {"trigger":"t"}
			wait 1s
			run.failures {} => {"attention":[{"id":"$id"}]}
			trigger.update {"id":"t","automation":"pay"}` + backfill + nothing,
		"it can be dismissed": skipped + `run.resolve {"id":"$id"}
			` + nothing + `
			run.reopen {"id":"$id"}
			run.failures {} => {"attention":[{"id":"$id"}]}`,
		"the next run of a frequent schedule replaces it": `
			trigger.create {"name":"t","function":"hello","cron_schedule":"10 0 0,12 * * *"}
			trigger.run {"id":"t"} => {"id":"$run"}
			wait 15s
			run.cancel {"id":"$run"}
			` + nothing,
		"the rest of a backfill needs none if its times have succeeded": `
			automation.create {"name":"pay","steps":[{"name":"a","function":"hello","when":"false"}]}
			trigger.create {"name":"t","automation":"pay","cron_schedule":"0 3 * * *"}
			trigger.backfill {"id":"t","from":"1999-12-29"} => {"count":3}
			wait 1s
			trigger.update {"id":"t","function":"hello"}
			trigger.backfill {"id":"t","from":"1999-12-29","repeat":true} => {"count":3}
			wait 1s
			trigger.update {"id":"t","cron_schedule":"0 4 * * *"} => {"backfill":{"reason":"the schedule was changed"}}
			` + nothing,
	})
}

func (c *testCluster) wantRemedy(suffix string) {
	c.t.Helper()
	if all := c.attention("b", overdueSoon); len(all) != 1 || !strings.HasSuffix(all[0].Remedy, suffix) {
		c.t.Errorf("got %+v, want one remedy that ends with %s", all, suffix)
	}
}

const threeTimesThatExpire = `{"name":"t","function":"hello","cron_schedule":"10,11,12 0 0 * * *","catch_up":"all","catch_up_window":"1m"}`

func TestTheRemedyOfExpiredTimesLeavesOutThoseWithARun(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "trigger.create", "", threeTimesThatExpire)
		c.drain("a", `{}`)
		time.Sleep(80 * time.Second)
		c.wantAttention(overdueSoon, "behind drained 3")

		c.drain("a", `{"undo":true}`)
		c.wantAttention(overdueSoon, "expired catch_up_window 3")

		c.must("a", "trigger.backfill", "", `{"id":"t","from":"2000-01-01T00:00:12Z","missing":true}`)
		c.wantRemedy("--from 2000-01-01T00:00:10.000Z --to 2000-01-01T00:00:11.000Z --missing")
	})
}

func TestNoRemedyStartsWorkThatMayHaveRunAfterTheBackup(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "trigger.create", "", threeTimesThatExpire)
		c.drain("a", `{}`)
		time.Sleep(80 * time.Second)

		c.restore(time.Now())
		c.wantRemedy("belfry cluster status")
	})
}
