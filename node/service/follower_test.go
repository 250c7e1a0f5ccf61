package service

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/query"
)

// eventPage is an api.AuditPage with decoded events.
type eventPage struct {
	Events       []api.Event   `json:"events"`
	Next         string        `json:"next"`
	HistorySince eventlog.Time `json:"history_since"`
}

func (p eventPage) keys() (keys []string) {
	for _, e := range p.Events {
		keys = append(keys, e.Key)
	}
	return keys
}

// eventPage asks a node for events as admin. token is the id of a token, or "".
func (c *testCluster) eventPage(node, token, request string) (page eventPage) {
	c.t.Helper()
	answer, _, err := c.nodes[node].Ask(protocol.WithToken(c.t.Context(), token), "audit.events", api.Admin, "", []byte(request))
	if err == nil {
		err = json.Unmarshal(answer, &page)
	}
	if err != nil {
		c.t.Errorf("audit.events %s at %s: %v", request, node, err)
	}
	return page
}

// awaitPage returns once the request waits.
func (c *testCluster) awaitPage(node, token, request string) <-chan eventPage {
	page := make(chan eventPage, 1)
	go func() { page <- c.eventPage(node, token, request) }()
	synctest.Wait()
	return page
}

// cancelKeyed makes an outcome.
func (c *testCluster) cancelKeyed(node, function, key string) {
	c.t.Helper()
	id := c.must(node, "item.create", "", fmt.Sprintf(`{"name":"n","function":%q,"key":%q,"after":"1h"}`, function, key))
	c.must(node, "item.cancel", "", `{"id":"`+id+`"}`)
}

// withShop starts three nodes with the functions hello and shop.mail, and a token for shop.*.
func withShop(t *testing.T, test func(t *testing.T, c *testCluster, token string)) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()

		c.createFunction()
		c.must("a", "function.create", "", `{"name":"shop.mail","code":"pass"}`)
		test(t, c, c.must("a", "user.token_create", "", `{`+forShop+`}`))
	})
}

func TestAnOutcomeNamesItsWork(t *testing.T) {
	tell(t, map[string]story{
		"with the current name of its function": `
			item.create {"name":"n","function":"hello","key":"order/7","after":"1h"} => {"function":{"id":"$f"}}
			item.cancel {"key":"order/7"} => {}
			audit.events {"entity":"item"} => {"events":[{"function":null,"key":null},{"function":"hello","functionid":"$f","key":"order/7","trigger":null}]}
			function.update {"id":"hello","name":"greet"} => {}
			audit.events {"function":"greet"} => {"events":[{"function":"greet"}]}
			function.delete {"id":"greet"} => {}
			audit.events {"function":"$f"} => {"events":[{"function":"greet"}]}`,
		"with the key of its original": `
			function.run {"id":"hello","key":"order/7"} => {"id":"$r"}
			run.cancel {"id":"$r"} => {}
			run.retry {"id":"$r"} => {"id":"$again"}
			run.cancel {"id":"$again"} => {}
			audit.events {"key":"order/7"} => {"events":[{"subject":"$r","key":"order/7"},{"subject":"$again","key":"order/7"}]}`,
		"with a key that has no number": `
			rule.create {"name":"r","subject":"s","key":"k","again":"add","after":"1h","function":"hello"} => {}
			message.send {"subject":"s"} => {}
			message.send {"subject":"s"} => {}
			item.list {"key":"k~2"} => {"records":[{"id":"$second","key":"k~2"}]}
			item.cancel {"id":"$second"} => {}
			audit.events {"key":"k"} => {"events":[{"subject":"$second","key":"k"}]}`,
		"with its schedule": `
			trigger.create {"name":"t","key":"customer/4","function":"hello","cron_schedule":"0 9 1 1 *"} => {"id":"$t"}
			trigger.run {"id":"$t"} => {"id":"$r"}
			run.cancel {"id":"$r"} => {}
			run.retry {"id":"$r"} => {"id":"$again"}
			run.cancel {"id":"$again"} => {}
			audit.events {"key":"customer/*"} => {"events":[{"subject":"$r","trigger":"$t","triggerkey":"customer/4","key":null},{"subject":"$again","triggerkey":"customer/4"}]}
			trigger.delete {"id":"$t"} => {}
			audit.events {"function":"hello"} => {"events":[{"trigger":"$t","triggerkey":null},{"trigger":"$t"}]}`,
		"only to roles that see keys": `
			user.set_role {"id":"bob","role":"viewer"} => {}
			bob:audit.events {"key":"order/*"} => forbidden
			bob:audit.events {"wait":"1s"} => forbidden`,
		"and a filter that can match nothing is refused": `
			audit.events {"function":"missing"} => not_found function
			audit.events {"function":"hello","entity":"function"} => invalid entity
			audit.events {"key":"k","verbs":["completed","created"]} => invalid verbs
			audit.events {"wait":"soon"} => invalid wait
			audit.events {"wait":"1s","newest":true} => invalid wait
			audit.events {"wait":"1s","until":"2100-01-01T00:00:00Z"} => invalid wait
			audit.events {"wait":"1s","after":"99999"} => invalid after`,
	})
}

