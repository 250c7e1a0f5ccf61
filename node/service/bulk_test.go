package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// createItems creates n items with a name. Their ids count down. Each thousand has a later time than the one before.
func (c *testCluster) createItems(name string, n int) {
	c.t.Helper()
	for n > 0 {
		var items []string
		for range min(n, api.ManyMax) {
			items = append(items, fmt.Sprintf(`{"id":"sci_%s%021d","name":%q,%s}`, name[:1], n, name, inAnHour))
			n--
		}
		answer, err := c.ask("a", "item.create_many", "", `{"items":[`+strings.Join(items, ",")+`]}`)
		if err != nil || strings.Contains(string(answer), `"error"`) {
			c.t.Fatal(err, string(answer[:min(300, len(answer))]))
		}
		shortPause()
	}
}

// wantAnswer sends a request and compares the answer.
func (c *testCluster) wantAnswer(node, verb, id, body, want string) {
	c.t.Helper()
	answer, err := c.ask(node, verb, id, body)
	if err != nil || string(answer) != want {
		c.t.Errorf("%s %s at %s answers %s, %v, want %s", verb, body, node, answer, err, want)
	}
}

func (c *testCluster) cancelMany(node, id, body, want string) {
	c.t.Helper()
	c.wantAnswer(node, "item.cancel_many", id, body, want)
}

// A standby gets a request that cancels the matching items. The answer is lost, and the repetition answers how many items
// the request has canceled. It does not cancel items that were created since.
func TestCancelManyCancelsWhatMatches(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		c.createItems("Wrong list", 2500)
		c.createItems("right", 30)
		c.cancelMany("b", "", `{"name":"wrong","dry_run":true}`, `{"matched":2500,"canceled":0}`)
		c.onForward = func(*nats.Msg, int) (bool, bool) { return true, false }
		if answer, err := c.ask("b", "item.cancel_many", "once", `{"name":"wrong"}`); !api.Is(err, api.Timeout) {
			t.Errorf("without an answer of the leader: got %s, %v, want %s", answer, err, api.Timeout)
		}
		c.onForward = nil
		c.must("a", "item.create", "", `{"name":"wrong again",`+inAnHour+`}`)
		c.cancelMany("c", "once", `{"name":"wrong"}`, `{"matched":2500,"canceled":2500}`)
		c.cancelMany("c", "", `{"status":"Queued","dry_run":true}`, `{"matched":31,"canceled":0}`)
		c.cancelMany("c", "", fmt.Sprintf(`{"ids":["sci_r%021d","sci_r%021d"]}`, 3, 30), `{"matched":2,"canceled":2}`)
		c.cancelMany("c", "", `{"ids":[]}`, `{"matched":0,"canceled":0}`)
		if _, err := c.ask("a", "item.cancel_many", "once", `{"name":"right"}`); !api.Is(err, api.Conflict) {
			t.Errorf("another request with the same id: error %v, want %s", err, api.Conflict)
		}
		c.checkLog()
	})
}

// lateItem is an item of newSlowCluster that a bulk change reaches in its second commit.
const lateItem = "sci_l000000000000000000700"

// newSlowCluster starts the nodes a, b and c with 2,500 late items. From now on, a and c need more than a second to store a
// commit.
func newSlowCluster(t *testing.T) *testCluster {
	c := newTestCluster(t)
	var log faultyLog
	c.start("a", log.faults())
	c.start("b", memlog.Faults{})
	c.start("c", log.faults())
	c.heartbeat()
	c.createFunction()
	c.createItems("late", 2500)
	log.set(func() { log.appendFault = memlog.Fault{Kind: memlog.Delayed, Delay: 1300 * time.Millisecond} })
	return c
}

