package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// costly is a true condition that takes more work than a turn. It pays for texts, which take little time.
var costly = fmt.Sprintf(`"when":"count(1..1300, lower('%s') != '') > 0"`, strings.Repeat("x", 1900))

// withCostlyRule runs a test with two nodes and a rule that makes an item for each message. Appends of a take 100 ms.
func withCostlyRule(t *testing.T, subject string, test func(c *testCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		c.start("a", memlog.Faults{BeforeAppend: func(string, string) memlog.Fault {
			return memlog.Fault{Kind: memlog.Delayed, Delay: 100 * time.Millisecond}
		}})
		c.start("b", memlog.Faults{})
		c.heartbeat()
		c.createFunction()
		c.must("a", "rule.create", "", `{"name":"r","subject":"`+subject+`","after":"1d","function":"hello",`+costly+`}`)
		test(c)
		c.checkLog()
	})
}

// numbers returns the messages with the numbers from and up to, and these numbers as wantNumbers takes them.
func numbers(from, to int) (request, want string) {
	var messages []string
	for n := from; n < to; n++ {
		messages, want = append(messages, fmt.Sprintf(`{"subject":"a","data":{"n":%d}}`, n)), want+fmt.Sprintf(`{"n":%d}`, n)
	}
	return `{"messages":[` + strings.Join(messages, ",") + `]}`, want
}

// storedMessages returns the data of all messages, in the order of the log.
func (c *testCluster) storedMessages() (all string) {
	c.eachCommit(func(m eventlog.Message) {
		events, _ := eventlog.Decode(m.Body)
		for _, e := range events {
			if sent, is := e.Data.(*eventlog.MessageSent); is {
				all += string(sent.Data)
			}
		}
	})
	return all
}

func TestCostlyMessagesAreStoredOnceAndInOrder(t *testing.T) {
	request, want := numbers(0, 8)
	for name, meanwhile := range map[string]func(c *testCluster){
		"another caller comes in between": func(c *testCluster) {
			c.must("a", "user.create", "", `{"id":"bob"}`)
			if got := c.storedMessages(); got == want {
				c.t.Error("the other caller has waited for all messages")
			}
		},
		"the request is repeated meanwhile": func(c *testCluster) { c.must("a", "message.send_many", "mine", request) },
		"another node is elected":           func(c *testCluster) { c.elect("b") },
		"the leader dies":                   func(c *testCluster) { c.kill("a"); c.elect("b") },
	} {
		t.Run(name, func(t *testing.T) {
			withCostlyRule(t, "a", func(c *testCluster) {
				var caller sync.WaitGroup
				caller.Go(func() {
					if _, err := c.ask("b", "message.send_many", "mine", request); err != nil {
						c.t.Error(err)
					}
				})
				time.Sleep(250 * time.Millisecond)
				if got := c.storedMessages(); got == "" || got == want {
					c.t.Errorf("the messages %s are stored at first, want some", got)
				}
				meanwhile(c)
				caller.Wait()
				if got := c.storedMessages(); got != want {
					c.t.Errorf("the messages %s are stored, want %s", got, want)
				}
			})
		})
	}
}

// Without an id, the next leader could not know which messages are stored.
func TestAFailoverAmidCostlyMessagesLeavesTheirOutcomeUnknown(t *testing.T) {
	withCostlyRule(t, "a", func(c *testCluster) {
		request, all := numbers(0, 8)
		time.AfterFunc(250*time.Millisecond, func() { c.elect("b") })
		if _, err := c.ask("a", "message.send_many", "", request); !api.Is(err, api.Timeout) || !strings.HasPrefix(all, c.storedMessages()) {
			c.t.Errorf("got %v and the messages %s, want a timeout and the first ones", err, c.storedMessages())
		}
	})
}

func TestTheAnswerNamesTheMessagesThatFoundNoTime(t *testing.T) {
	setting.Long(t)
	withCostlyRule(t, "a", func(c *testCluster) {
		request, all := numbers(0, 40)
		for _, leftOver := range []bool{true, false} {
			answer, err := c.ask("b", "message.send_many", "mine", request)
			var sent api.SentMany
			_ = json.Unmarshal(answer, &sent)
			done := 0
			for _, one := range sent.Results {
				if one.Error == nil {
					done++
				} else if one.Error.Code != api.Unavailable {
					c.t.Errorf("got %v, want unavailable", one.Error)
				}
			}
			if _, want := numbers(0, done); err != nil || c.storedMessages() != want || (want != all) != leftOver {
				c.t.Fatalf("got %v, %d results without an error, and the messages %s", err, done, c.storedMessages())
			}
		}
	})
}

func TestBulkRequestsThatMeetCostlyRulesAreCutIntoTurns(t *testing.T) {
	withCostlyRule(t, "belfry.feed.item.>", func(c *testCluster) {
		item := `{"name":"mine",` + inAnHour + `}`
		for _, r := range [][2]string{{"item.create_many", `{"items":[` + strings.Repeat(item+",", 4) + item + `]}`}, {"item.cancel_many", `{"name":"mine"}`}} {
			before := c.leader.cfg.Scheduler.LastSeq()
			answer, err := c.ask("a", r[0], r[0], r[1])
			if commits := c.leader.cfg.Scheduler.LastSeq() - before; err != nil || commits != 5 || strings.Contains(string(answer), `"error":{`) {
				c.t.Errorf("%s has taken %d commits, want one for each of 5 items: %s %v", r[0], commits, answer, err)
			}
		}
		if names := c.countByName("a", "item"); names["mine"] != 5 || names["r"] != 10 {
			c.t.Errorf("got the items %v, want 5, and two of the rule for each", names)
		}
	})
}
