package service

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// createFollower creates an item that follows the key k, and returns its id.
func (c *testCluster) createFollower(version int) string {
	c.t.Helper()
	return c.must("a", "item.create", "", fmt.Sprintf(`{"function":"hello","key":"k","again":"follow","data":{"version":%d}}`, version))
}

func (c *testCluster) decideAtLeader(do command.Command) {
	c.t.Helper()
	answer, err := c.leader.cfg.Scheduler.Do(c.t.Context(), scheduler.Request{Commands: []command.Command{do}})
	if err != nil || answer.Results[0].Events == 0 {
		c.t.Fatalf("%+v has no effect: %v, %+v", do, err, answer.Results)
	}
}

func (c *testCluster) beginAttempt(job string) {
	c.t.Helper()
	c.decideAtLeader(command.ClaimJob{By: command.BySystem(eventlog.TimeOf(time.Now())), ID: job, Executor: "x", Incarnation: "i", Pool: "default"})
}

func (c *testCluster) endFirstAttempt(job string, ending command.Ending) {
	c.t.Helper()
	c.decideAtLeader(command.FinishAttempt{
		By: command.BySystem(eventlog.TimeOf(time.Now())), ID: job, Attempt: 1, Executor: "x", Incarnation: "i",
		Ending: ending, Unstarted: ending == command.EndedHandedBack,
	})
}

// wantBehind expects the job for which another one waits on all nodes, or "".
func (c *testCluster) wantBehind(job, want string) {
	c.t.Helper()
	for name, node := range c.nodes {
		var got string
		err := node.cfg.Scheduler.Read(c.t.Context(), func(st *projection.State) { got = st.QueuedBehind(st.Job(job)) })
		if err != nil || got != want {
			c.t.Errorf("on %s, %s waits for %q, %v, want %q", name, job, got, err, want)
		}
	}
}

func TestFollowGivesOneMoreRunWithTheLatestData(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		running := c.must("a", "item.create", "", `{"function":"hello","key":"k"}`)
		c.beginAttempt(running)

		var last string
		for version := range 5 {
			last = c.createFollower(version)
		}

		c.wantPart("b", "item.count", `{"status":"Queued"}`, `"count":1`)
		c.wantPart("b", "item.get", `{"key":"k"}`, `"version":4`)
		c.wantHeld("item", last, "one_at_a_time")
		c.wantPart("b", "run.count", `{"state":"one_at_a_time"}`, `"count":1`)
		c.wantBehind(last, running)

		c.endFirstAttempt(running, command.EndedCompleted)
		c.wantBehind(last, "")
	})
}

func TestAFollowerWaitsThroughARetryAndAFailover(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		first := c.must("a", "item.create", "", `{"function":"hello","key":"k","retry":{"max_attempts":2,"backoff":"1h"}}`)
		c.beginAttempt(first)
		c.endFirstAttempt(first, command.EndedFailed)

		follower := c.createFollower(1)
		c.wantPart("a", "item.get", `{"id":"`+first+`"}`, `"status":"Queued"`)

		c.start("c", memlog.Faults{})
		c.elect("c")
		c.wantBehind(follower, first)

		time.Sleep(2 * time.Minute)
		c.wantPart("a", "run.failures", `{"overdue_after":"1m"}`, `"blocked_by":"`+first)

		c.must("a", "item.cancel", "", `{"id":"`+first+`"}`)
		c.wantBehind(follower, "")
	})
}

func TestAFollowerReplacesAnItemWhoseClaimIsHandedBack(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		prefetched := c.must("a", "item.create", "", `{"function":"hello","key":"k"}`)
		c.beginAttempt(prefetched)
		follower := c.createFollower(1)

		c.endFirstAttempt(prefetched, command.EndedHandedBack)

		c.wantPart("a", "item.get", `{"id":"`+prefetched+`"}`, `"cancel_reason":"replaced by `+follower)
		c.wantBehind(follower, "")
		c.checkLog()
	})
}

func TestTheRerunOfAFollowerWaitsForItsKey(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		failed := c.createFollower(1)
		c.finish(failed, command.FinishAttempt{Ending: command.EndedFailed, Final: true})
		running := c.createFollower(2)
		c.beginAttempt(running)

		rerun := c.must("a", "run.retry", "", `{"id":"`+eventlog.RunOfItem(failed)+`"}`)

		c.wantBehind(rerun, running)
	})
}

func TestOnlyAFollowerWaitsForItsKey(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "rule.create", "", `{"name":"queue","subject":"other","again":"add","one_at_a_time":true,"function":"hello"}`)
		c.must("a", "rule.create", "", `{"name":"all","subject":"all","key":"k","again":"add","function":"hello"}`)
		running := c.createFollower(1)
		c.beginAttempt(running)
		follower := c.createFollower(2)

		c.wantBehind(c.enqueue("all")[0], "")
		c.wantBehind(follower, running)
	})
}

func TestFollowWaitsForTheUpgrade(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.eventLevel.Store(eventlog.LevelSafeDefaults - 1)

		c.wantRefusal("item.create", `{"function":"hello","key":"k","again":"follow"}`, api.UpgradePending, "", "newer release")
		c.must("a", "item.create", "", `{"function":"hello","key":"k","again":"replace"}`)
	})
}

func TestFollowReplacesWhatHasNotBegun(t *testing.T) {
	const follow = `{"name":"n","function":"hello","key":"k","again":"follow","after":"5s"}`
	tell(t, map[string]story{
		"each request restarts the delay, and its duplicate does not": `
			item.create ` + follow + ` => {"id":"$1"}
			wait 3s
			item.create#r ` + follow + ` => {"id":"$2","key":"k","run_date_time":"2000-01-01T00:00:08…","warning":null}
			wait 1s
			item.create#r ` + follow + ` => ={"id":"$2"}
			item.get {"id":"$1"} => {"status":"Canceled"}`,
		"the last item of a list stays": story(`
			item.create_many {"items":[` + strings.Repeat(follow+",", 2) + follow + `]}
			item.count {"status":"Queued"} => {"count":1}`),
		"it needs an item with a key": `
			item.create {"function":"hello","again":"follow"} => invalid again
			item.create {"function":"hello","key":"k","follows":true} => invalid follows
			function.run {"id":"hello","key":"k","again":"follow"} => invalid again
			rule.create {"name":"r","subject":"s","function":"hello","key":"k","again":"follow"} => invalid again`,
	})
}

func TestTheRefusalOfARunningJobsKeyRecommendsFollow(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		const changed = `{"function":"hello","key":"k","data":{"version":2}`
		first := c.must("a", "item.create", "", `{"function":"hello","key":"k"}`)
		c.wantRefusal("item.create", changed+`}`, api.AlreadyExists, "key", `set again to "replace" or "keep"`)

		c.beginAttempt(first)

		c.wantRefusal("item.create", changed+`}`, api.AlreadyExists, "key", `set again to "follow" or "keep"`)
		c.wantRefusal("item.create", changed+`,"again":"replace"}`, api.IllegalTransition, "key", `set again to "follow"`)
		c.wantRefusal("function.run", `{"id":"hello","key":"k","again":"replace"}`, api.IllegalTransition, "key", "Processing: wait for its end")
	})
}