// The time is over before all items are moved. Others change one meanwhile, and create one. The repeated request goes on: it
// moves each item that matched from the beginning, once, and none that is new.
func TestARepeatedUpdateManyGoesOn(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newSlowCluster(t)
		defer c.stop()
		go func() {
			time.Sleep(100 * time.Millisecond)
			c.must("a", "item.update", "", `{"id":"`+lateItem+`","run_date_time":"2000-01-05T01:00:00Z"}`)
		}()
		const move = `{"name":"late","set":{"by":"1d"}}`
		c.wantAnswer("b", "item.update_many", "once", move, `{"matched":2500,"updated":1999}`)
		added := c.must("a", "item.create", "", `{"name":"later",`+inAnHour+`}`)
		c.must("a", "item.update", "", `{"id":"`+added+`","priority":1}`)
		c.wantAnswer("b", "item.update_many", "once", move, `{"matched":2500,"updated":2500}`)
		for due, n := range map[string]int{"01": 1, "02": 2499, "06": 1} {
			c.wantAnswer("b", "item.count", "", fmt.Sprintf(`{"due_after":"2000-01-%sT00:00:00Z","due_before":"2000-01-%sT02:00:00Z"}`, due, due), fmt.Sprintf(`{"count":%d}`, n))
		}
		c.checkLog()
	})
}

// Between two requests, others edit an item that the first one has selected, and move one out of the filter.
func TestAnUpdateManyNoticesChangesBetweenItsRequests(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newSlowCluster(t)
		defer c.stop()

		const move = `{"name":"late","set":{"by":"1d"}}`
		c.wantAnswer("b", "item.update_many", "once", move, `{"matched":2500,"updated":2000}`)

		c.must("a", "item.update", "", `{"id":"sci_l000000000000000001600","priority":1}`)
		c.must("a", "item.update", "", `{"id":"sci_l000000000000000001601","name":"spared"}`)
		c.wantAnswer("b", "item.update_many", "once", move, `{"matched":2500,"updated":2498}`)
		c.wantAnswer("b", "item.update_many", "once", move, `{"matched":2499,"updated":2499}`)

		c.wantAnswer("b", "item.count", "", `{"due_after":"2000-01-02T00:00:00Z","due_before":"2000-01-02T02:00:00Z"}`, `{"count":2499}`)
		c.checkLog()
	})
}

// Between two requests, somebody creates more than a chunk of items, and moves all items. More than a chunk of the old ones
// is left for the first change. It ends only when it has moved these, and it moves no new one.
func TestAnUpdateManyFinishesAfterAnotherHasMovedItsItems(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newSlowCluster(t)
		defer c.stop()
		c.createItems("also late", 600)

		const move = `{"name":"late","set":{"by":"1d"}}`
		c.wantAnswer("b", "item.update_many", "once", move, `{"matched":3100,"updated":2000}`)

		c.createItems("new and late", 1001)
		c.finishUpdateMany("other", `{"name":"late","set":{"by":"2d"}}`)

		if got := c.finishUpdateMany("once", move); got.Matched != 3100 || got.Updated != 3100 {
			t.Errorf("the first change ends with %+v, want 3100 of 3100", got)
		}
		c.wantAnswer("b", "item.count", "", `{"due_after":"2000-01-04T00:00:00Z","due_before":"2000-01-04T02:00:00Z"}`, `{"count":3100}`)
		c.wantAnswer("b", "item.count", "", `{"due_before":"2000-01-04T00:00:00Z"}`, `{"count":1001}`)
	})
}

// finishUpdateMany repeats a request as clients do: while items are left, and it makes progress.
func (c *testCluster) finishUpdateMany(id, body string) (total api.UpdatedMany) {
	c.t.Helper()

	for {
		before := total.Updated

		answer, err := c.ask("b", "item.update_many", id, body)
		if err != nil || json.Unmarshal(answer, &total) != nil {
			c.t.Fatalf("item.update_many %s answers %s, %v", body, answer, err)
		}

		if total.Updated == total.Matched || total.Updated == before {
			return total
		}
	}
}

// Somebody cancels a matching item first. cancel_many does not count it as canceled.
func TestCancelManyCountsOnlyItsOwnItems(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newSlowCluster(t)
		defer c.stop()
		go func() {
			time.Sleep(100 * time.Millisecond)
			c.must("a", "item.cancel", "", `{"id":"`+lateItem+`"}`)
		}()
		c.cancelMany("b", "", `{"name":"late"}`, `{"matched":2500,"canceled":1999}`)
		c.checkLog()
	})
}

// A node is elected late in the time of a bulk change. It answers in time how much it has done.
func TestABulkChangeEndsInTimeAfterAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSlowCluster(t)
		defer c.stop()
		c.kill("a")
		go func() {
			time.Sleep(time.Second)
			c.elect("c")
		}()
		c.cancelMany("b", "once", `{"name":"late"}`, `{"matched":2500,"canceled":1000}`)
		c.checkLog()
	})
}

