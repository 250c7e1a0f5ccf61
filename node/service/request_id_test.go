package service

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/memlog"
)

// write is a request that changes something. If it changes an existing record, setupVerb and setupBody create that
// record, and $x in body is its id.
type write struct{ verb, body, setupVerb, setupBody string }

// writes has a request of each verb that changes something. # is replaced with a number, so that names are unique.
var writes = []write{
	{"function.create", `{"name":"f#","code":"pass"}`, "", ""},
	{"function.update", `{"id":"$x","description":"new"}`, "function.create", `{"name":"f#","code":"pass"}`},
	{"function.delete", `{"id":"$x"}`, "function.create", `{"name":"f#","code":"pass"}`},
	{"function.run", `{"id":"hello","data":{"n":#}}`, "", ""},
	{"user.create", `{"id":"u#"}`, "", ""},
	{"user.update", `{"id":"$x","name":"new"}`, "user.create", `{"id":"u#"}`},
	{"user.delete", `{"id":"$x"}`, "user.create", `{"id":"u#"}`},
	{"automation.create", `{"name":"a#","steps":[{"name":"one","function":"hello"}]}`, "", ""},
	{"automation.update", `{"id":"$x","description":"new"}`, "automation.create", `{"name":"a#","steps":[{"name":"one","function":"hello"}]}`},
	{"automation.delete", `{"id":"$x"}`, "automation.create", `{"name":"a#","steps":[{"name":"one","function":"hello"}]}`},
	{"trigger.create", `{"name":"t#","cron_schedule":"0 0 1 1 *","function":"hello"}`, "", ""},
	{"trigger.update", `{"id":"$x","name":"new"}`, "trigger.create", `{"name":"t#","cron_schedule":"0 0 1 1 *","function":"hello"}`},
	{"trigger.pause", `{"id":"$x"}`, "trigger.create", `{"name":"t#","cron_schedule":"0 0 1 1 *","function":"hello"}`},
	{"trigger.resume", `{"id":"$x"}`, "trigger.create", `{"name":"t#","cron_schedule":"0 0 1 1 *","function":"hello","active":false}`},
	{"trigger.run", `{"id":"$x"}`, "trigger.create", `{"name":"t#","cron_schedule":"0 0 1 1 *","function":"hello"}`},
	{"trigger.delete", `{"id":"$x"}`, "trigger.create", `{"name":"t#","cron_schedule":"0 0 1 1 *","function":"hello"}`},
	{"trigger.backfill", `{"id":"$x","from":"1998-01-01"}`, "trigger.create", `{"name":"t#","cron_schedule":"0 0 1 1 *","function":"hello"}`},
	{"limit.create", `{"name":"l#","functions":["$x"],"concurrency":1}`, "function.create", `{"name":"f#","code":"pass"}`},
	{"calendar.update", `{"id":"$x","closed":["sun"]}`, "calendar.create", `{"name":"c#"}`},
	{"item.create", `{"name":"i#",` + inAnHour + `}`, "", ""},
	{"item.create_many", `{"items":[{"name":"i#",` + inAnHour + `},{"name":"j#",` + inAnHour + `}]}`, "", ""},
	{"item.update", `{"id":"$x","priority":3}`, "item.create", `{"name":"i#",` + inAnHour + `}`},
	{"item.cancel", `{"id":"$x"}`, "item.create", `{"name":"i#",` + inAnHour + `}`},
	{"run.cancel", `{"id":"$x"}`, "function.run", `{"id":"hello"}`},
}

// prepareBody returns the body of a write. It first creates the record that the write needs.
func (c *testCluster) prepareBody(node string, w write, number int) string {
	c.t.Helper()
	numbered := func(s string) string { return strings.ReplaceAll(s, "#", fmt.Sprint(number)) }
	body := numbered(w.body)
	if w.setupVerb != "" {
		body = strings.ReplaceAll(body, "$x", c.must(node, w.setupVerb, "", numbered(w.setupBody)))
	}
	return body
}

// lastSeq returns the sequence of the last commit.
func (c *testCluster) lastSeq() uint64 {
	c.t.Helper()
	shortPause()
	info, err := c.log.Info(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	return info.LastSeq
}

// A request with a used id is a repetition or a conflict, for each pair of verbs and at each node, also after an election. A
// repetition gets the first answer, any other request the error conflict. Neither stores anything.
func TestARequestIDIsUsedForOneRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		nodes, number := []string{"a", "b", "c"}, 0
		for _, first := range writes {
			id := "used for " + first.verb
			id = strings.ReplaceAll(id, " ", "-")
			number++
			c.heartbeat()
			body := c.prepareBody("a", first, number)
			answer, err := c.ask(nodes[number%3], first.verb, id, body)
			if err != nil {
				t.Fatalf("%s: %v", first.verb, err)
			}
			c.elect(nodes[number%2])
			for _, second := range writes {
				number++
				c.heartbeat()
				other := c.prepareBody("a", second, number)
				before := c.lastSeq()
				_, err := c.ask(nodes[number%3], second.verb, id, other)
				if !api.Is(err, api.Conflict) || api.FieldOf(err) != api.HeaderRequestID {
					t.Errorf("%s with the id of %s: error %v, want %s", second.verb, first.verb, err, api.Conflict)
				}
				if after := c.lastSeq(); after != before {
					t.Errorf("%s with the id of %s stored something", second.verb, first.verb)
				}
			}
			before := c.lastSeq()
			for _, node := range nodes {
				again, err := c.ask(node, first.verb, id, body)
				if err != nil || string(again) != string(answer) && first.verb != "function.run" && first.verb != "trigger.run" {
					t.Errorf("%s, repeated at %s, answers %s, %v, want %s", first.verb, node, again, err, answer)
				}
			}
			if after := c.lastSeq(); after != before {
				t.Errorf("the repetition of %s stored something", first.verb)
			}
		}
		c.checkLog()
	})
}

