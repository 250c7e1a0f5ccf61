package service

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/testing/setting"
)

func (c *testCluster) attention(node, request string) []api.Attention {
	c.t.Helper()
	return c.failuresAt(node, request).Attention
}

func (c *testCluster) failuresAt(node, request string) api.FailuresView {
	c.t.Helper()
	c.heartbeat()
	shortPause()

	var view api.FailuresView
	answer, err := c.ask(node, "run.failures", "", request)
	if err != nil || json.Unmarshal(answer, &view) != nil {
		c.t.Fatalf("run.failures at %s answers %s, %v", node, answer, err)
	}
	return view
}

// wantAttention compares kind, reason and count of the entries at each node.
func (c *testCluster) wantAttention(request string, want ...string) {
	c.t.Helper()
	for node := range c.nodes {
		var got []string
		for _, a := range c.attention(node, request) {
			got = append(got, fmt.Sprint(a.Kind, " ", a.Reason, " ", a.Count))
		}
		if !slices.Equal(got, want) {
			c.t.Errorf("%s lists %q, want %q", node, got, want)
		}
	}
}

const overdueAtOnce = `{"overdue_after":"1ms"}`

func TestBlockedRunsNeedAttentionAndADrainingBacklogDoesNot(t *testing.T) {
	setting.Long(t)
	for _, test := range heldCases() {
		t.Run(test.name, func(t *testing.T) {
			withAStandby(t, func(c *testCluster) {
				c.completeIn(time.Second) // so the open run is not unusually slow
				if test.bounds != "" {
					c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],`+test.bounds+`}`)
				}
				test.given(c)
				c.dueItem()
				c.must("a", "function.run", "", `{"id":"hello",`+forAcme+`}`)
				c.must("a", "item.create", "", `{"name":"later",`+inAnHour+`}`)

				var want []string
				switch reason := strings.Fields(test.want)[0]; {
				case reason == "paused", reason == "function_paused", reason == "no_executor", reason == "old_executor", reason == "restored", reason == "drained":
					want = []string{"overdue " + reason + " 2"}
				case reason == "snoozed":
					want = []string{"overdue snoozed 3"} // with the run that has snoozed
				case strings.Contains(test.name, "snoozed alone"):
					want = []string{"overdue snoozed 1"}
				}
				c.wantAttention(overdueAtOnce, want...)
				c.wantAttention(`{}`)
			})
		})
	}
}

func TestAttentionStories(t *testing.T) {
	setting.Long(t)
	const (
		nothing = `run.failures {} => {"attention":[]}`
		daily   = `calendar.create {"name":"bank"}
			trigger.create {"name":"t","function":"hello","cron_schedule":"0 3 * * *","calendar":"bank"}
			trigger.backfill {"id":"t","from":"1999-01-01","to":"1999-12-31"} => {"count":365}
			wait 1s
			`
	)
	tell(t, map[string]story{
		"a schedule skips until its run ends": `
			trigger.create {"name":"t","function":"hello","cron_schedule":"@every 1s"}
			wait 2500ms
			` + nothing + `
			wait 2s
			run.failures {} => {"attention":[{"kind":"skipping","reason":"overlap","count":3,"trigger":{"name":"t"},"function":{"name":"hello"},"blocked_by":"$run","since":"2000-01-01T00:00:02…"}]}
			run.cancel {"id":"$run"}
			` + nothing + `
			wait 1s
			` + nothing,
		"each run takes longer than the interval": story(`
			trigger.create {"name":"t","function":"hello","cron_schedule":"@every 1s"}
			wait 500ms` + strings.Repeat(`
			wait 2s
			run.cancel_many {"trigger":"t"}`, 4) + `
			run.failures {} => {"attention":[{"kind":"skipping","count":4,"remedy":"belfry trigger update …"}]}` + strings.Repeat(`
			wait 1s
			run.cancel_many {"trigger":"t"}`, 2) + `
			` + nothing),
		"waiting occurrences expire, and a rule hears of it": `
			rule.create {"name":"alarm","subject":"belfry.feed.trigger.*.skipped","function":"hello","after":"1h"}
			trigger.create {"name":"t","function":"hello","cron_schedule":"@every 10s","catch_up":"all","catch_up_window":"1m"}
			wait 95s
			wait 10ms
			rule.get {"name":"alarm"} => {"matched":2}
			run.failures {"overdue_after":"30s"} => {"attention":[{"kind":"behind","count":6},{"kind":"expired","reason":"catch_up_window","count":2,"remedy":"belfry trigger backfill …"}]}
			run.failures {"overdue_after":"30s","limit":1} => {"attention":[{"kind":"behind"}],"more_attention":1}
			trigger.backfill {"id":"t","from":"2000-01-01T00:00:10Z","if_missed":true} => conflict if_missed
			trigger.backfill {"id":"t","from":"2000-01-01T00:00:20Z","to":"2000-01-01T00:00:31Z"} => {"count":2}
			` + nothing,
		"closed days are no skips": `
			calendar.create {"name":"bank","closed":["sat"]}
			trigger.create {"name":"t","function":"hello","cron_schedule":"* * * * *","calendar":"bank"}
			wait 10m
			` + nothing,
		"expired items follow the window and can be dismissed": `
			item.create {"name":"i","function":"hello","after":"0s","start_within":"1s"}
			item.create {"name":"by hand","function":"hello","after":"1h"}
			item.cancel {"id":"by hand","reason":"expired"}
			wait 3s
			run.failures {} => {"attention":[{"id":"$id","kind":"expired","reason":"start_within","count":1}]}
			run.failures {"since":"2000-01-01T00:00:02Z"} => {"attention":[]}
			run.resolve {"id":"$id"} => {"resolved_by":"admin"}
			run.failures {} => {"attention":[],"resolved":[{"run":"$id"}]}
			item.create {"name":"i","function":"hello","after":"0s","start_within":"1s"}
			wait 3s
			run.failures {} => {"attention":[{"count":1}]}
			run.reopen {"id":"$id"}
			run.failures {} => {"attention":[{"count":2}]}`,
		"the remedy lists only what has expired since the dismissal": `
			item.create {"name":"dismissed","function":"hello","after":"0s","start_within":"1s"}
			wait 3s
			run.failures {} => {"attention":[{"id":"$id"}]}
			run.resolve {"id":"$id"}
			item.create {"name":"late","function":"hello","after":"0s","start_within":"1s"}
			item.create {"name":"by hand","function":"hello","after":"1h"}
			wait 3s
			item.cancel {"id":"by hand","reason":"expired"}
			run.failures {} => {"attention":[{"count":1,"since":"$since"}]}
			item.list {"expired_since":"$since"} => {"records":[{"name":"late"}]}
			item.count {"expired_since":"$since"} => {"count":1}
			item.list {"expired_since":"soon"} => invalid_time expired_since`,
		"a rerun of expired runs leaves out the canceled ones": `
			trigger.create {"name":"t","function":"hello","cron_schedule":"@every 10s","start_within":"1s"}
			function.run {"id":"hello"} => {"id":"$run"}
			wait 15s
			run.cancel {"id":"$run"}
			run.failures {} => {"attention":[{"since":"$since","remedy":"belfry run list …"}]}
			run.retry_many {"status":"Canceled","expired_since":"$since"} => {"matched":1,"retried":1}
			run.count {"expired_since":"$since"} => {"count":0}
			` + nothing,
		"a backfill continues after changes outside of its remaining days": daily + `calendar.update {"id":"bank","dates":["1999-01-01","2099-12-25"]}
			trigger.update {"id":"t","ends_at":"2099-01-01T00:00:00Z"}
			run.cancel_many {"trigger":"t"}
			wait 1s
			trigger.update {"id":"t","calendar":"","cron_schedule":"0 0 3 * * *"}
			trigger.get {"name":"t"} => {"backfill":{"started":2,"finished_date":null}}
			` + nothing,
		"a holiday among its days ends it": daily + `calendar.update {"id":"bank","dates":["1999-12-25"]}
			wait 1s
			run.failures {} => {"attention":[{"kind":"backfill_ended","count":364,"detail":"the calendar was changed"}]}`,
		"a paused backfill is behind, and a canceled one is not": daily + `trigger.pause {"id":"t","reason":"audit"}
			wait 1s
			run.failures {"overdue_after":"1ms"} => {"attention":[{"kind":"behind","reason":"paused","detail":"audit","count":364}]}
			trigger.backfill {"id":"t","cancel":true}
			` + nothing,
		"a backfill is behind while its run takes unusually long": `
			automation.create {"name":"ask","steps":[{"name":"w","wait":{"signal":["go"]}}]}
			trigger.create {"name":"t","automation":"ask","cron_schedule":"0 3 1 6 *"}
			trigger.backfill {"id":"t","from":"1997-01-01"} => {"count":3}
			wait 59m
			` + nothing + `
			wait 2m
			run.failures {} => {"attention":[{"kind":"behind","reason":"overlap","count":3,"blocked_by":"$run","detail":"signals: go"}]}
			run.skip {"id":"$run","retry":true} => conflict retry
			run.skip {"id":"$run","retry":true,"step":"w"} => invalid retry
			run.signal {"id":"$run","name":"go"}
			wait 121m
			` + nothing + `
			wait 2m
			run.failures {} => {"attention":[{"kind":"behind","count":2}]}`,
		"a key waits for the item of another rule, which is paused": `
			rule.create {"name":"charge","subject":"charge","function":"hello","key":"k","again":"add","one_at_a_time":true}
			rule.create {"name":"refund","subject":"refund","function":"hello","key":"k","again":"add","one_at_a_time":true}
			message.send {"subject":"charge"}
			wait 10ms
			message.send {"subject":"refund"}
			rule.pause {"id":"charge","reason":"audit"}
			wait 1s
			run.failures {"overdue_after":"1ms"} => {"attention":[{"reason":"paused","detail":"audit","remedy":"$resume"},{"reason":"one_at_a_time","rule":{"name":"refund"},"remedy":"$resume"}]}`,
		"a viewer sees no group": `
			user.set_role {"id":"bob","role":"viewer"}
			limit.create {"name":"shops","functions":["hello"],"group_by":"data.shop"}
			limit.pause {"id":"shops","group":"acme","reason":"audit"}
			function.run {"id":"hello","data":{"shop":"other"}}
			function.run {"id":"hello","data":{"shop":"acme"}}
			wait 1s
			bob:run.failures {"overdue_after":"1ms"} => {"attention":[{"group":null,"remedy":"","hidden":["group","detail","remedy"],"message":"1 run of \"hello\" cannot start: a group of the limit \"shops\" is paused"}]}
			bob:run.resolve {"id":"att_expired_x"} => forbidden`,
		"bad input": `
			run.failures {"overdue_after":"soon"} => invalid overdue_after
			run.failures {"overdue_after":"-1s"} => invalid overdue_after
			run.resolve {"id":"att_expired_fun_1"} => not_found id`,
	})
}

func TestAKeyNeedsAttentionIfItsHeadIsStuckOrBlocked(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "rule.create", "", `{"name":"r","subject":"order","function":"hello","key":"k","again":"add","one_at_a_time":true}`)
		c.must("a", "message.send", "", `{"subject":"order"}`)
		head := c.listItems("a")[0].ID
		c.must("a", "message.send", "", `{"subject":"order"}`)
		time.Sleep(time.Minute)
		c.wantAttention(overdueAtOnce)

		c.finish(head, command.FinishAttempt{Ending: command.EndedFailed, Reported: command.Reported{Snooze: command.SnoozeRun, RetryAfterMS: 5000}})
		if got := c.attention("b", `{"overdue_after":"30s"}`); len(got) != 2 {
			t.Errorf("got %+v, want the snoozed head and the item behind it", got)
		}

		time.Sleep(10 * time.Second)
		c.wantAttention(`{"overdue_after":"30s"}`)
		c.wantAttention(`{"overdue_after":"9s"}`, "overdue one_at_a_time 1")
	})
}

func TestAttentionAndDismissalsSurvivePruning(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		for _, name := range []string{"dismissed", "kept"} {
			c.must("a", "trigger.create", "", `{"name":"`+name+`","function":"hello","cron_schedule":"0 3 1 * *"}`)
			c.must("a", "trigger.backfill", "", `{"id":"`+name+`","from":"1999-01-01"}`)
			shortPause()
			c.must("a", "trigger.update", "", `{"id":"`+name+`","cron_schedule":"0 3 20 * *"}`)
		}
		c.must("a", "run.resolve", "", `{"id":"`+c.attention("a", `{}`)[0].ID+`"}`)

		c.mark()
		c.cut()
		c.startOn("c", c.log)
		c.wantAttention(`{}`, "backfill_ended changed 11")
	})
}

func TestAFunctionIsInUseWhileARunOfAnAutomationWillCallIt(t *testing.T) {
	tell(t, map[string]story{"the run has passed one function, and has another ahead": `
		function.create {"name":"early","code":"pass"}
		automation.create {"name":"drip","steps":[{"name":"a","function":"early","when":"false"},{"name":"w","wait":{"signal":["go"]}},{"name":"b","function":"hello"}]}
		automation.run {"id":"drip"} => {"id":"$run"}
		wait 1s
		automation.update {"id":"drip","steps":[{"name":"w","wait":{"signal":["go"]}}]}
		function.delete {"id":"early"}
		function.delete {"id":"hello"} => in_use id
		run.cancel {"id":"$run"}
		function.delete {"id":"hello"}`})
}

func TestBlockedWorkInASampledBacklogIsNeverAllWell(t *testing.T) {
	setting.Long(t)
	withAStandby(t, func(c *testCluster) {
		c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],"group_by":"data.shop"}`)
		c.must("a", "limit.pause", "", `{"id":"shops","group":"acme"}`)

		items := slices.Repeat([]string{`{"name":"i","function":"hello","after":"0s"}`}, 1000)
		for range 5 {
			c.must("a", "item.create_many", "", `{"items":[`+strings.Join(items, ",")+`]}`)
		}
		if view := c.failuresAt("b", overdueAtOnce); len(view.Attention) > 0 || view.AttentionIncomplete {
			t.Errorf("got %+v, want a complete and empty list", view)
		}

		c.dueItem()
		if view := c.failuresAt("b", overdueAtOnce); len(view.Attention) == 0 && !view.AttentionIncomplete {
			t.Error("the response says that all is well")
		}
	})
}

// nearDeadline is a request that has no time to spare.
type nearDeadline struct{ context.Context } //nolint:containedctx // it is a context itself

func (nearDeadline) Deadline() (time.Time, bool) { return time.Now().Add(time.Nanosecond), true }

func TestFailuresAreListedWhenTheSurveyRunsOutOfTime(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.finish(c.dueItem(), command.FinishAttempt{Ending: command.EndedFailed})
		c.dueItem()

		cfg := c.leader.cfg
		reader := query.NewReader(cfg.Scheduler, cfg.Log, nil, cfg.Logger)
		by := query.Caller{User: api.Admin, Verb: "run.failures"}
		answer, err := reader.Failures(nearDeadline{c.t.Context()}, by, api.Failures{OverdueAfter: "0s"})

		if view, _ := answer.(api.FailuresView); err != nil || len(view.Failures) != 1 || !view.AttentionIncomplete {
			t.Errorf("got %+v, %v, want the failure and an incomplete survey", answer, err)
		}
	})
}