// cancel_many refuses a request without a filter or with an invalid one, so that nothing is canceled by accident.
func TestCancelManyNeedsAValidFilter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		c.start("a", memlog.Faults{})
		c.heartbeat()
		c.createFunction()
		c.createItems("item", 3)
		for body, want := range map[string]string{
			``:                              "needs a filter",
			`{"reason":"all"}`:              "needs a filter",
			`{"name":""}`:                   "name is empty",
			`{"status":"Completed"}`:        "only Queued items",
			`{"function":"none"}`:           `there is no function "none"`,
			`{"due_before":"soon"}`:         "due_before",
			`{"name":"item","limit":1}`:     "limit",
			`{"name":"item","due_befor":0}`: "due_befor",
		} {
			if _, err := c.ask("a", "item.cancel_many", "", body); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("cancel_many %s: error %v, want %q", body, err, want)
			}
		}
		c.cancelMany("a", "", `{"status":"Queued"}`, `{"matched":3,"canceled":3}`)
	})
}

// listItems returns up to a thousand items.
func (c *testCluster) listItems(node string) []api.Item {
	c.t.Helper()
	answer, refusal := c.ask(node, "item.list", "", `{"limit":1000}`)
	var page api.Page[api.Item]
	if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
		c.t.Fatal(refusal, err)
	}
	return page.Records
}

// dueTimes counts the items by name and due time.
func (c *testCluster) dueTimes(node string) string {
	c.t.Helper()
	times := map[string]int{}
	for _, i := range c.listItems(node) {
		times[i.Name+" "+strings.TrimSuffix(i.RunDateTime.String(), ":00.000Z")]++
	}
	return fmt.Sprint(times)
}

// One request moves each matching item once, although it is repeated.
func TestUpdateManyMovesEachItemOnce(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		c.createItems("late", 300)
		c.createItems("other", 20)
		move := func(node, id, body, want string) {
			t.Helper()
			c.wantAnswer(node, "item.update_many", id, body, want)
		}
		move("b", "", `{"name":"late","set":{"by":"1d"},"dry_run":true}`, `{"matched":300,"updated":0}`)
		move("b", "once", `{"name":"late","set":{"by":"1d"}}`, `{"matched":300,"updated":300}`)
		move("c", "once", `{"name":"late","set":{"by":"1d"}}`, `{"matched":300,"updated":300}`)
		if got, want := c.dueTimes("a"), "map[late 2000-01-02T01:00:300 other 2000-01-01T01:00:20]"; got != want {
			t.Errorf("the items are due at %s, want %s", got, want)
		}
		move("a", "", `{"name":"late","set":{"by":"-90m"}}`, `{"matched":300,"updated":300}`)
		move("a", "", `{"status":"Queued","set":{"run_date_time":"2000-01-01T23:30:00Z"}}`, `{"matched":20,"updated":20}`) // the others are due at that time already
		if got, want := c.dueTimes("a"), "map[late 2000-01-01T23:30:300 other 2000-01-01T23:30:20]"; got != want {
			t.Errorf("the items are due at %s, want %s", got, want)
		}
		c.must("a", "user.create", "", `{"id":"ann"}`)
		if answer, _, err := c.nodes["b"].Ask(t.Context(), "item.update_many", "ann", "", []byte(`{"name":"late","set":{"by":"1d"}}`)); string(answer) != `{"matched":0,"updated":0}` {
			t.Errorf("ann, who has no items, moves items of others: %s, %v", answer, err)
		}
		for body, field := range map[string]string{
			`{"set":{"by":"1h"}}`: "", `{"name":"late"}`: "set", `{"name":"late","set":{"by":"soon"}}`: "set.by", `{"name":"late","set":{"by":"0s"}}`: "set.by",
			`{"name":"late","set":{"run_date_time":"soon"}}`: "set.run_date_time", `{"name":"late","set":{"by":"1h","run_date_time":"2001-01-01T00:00:00Z"}}`: "set.by",
			`{"status":"Failed","set":{"by":"1h"}}`: "status", `{"name":"late","set":{"name":"x"}}`: "set.name",
		} {
			if answer, err := c.ask("a", "item.update_many", "", body); err == nil || api.FieldOf(err) != field {
				t.Errorf("update_many %s answers %s, %v, want an error in the field %q", body, answer, err, field)
			}
		}
		c.checkLog()
	})
}