func TestTheOutcomeOfACallNamesItsCaller(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.call("hello", 1, `{}`)
		r.testCluster.complete(r.called()[0].id)

		r.tell(`audit.events {"function":"hello"} => {"events":[{"calledby":"$r"}]}`)
	})
}

// Small pages end within the commit of the outcomes, which takes several looks at the state.
func TestPagesOfOutcomesHaveEachOneOnce(t *testing.T) {
	withShop(t, func(t *testing.T, c *testCluster, token string) {
		var items, want []string
		for n := range 200 {
			function := []string{"hello", "shop.mail"}[n%2]
			items = append(items, fmt.Sprintf(`{"name":"n","function":%q,"key":"%03d","after":"1h"}`, function, n))
			if function == "shop.mail" {
				want = append(want, fmt.Sprintf("%03d", n))
			}
		}
		c.tellLine(`item.create_many {"items":[`+strings.Join(items, ",")+`]} => {}`, nil)
		c.tellLine(`item.cancel_many {"status":"Queued"} => {"canceled":200}`, nil)

		for _, order := range []string{"", `,"newest":true`} {
			page := c.eventPage("b", token, `{"limit":37`+order+`}`)
			got := page.keys()
			for page.Next != "" {
				page = c.eventPage("b", token, fmt.Sprintf(`{"limit":37,"after":%q%s}`, page.Next, order))
				got = append(got, page.keys()...)
			}

			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("pages%s have the keys %q, want %q", order, got, want)
			}
		}
	})
}

func TestAFollowerWakesForItsOutcomeOnly(t *testing.T) {
	for _, tt := range []struct {
		name, filter string
		scoped       bool
	}{
		{name: "by key", filter: `"key":"mine/*",`},
		{name: "by function", filter: `"function":"shop.mail",`},
		{name: "by token", scoped: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			withShop(t, func(t *testing.T, c *testCluster, token string) {
				if !tt.scoped {
					token = ""
				}
				page := c.awaitPage("b", token, `{`+tt.filter+`"wait":"1m"}`)

				c.cancelKeyed("a", "hello", "other")
				c.must("a", "item.create", "", `{"name":"n","function":"shop.mail","key":"mine/1","after":"1h"}`)
				synctest.Wait()
				if len(page) != 0 {
					t.Fatalf("got %+v before the outcome", <-page)
				}

				c.must("a", "item.cancel", "", `{"key":"mine/1"}`)
				synctest.Wait() // no time passes
				if len(page) == 0 {
					t.Fatal("the follower still waits")
				}
				if got := (<-page).keys(); !slices.Equal(got, []string{"mine/1"}) {
					t.Errorf("got the keys %q, want mine/1", got)
				}
			})
		})
	}
}

func TestAWaitingFollowerGetsTheOutcomeOfANewFunctionInItsScope(t *testing.T) {
	withShop(t, func(t *testing.T, c *testCluster, token string) {
		page := c.awaitPage("b", token, `{"wait":"1m"}`)

		c.must("a", "function.create", "", `{"name":"shop.new","code":"pass"}`)
		c.cancelKeyed("a", "shop.new", "k")

		if got := (<-page).keys(); !slices.Equal(got, []string{"k"}) {
			t.Errorf("got the keys %q, want k", got)
		}
	})
}