func TestADryRunWithAUsedRequestIDIsAConflict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		trigger := c.must("a", "trigger.create", "used", `{"name":"t","cron_schedule":"0 0 1 1 *","function":"hello"}`)
		for verb, fields := range map[string]string{
			"trigger.backfill": `"id":"` + trigger + `","from":"1998-01-01"`,
			"history.set":      `"keep":"90d"`,
			"item.cancel_many": `"function":"hello"`,
			"item.update_many": `"function":"hello","set":{"by":"1h"}`,
			"run.cancel_many":  `"function":"hello"`,
			"run.retry_many":   `"function":"hello","status":"Failed"`,
		} {
			body := `{"dry_run":true,` + fields + `}`
			if _, err := c.ask("a", verb, "new", body); err != nil {
				t.Errorf("%s with a new id: %v", verb, err)
			}
			if _, err := c.ask("a", verb, "used", body); !api.Is(err, api.Conflict) {
				t.Errorf("%s with a used id: error %v, want %s", verb, err, api.Conflict)
			}
		}
	})
}

// A node that lags behind the log is elected. It knows the request ids that the former leader has seen.
func TestTheNextLeaderKnowsAUsedRequestID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.start("b", memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return 300 * time.Millisecond }})
		c.createFunction()
		item := c.must("a", "item.create", "", `{"name":"one",`+inAnHour+`}`)
		c.must("a", "user.create", "1", `{"id":"ann"}`)
		c.elect("b")
		if _, err := c.ask("b", "item.cancel", "1", `{"id":"`+item+`"}`); !api.Is(err, api.Conflict) {
			t.Errorf("item.cancel with the id of user.create: error %v, want %s", err, api.Conflict)
		}
	})
}

// Two users send requests with the same id at the same time. Each request is carried out once.
func TestRequestIDsOfUsersAreSeparate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		c.must("a", "user.create", "", `{"id":"ann","is_superuser":true}`)
		answers := make(chan string)
		for n := range 8 {
			go func() {
				user, node := []string{api.Admin, "ann"}[n%2], []string{"a", "b"}[n/4]
				answer, _, err := c.nodes[node].Ask(t.Context(), "item.create", user, "1", []byte(`{"name":"of-`+user+`",`+inAnHour+`}`))
				if err != nil {
					answer = []byte(err.Error())
				}
				answers <- user + ulids.FindString(string(answer))
			}()
		}
		ids := map[string]bool{}
		for range 8 {
			ids[<-answers] = true
		}
		if all := c.countByName("b", "item"); len(ids) != 2 || all["of-admin"] != 1 || all["of-ann"] != 1 {
			t.Errorf("the items are %v and the answers name %v, want one item for each user", all, ids)
		}
	})
}

func TestARequestIDCanBeReusedAfterTenMinutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		run := c.must("a", "function.run", "nightly", `{"id":"hello"}`)
		time.Sleep(9 * time.Minute)
		if again := c.must("a", "function.run", "nightly", `{"id":"hello"}`); again != run {
			t.Error("after nine minutes the function runs again, want the first run")
		}
		time.Sleep(2 * time.Minute)
		if again := c.must("a", "function.run", "nightly", `{"id":"hello"}`); again == run {
			t.Error("after eleven minutes the answer is the first run, want a new one")
		}
		c.must("a", "user.create", "nightly2", `{"id":"ann"}`)
		c.checkLog()
	})
}

// The digest of a request depends on its content, not on spaces, the order of fields or the wait.
func TestDigest(t *testing.T) {
	digestOf := func(body string) string {
		r, _, err := new(Service).newRequest("function.run", api.Admin, "1", command.ReadBody([]byte(body)))
		if err != nil {
			t.Fatal(err)
		}
		return r.digest
	}
	original := digestOf(`{"id":"f","data":{"a":1,"b":[2]}}`)
	for body, same := range map[string]bool{
		` { "data" : {"b":[2],"a":1}, "id":"f" }`:          true,
		`{"id":"f","data":{"a":1,"b":[2]},"wait":"30s"}`:   true,
		`{"id":"f","data":{"a":1,"b":[3]}}`:                false,
		`{"id":"f","data":{"a":1,"b":[2]},"x":"30s"}`:      false,
		`{"id":"f","data":{"a":1,"b":[2],"wait":"30s"}}`:   false,
		`{"id":"f","data":{"a":9007199254740993,"b":[2]}}`: false,
		`{"id":"f","data":{"a":1,"b":[2]}`:                 false,
	} {
		if (digestOf(body) == original) != same {
			t.Errorf("the digest of %s equals that of the original: %v, want %v", body, !same, same)
		}
	}
	if digest("x.get", nil) != digest("x.get", []byte("{}")) || digest("x.get", nil) == digest("x.list", nil) {
		t.Error("want the same digest for no body and an empty one, and another for another verb")
	}
	if want := "J-m66FQ4bSw"; original != want {
		t.Errorf("the digest is %s, but stored events have %s", original, want)
	}
}
