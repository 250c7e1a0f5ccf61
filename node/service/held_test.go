package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/setting"
)

// heldCase leads to a reason. The executor of the test takes no runs, so all due runs wait.
type heldCase struct {
	name   string
	bounds string // of the limit "shops"; "" for no limit
	given  func(*testCluster)
	want   string // see heldText
}

const forAcme = `"data":{"shop":"acme"}`

// dueItem creates an item of the function "hello" that is due now.
func (c *testCluster) dueItem() string {
	id := c.must("a", "item.create", "", `{"name":"due","after":"0s","function":"hello",`+forAcme+`}`)
	shortPause()
	return id
}

// begin opens an attempt of a due item.
func (c *testCluster) begin(item string) {
	c.t.Helper()
	claim := command.ClaimJob{By: command.BySystem(eventlog.TimeOf(time.Now())), ID: item, Executor: "x1", Incarnation: "i1", Pool: "default", Group: "acme"}
	if answer, err := c.leader.cfg.Scheduler.Do(c.t.Context(), scheduler.Request{Commands: []command.Command{claim}}); err != nil || answer.Results[0].Events != 1 {
		c.t.Fatalf("%s cannot begin: %v, %+v", item, err, answer.Results)
	}
}

// snooze lets a new item begin and snooze for an hour.
func (c *testCluster) snooze(who command.Snooze) string {
	id := c.dueItem()
	c.finish(id, command.FinishAttempt{Ending: command.EndedFailed, Reported: command.Reported{Snooze: who, RetryAfterMS: time.Hour.Milliseconds()}})
	return id
}

func heldCases() []heldCase {
	const grouped = `"group_by":"data.shop"`
	busy := func(c *testCluster) { c.begin(c.dueItem()) }
	asks := func(verb, body string) func(*testCluster) {
		return func(c *testCluster) { c.must("a", verb, "", body) }
	}
	snoozes := func(who command.Snooze) func(*testCluster) { return func(c *testCluster) { c.snooze(who) } }
	return []heldCase{
		{"all slots are busy", "", busy, "slots"},
		{"all slots are busy, and the limit has room", `"concurrency":2`, busy, "slots shops"},
		{"no executor has the pool", "", asks("function.update", `{"id":"hello","pool":"gpu"}`), "no_executor"},
		{"the only executor is too old", "", func(c *testCluster) {
			c.announce(wire.Heartbeat{Version: wire.Version, Name: "x1", Incarnation: "i1", Pool: "default", Slots: 1})
		}, "old_executor"},
		{"the concurrency is reached", `"concurrency":1`, busy, "concurrency shops"},
		{"the concurrency of the group is reached", grouped + `,"concurrency":1,"group_concurrency":1`, busy, "group_concurrency shops acme"},
		{"the rate is used", `"rate":"1/1h"`, busy, "rate shops 01:00"},
		{"the rate of the group is used", grouped + `,"rate":"1/1h","group_rate":"1/2h"`, busy, "group_rate shops acme 02:00"},
		{"the function is paused", `"concurrency":1`, asks("function.pause", `{"id":"hello"}`), "function_paused"},
		{"the limit is paused", `"concurrency":1`, asks("limit.pause", `{"id":"shops"}`), "paused shops"},
		{"the limit is paused with all its groups", grouped, asks("limit.pause", `{"id":"shops"}`), "paused shops"},
		{"the group is paused", grouped, asks("limit.pause", `{"id":"shops","group":"acme","until":"2000-01-01T03:00:00Z"}`), "paused shops acme 03:00"},
		{"the group of the user is paused", `"group_by":"user.id"`, asks("limit.pause", `{"id":"shops","group":"admin"}`), "paused shops admin"},
		{"another run of the function has snoozed", "", snoozes(command.SnoozeGroup), "snoozed 01:00"},
		{"another run of the limit has snoozed", grouped, snoozes(command.SnoozeLimit), "snoozed shops 01:00"},
		{"another run of the group has snoozed", grouped, snoozes(command.SnoozeGroup), "snoozed shops acme 01:00"},
		{"another run has snoozed before the function got its limit", "", func(c *testCluster) {
			c.snooze(command.SnoozeGroup)
			c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],`+grouped+`}`)
		}, "snoozed shops 01:00"},
		{"another run has snoozed alone", "", snoozes(command.SnoozeRun), "slots"},
		{"the cluster is drained", "", asks("cluster.drain", `{}`), "drained"},
		{"the only executor is drained", "", asks("cluster.drain", `{"name":"x1"}`), "drained"},
		{"a restore holds all", "", func(c *testCluster) { c.restore(time.Now()) }, "restored"},
	}
}

// heldText has the reason, the limit, the group and the time of day, as far as they are given.
func heldText(h *api.Held) string {
	if h == nil {
		return ""
	}
	parts := []string{string(h.Reason), h.Limit.Name}
	if h.Group != nil {
		parts = append(parts, *h.Group)
	}
	if h.Until != 0 {
		parts = append(parts, h.Until.Std().UTC().Format("15:04"))
	}
	return strings.Join(strings.Fields(strings.Join(parts, " ")), " ")
}

// wantHeld looks at an item or a run in get and in list, at the leader and at a standby.
func (c *testCluster) wantHeld(entity, id, want string) {
	c.t.Helper()
	type record struct {
		ID   string    `json:"id"`
		Held *api.Held `json:"held"`
	}
	for _, node := range []string{"a", "b"} {
		var one record
		var page api.Page[record]
		for verb, into := range map[string]any{"get": &one, "list": &page} {
			answer, err := c.ask(node, entity+"."+verb, "", map[string]string{"get": `{"id":"` + id + `"}`, "list": `{}`}[verb])
			if err != nil || json.Unmarshal(answer, into) != nil {
				c.t.Fatalf("%s.%s at %s answers %s, %v", entity, verb, node, answer, err)
			}
		}
		listed := "not listed"
		for _, r := range page.Records {
			if r.ID == id {
				listed = heldText(r.Held)
			}
		}
		if got := heldText(one.Held); got != want || listed != want {
			c.t.Errorf("at %s, held is %q in %s.get and %q in the list, want %q", node, got, entity, listed, want)
		}
	}
}

func withAStandby(t *testing.T, test func(*testCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		test(c)
	})
}

func TestHeldSaysWhyARunDoesNotStart(t *testing.T) {
	setting.Long(t)
	for _, test := range heldCases() {
		t.Run(test.name, func(t *testing.T) {
			withAStandby(t, func(c *testCluster) {
				if test.bounds != "" {
					c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],`+test.bounds+`}`)
				}
				test.given(c)
				item, run := c.dueItem(), c.must("a", "function.run", "", `{"id":"hello",`+forAcme+`}`)
				later := c.must("a", "item.create", "", `{"name":"later",`+inAnHour+`}`)
				shortPause()
				c.wantHeld("item", item, test.want)
				c.wantHeld("run", run, test.want)
				c.wantHeld("item", later, "")
				c.must("a", "item.cancel", "", `{"id":"`+item+`"}`)
				c.wantHeld("item", item, "")
			})
		})
	}
}

