package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// A standby gets a request for many items, and the first reply of the leader is lost. Each item is created once, and the
// results are in the order of the request. The repetition gets the same answer.
func TestCreateManyThroughAStandbyIsComplete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		for _, request := range []string{"", "many"} {
			body := `{"items":[`
			for n := range 30 {
				body += fmt.Sprintf(`{"name":"%s%d",%s},`, request, n, inAnHour)
			}
			body += `{"name":"bad"}]}`
			c.forwards = 0
			c.onForward = func(_ *nats.Msg, before int) (bool, bool) { return true, before > 0 }
			first, refusal := c.ask("b", "item.create_many", request, body)
			var answer manyAnswer
			if err := json.Unmarshal(first, &answer); refusal != nil || err != nil || len(answer.Results) != 31 {
				t.Fatalf("the answer is %s, %v, want 31 results", first, refusal)
			}
			for n, raw := range answer.Results {
				if name := field(t, raw, "name"); n < 30 && name != fmt.Sprint(request, n) || n == 30 && !strings.HasPrefix(string(raw), `{"error":`) {
					t.Errorf("the result %d is %s, want the item %s%d, or an error at 30", n, raw, request, n)
				}
			}
			if request != "" {
				c.wantAnswer("c", "item.create_many", request, body, string(first))
			}
		}
		all := c.countByName("a", "item")
		for name, n := range all {
			if n != 1 {
				t.Errorf("%d items are named %q, want 1", n, name)
			}
		}
		if len(all) != 60 {
			t.Errorf("there are %d names, want 60", len(all))
		}
		c.checkLog()
	})
}

// One of two items is refused, because its function does not exist. After the function was created, six repetitions of
// the request arrive at the same time. They create the missing item once.
func TestRepetitionsCreateTheMissingItemsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		c.start("a", memlog.Faults{BeforeRead: func() error { // so that all repetitions read the log at the same time
			time.Sleep(time.Millisecond)
			return nil
		}})
		c.start("b", memlog.Faults{})
		c.heartbeat()
		c.createFunction()
		body := `{"items":[{"name":"first",` + inAnHour + `},{"name":"rest","run_date_time":"2000-01-01T01:00:00Z","function":"later"}]}`
		if _, err := c.ask("a", "item.create_many", "many", body); err != nil {
			t.Fatal(err)
		}
		if all := c.countByName("a", "item"); len(all) != 1 {
			t.Fatalf("the items are %v, want only the first", all)
		}
		c.must("a", "function.create", "", `{"name":"later","code":"pass"}`)
		var requests sync.WaitGroup
		answers := make([]string, 6)
		for n := range answers {
			requests.Go(func() {
				answer, err := c.ask([]string{"a", "b"}[n%2], "item.create_many", "many", body)
				if err != nil {
					t.Error(err)
				}
				answers[n] = string(answer)
			})
		}
		requests.Wait()
		for _, answer := range answers {
			if answer != answers[0] {
				t.Errorf("two repetitions answer %s\nand %s, want the same", answers[0], answer)
			}
		}
		if all := c.countByName("a", "item"); all["first"] != 1 || all["rest"] != 1 {
			t.Errorf("the items are %v, want each once", all)
		}
		c.checkLog()
	})
}

// item.create_many answers which of its items existed before.
func TestCreateManyNamesExistingItems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		body := `{"items":[`
		for n := range 30 {
			body += fmt.Sprintf(`{"id":"sci_%016d","name":"n","data":{"a":1,"b":2},%s},`, n, inAnHour)
		}
		if _, refusal := c.ask("b", "item.create_many", "", strings.TrimSuffix(body, ",")+`]}`); refusal != nil {
			t.Fatal(refusal)
		}
		body = strings.ReplaceAll(body, `"a":1,"b":2`, `"b":2, "a":1`) // the order of fields does not matter
		raw, refusal := c.ask("c", "item.create_many", "", body+`{"name":"new",`+inAnHour+`}]}`)
		var answer manyAnswer
		if err := json.Unmarshal(raw, &answer); refusal != nil || err != nil || len(answer.Existing) != 30 || answer.Existing[29] != 29 {
			t.Errorf("the existing items are %v (%v, %v), want 0 to 29", answer.Existing, refusal, err)
		}
	})
}

// Allocations stand for processor time, which varies too much for a test. An item takes about 95, half of
// them for its rows in the store.
func TestCreateManyAllocatesLittle(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		const most = 120
		body := manyItems(c.createFunction())
		allocations := testing.AllocsPerRun(1, func() {
			if _, err := c.ask("a", "item.create_many", "", body); err != nil {
				t.Error(err)
			}
			c.must("a", "item.count", "", "{}") // waits for the store
		})
		if each := allocations / api.ManyMax; each > most {
			t.Errorf("an item takes %.0f allocations, want at most %d", each, most)
		}
	})
}
