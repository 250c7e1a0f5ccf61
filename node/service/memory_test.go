package service

import (
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/service/budget"
)

// The decoder would complain about the first element of these lists.
func TestAListIsCountedBeforeItIsDecoded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()

		list := `[{"a":1,"a":1}` + strings.Repeat(",{}", 1000) + "]"
		for verb, field := range map[string]string{
			"automation.create": "steps", "automation.update": `st\u0065ps`, "rule.create": "cancel_on", "limit.create": "functions",
			"project.deploy": "changes", "item.create_many": "items", "message.send_many": "messages",
		} {
			_, err := c.ask("a", verb, "", `{"`+field+`":`+list+`}`)
			if err == nil || !strings.Contains(err.Error(), "1001") {
				t.Errorf("%s: got %v, want the length of the list", verb, err)
			}
		}

		for _, broken := range []string{`{"items`, `{"items"`, `{"items":[[`, `{"\x":`, `{`} {
			if _, err := command.Decode[api.ItemsInput]([]byte(broken + strings.Repeat(",", 1000))); !api.Is(err, api.Invalid) {
				t.Errorf("%s: got %v", broken, err)
			}
		}
	})
}

func TestAFullPoolRefusesTheCallerWithMostMessages(t *testing.T) {
	pool := budget.New().Messages
	queue := newTestWorkers(0)
	evicted := 0
	send := func(caller string, size int) bool {
		c, err := charged(call{caller: caller, size: size, refuse: func(bool) { evicted++ }}, pool, queue.workers)
		if err == nil {
			queue.take(c)
		}
		return err == nil
	}

	for range 50 {
		send("greedy", api.RequestBytesMax)
	}
	if send("greedy", api.RequestBytesMax) || !send("ann", 100) || evicted != 0 {
		t.Errorf("want only the large request refused, and none evicted; got %d", evicted)
	}
	if !send("ann", api.RequestBytesMax) || evicted != 1 {
		t.Errorf("want one request evicted for another caller; got %d", evicted)
	}

	queue.close()
	if pool.TryTake(math.MaxInt) == nil {
		t.Error("refused requests keep their memory")
	}
}

func TestRequestsNeedMemoryUntilTheyWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.must("a", "function.create", "", `{"name":"f","code":"def execute(current_user, **data): pass"}`)
		item := `{"name":"i","function":"f","run_date_time":"2999-01-01T00:00:00Z","data":{"a":"` + strings.Repeat(",", 20_000) + `"}`
		send := func() {
			m := &nats.Msg{Subject: "belfry.api.admin.item.create", Data: []byte(item + `,"wait":"1m"}`)}
			c.leader.answer("item.create", "", m, c.leader.overNATS(m.Subject, ""))
		}

		go send()
		time.Sleep(time.Second)
		all, err := c.leader.cfg.Budget.Delivery(t.Context(), api.HookBatchBytesMax)
		if err != nil {
			t.Errorf("beside a long wait: %v", err)
		}

		send()
		if _, err := c.ask("b", "item.create", "", item+"}"); err == nil || api.OutcomeOf(err) == api.Rejected {
			t.Errorf("a forwarded request without memory: %v", err)
		}

		time.Sleep(time.Minute)
		all.Release()
		if count, err := c.ask("a", "item.count", "", "{}"); !strings.Contains(string(count), `"count":1`) {
			t.Errorf("got %s, %v, want only the first item", count, err)
		}
	})
}