func TestAnEmptyWaitMovesThePositionPastOtherEvents(t *testing.T) {
	withShop(t, func(t *testing.T, c *testCluster, token string) {
		old := c.eventPage("b", token, `{"wait":"0s"}`).Next
		waiting := c.awaitPage("b", token, `{"wait":"1m"}`)
		c.cancelKeyed("a", "hello", "other")

		page := <-waiting
		if want := fmt.Sprint(c.leader.cfg.Scheduler.LastSeq()); len(page.Events) != 0 || page.Next != want {
			t.Errorf("got %+v, want no events and the position %s", page, want)
		}

		c.mark()
		c.cut()
		c.tellLine(`audit.events {"function":"shop.mail","wait":"1m","after":"`+old+`"} => not_found after`, nil)
		if page := c.eventPage("b", token, `{"wait":"1m","after":"0"}`); page.HistorySince == 0 || page.Next == "" {
			t.Errorf("got %+v from the beginning, want history_since and a position", page)
		}
	})
}

func TestAFollowerGetsEachOutcomeOnceThroughAFailover(t *testing.T) {
	withShop(t, func(t *testing.T, c *testCluster, token string) {
		var got, want []string
		after := "0"
		for n, node := range []string{"a", "b", "c", "a", "c", "b", "c", "b"} {
			if n == 4 {
				c.kill("a")
				c.elect("b")
			}

			waiting := c.awaitPage(node, token, fmt.Sprintf(`{"after":%q,"wait":"1m"}`, after))
			want = append(want, fmt.Sprint("order/", n))
			c.cancelKeyed("c", "hello", "other")
			c.cancelKeyed("c", "shop.mail", want[n])

			page := <-waiting
			got = append(got, page.keys()...)
			after = page.Next
		}

		if !slices.Equal(got, want) {
			t.Errorf("got the keys %q, want %q", got, want)
		}
	})
}

func TestWaitingFollowersShareTheirReadsAndLeaveOtherWaitsAlone(t *testing.T) {
	withShop(t, func(t *testing.T, c *testCluster, token string) {
		log := &distantLog{Log: c.nodes["b"].cfg.Log}
		c.readFrom("b", log)
		request := fmt.Sprintf(`{"after":"%d","wait":"1m"}`, c.leader.cfg.Scheduler.LastSeq())

		var following sync.WaitGroup
		defer following.Wait()
		for range followersMax {
			following.Go(func() { c.eventPage("b", token, request) })
		}
		synctest.Wait()

		log.reads.Store(0)
		c.cancelKeyed("a", "hello", "other")
		synctest.Wait()
		if reads := log.reads.Load(); reads != 2 {
			t.Errorf("two commits cost %d reads of the log, want 2", reads)
		}

		if _, err := c.ask("b", "audit.events", "", request); !api.Is(err, api.Unavailable) {
			t.Errorf("one more follower gets %v, want unavailable", err)
		}
		c.must("b", "function.run", "", `{"id":"hello","wait":"1s"}`)
		c.eventPage("b", token, `{}`)
	})
}

// A feed reads the log beside the state, and may be ahead of it.
func TestADeliveryWaitsUntilTheStateHasItsCommit(t *testing.T) {
	withShop(t, func(t *testing.T, c *testCluster, token string) {
		deliver, err := c.nodes["b"].Delivery(protocol.WithToken(c.t.Context(), token), api.Admin, []byte(`{}`))
		if err != nil {
			t.Fatal(err)
		}

		const id = "sci_1234567890123456"
		seq := c.leader.cfg.Scheduler.LastSeq() + 2
		delivered := make(chan []query.Event)
		go func() {
			events, _ := deliver(c.t.Context(), seq, []query.Event{{Entity: "item", ID: id, Verb: "canceled", JSON: jsontext.Value(`{"a":1}`)}})
			delivered <- events
		}()
		synctest.Wait()

		c.must("a", "item.create", "", `{"id":"`+id+`","name":"n","function":"shop.mail","after":"1h"}`)
		c.must("a", "item.cancel", "", `{"id":"`+id+`"}`)

		if got := <-delivered; len(got) != 1 || !strings.HasPrefix(string(got[0].JSON), `{"a":1,"function":"shop.mail"`) {
			t.Errorf("got %+v, want the outcome with its function", got)
		}
	})
}