func TestARunThatHasSnoozedIsHeld(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		item := c.snooze(command.SnoozeRun)
		c.wantHeld("item", item, "snoozed 01:00")
		c.wantHeld("run", eventlog.RunOfItem(item), "snoozed 01:00")
	})
}

func TestHeldNamesWhatARuleDoes(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "rule.create", "", `{"name":"sync","subject":"changed","key":"k","again":"add","one_at_a_time":true,"function":"hello"}`)
		for n := range 2 {
			c.must("a", "message.send", "", fmt.Sprintf(`{"subject":"changed","data":{"n":%d}}`, n))
			shortPause()
		}
		items := c.listPage("a", `"limit":2`, "").Records
		c.begin(items[1].ID)
		c.wantHeld("item", items[1].ID, "")
		c.wantHeld("item", items[0].ID, "one_at_a_time")
		c.must("a", "rule.pause", "", `{"id":"sync"}`)
		c.wantHeld("item", items[0].ID, "paused")
	})
}

func TestAGroupOfALimitSaysThatNoExecutorHasItsPool(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],"group_by":"data.shop"}`)
		c.dueItem()
		c.wantPart("a", "limit.get", `{"name":"shops"}`, `"held":{"reason":"slots"`)
		c.must("a", "function.update", "", `{"id":"hello","pool":"gpu"}`)
		shortPause()
		c.wantPart("a", "limit.get", `{"name":"shops"}`, `"held":{"reason":"no_executor"`)
	})
}

func TestAResumeEndsTheSnoozeOfAFunction(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.tellLine(`function.resume {"id":"hello"} => ={"name":"hello"}`, nil)
		own := c.snooze(command.SnoozeGroup)
		other := c.dueItem()

		c.tellLine(`function.resume {"id":"hello","until":"2001-01-01T00:00:00Z"} => invalid until`, nil)
		c.tellLine(`function.resume {"id":"hello","reason":"more quota"} => {"version":1}`, nil)
		c.wantHeld("item", own, "snoozed 01:00")
		c.wantHeld("item", other, "slots")

		c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"]}`)
		c.tellLine(`function.resume {"id":"hello"} => conflict id`, nil)
	})
}

func TestOnlyTheStoringOfNewCodeEndsASnooze(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		const update = `function.update#fix {"id":"hello","code":"new"}`
		own := c.snooze(command.SnoozeGroup)
		other := c.dueItem()

		c.tellLine(`function.update {"id":"hello","code":"new","dry_run":true} => ={"version":2,"revision":2}`, nil)
		c.wantHeld("item", other, "snoozed 01:00")

		c.tellLine(update+` => {"version":2,"revision":2}`, nil)
		c.wantHeld("item", own, "snoozed 01:00")
		c.wantHeld("item", other, "slots")

		c.snooze(command.SnoozeGroup)
		c.tellLine(update+` => ={"version":2,"revision":2}`, nil)
		c.wantHeld("item", other, "snoozed 01:00")
	})
}
