package service

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// The leader carries out a forwarded change, and its reply is lost. The standby forwards the change again and answers with
// the result of the first time, also without a request id.
func TestAChangeWithALostReplyIsCarriedOutOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		trigger := c.must("a", "trigger.create", "", `{"name":"t","cron_schedule":"0 0 1 1 *","function":"hello"}`)
		for _, request := range []struct{ verb, body, entity string }{
			{"item.create", `{"name":"one",` + inAnHour + `}`, "item"},
			{"item.create_many", `{"items":[{"name":"two",` + inAnHour + `},{"name":"three",` + inAnHour + `}]}`, "item"},
			{"function.run", `{"id":"hello"}`, "run"},
			{"trigger.run", `{"id":"` + trigger + `"}`, "run"},
			{"trigger.create", `{"name":"t2","cron_schedule":"0 0 1 1 *","function":"hello"}`, "trigger"},
		} {
			existing := c.countByName("a", request.entity)
			c.forwards = 0
			c.onForward = func(_ *nats.Msg, before int) (bool, bool) { return true, before > 0 } // the first reply is lost
			if _, err := c.ask("b", request.verb, "", request.body); err != nil || c.forwards != 2 {
				t.Errorf("%s: error %v after %d forwards, want none after 2", request.verb, err, c.forwards)
			}
			for name, n := range c.countByName("a", request.entity) {
				if limit := existing[name] + 1; n > limit {
					t.Errorf("after %s there are %d records named %s, want at most %d", request.verb, n, name, limit)
				}
			}
		}
		c.checkLog()
	})
}

// With slow disks or a long distance, each answer of the leader takes longer than an attempt waits.
func TestAStandbyAcceptsALateAnswerOfTheLeader(t *testing.T) {
	for _, delay := range []time.Duration{1300 * time.Millisecond, 2500 * time.Millisecond, 3900 * time.Millisecond} {
		t.Run(delay.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a", "b")
				defer c.stop()
				c.createFunction()
				c.delayForwards(delay)

				c.must("b", "item.create", "", `{"name":"one",`+inAnHour+`}`)
				time.Sleep(delay) // the repetitions arrive

				if got := c.countByName("a", "item")["one"]; got != 1 {
					t.Errorf("there are %d items, want 1", got)
				}
			})
		})
	}
}

// A rejection is final once the leader has also rejected the repetitions.
func TestAStandbyAcceptsALateRejectionOfTheLeader(t *testing.T) {
	for _, delay := range []time.Duration{1300 * time.Millisecond, 2500 * time.Millisecond} {
		t.Run(delay.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a", "b")
				defer c.stop()
				c.createFunction()
				c.must("a", "item.create", "", `{"name":"one",`+inAnHour+`}`)
				c.delayForwards(delay)

				if _, err := c.ask("b", "function.delete", "", `{"id":"hello"}`); !api.Is(err, api.InUse) {
					t.Errorf("error %v, want %s", err, api.InUse)
				}
			})
		})
	}
}

// Each repetition would make another token, so a standby sends none to a leader that is only slow.
func TestASlowLeaderCreatesOneToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const delay = 1300 * time.Millisecond
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.must("a", "user.create", "", `{"id":"shop"}`)
		c.delayForwards(delay)

		c.must("b", "user.token_create", "", `{"id":"shop","name":"orders"}`)
		time.Sleep(delay)

		if list, err := c.ask("a", "user.token_list", "", `{"id":"shop"}`); err != nil || strings.Count(string(list), `"orders"`) != 1 {
			t.Errorf("user.token_list answers %s, %v, want one token", list, err)
		}
	})
}

// delayForwards lets each forwarded request arrive late.
func (c *testCluster) delayForwards(delay time.Duration) {
	c.onForward = func(*nats.Msg, int) (bool, bool) {
		time.Sleep(delay)
		return true, true
	}
}

// The leader does not answer a forwarded change, and then an error says that nothing was stored. The first attempt may still
// arrive and be carried out, so the answer is timeout.
func TestTheOutcomeAfterALostRequestIsUnknown(t *testing.T) {
	for name, test := range map[string]struct {
		verb, body string
		fail       func(c *testCluster, ofB *faultyLog)
		code       api.Code // if no request is lost
	}{
		"the leader rejects the repetition": {
			"item.create", `{"name":"x","run_date_time":"2000-01-01T01:00:00Z","function":"none"}`, func(*testCluster, *faultyLog) {}, api.NotFound,
		},
		"the disk of the leader is full": {
			"item.create", `{"name":"x",` + inAnHour + `}`, func(c *testCluster, _ *faultyLog) { c.leader.cfg.Scheduler.SetDiskFull(diskFull) }, api.Unavailable,
		},
		"the standby cannot read the log": {
			"item.update", `{"id":"one","name":"two"}`, func(c *testCluster, ofB *faultyLog) {
				c.leader.cfg.Scheduler.SetDiskFull(diskFull) // or else the repetition succeeds
				ofB.set(func() { ofB.readErr = errors.New("no leader") })
			}, api.Unavailable,
		},
	} {
		for lost, want := range map[bool]api.Code{true: api.Timeout, false: test.code} {
			t.Run(fmt.Sprint(name, ", lost ", lost), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newTestCluster(t, "a")
					defer c.stop()
					var ofB faultyLog
					c.start("b", ofB.faults())
					c.heartbeat()
					c.createFunction()
					c.must("a", "item.create", "", `{"name":"one",`+inAnHour+`}`)
					if lost {
						c.onForward = func(*nats.Msg, int) (bool, bool) {
							c.onForward = nil
							test.fail(c, &ofB)
							return false, false
						}
					} else {
						test.fail(c, &ofB)
					}
					if _, err := c.ask("b", test.verb, "", test.body); err == nil || api.AsError(err).Code != want {
						t.Errorf("error %v, want %s", err, want)
					}
				})
			})
		}
	}
}

// A node that does not lead refuses a forwarded request, and names the leader.
func TestAStandbyNamesTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		ctx, cancel := context.WithTimeout(t.Context(), deadline)
		defer cancel()
		r := &request{verb: "user.create", user: api.Admin, id: "1", body: command.ReadBody([]byte(`{"id":"ann"}`))}
		election, kept := c.nodes["b"].cfg.Scheduler.Election()
		if _, err := c.nodes["b"].peers.forward(ctx, kept, r, "c", election); !api.Is(err, api.Unavailable) || api.AsError(err).Owner != "a" {
			t.Errorf("the standby c answers with the error %+v, want %s, with a as the leader", err, api.Unavailable)
		}
	})
}

// A node that forwards function.run with a wait answers when the run has ended.
func TestAForwardedCallWaitsForTheEndOfItsRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		began := time.Now()
		go func() {
			time.Sleep(20 * time.Second)
			answer, _ := c.ask("b", "run.list", "", `{}`)
			var page api.Page[struct {
				ID string `json:"id"`
			}]
			if err := json.Unmarshal(answer, &page); err != nil || len(page.Records) != 1 {
				t.Errorf("run.list answers %s, want one run", answer)
				return
			}
			c.must("b", "run.cancel", "", `{"id":"`+page.Records[0].ID+`"}`)
		}()
		answer, refusal := c.ask("b", "function.run", "", `{"id":"hello","wait":"1m"}`)
		if refusal != nil || field(t, answer, "status") != "Canceled" {
			t.Errorf("function.run answers %s, %v, want a canceled run", answer, refusal)
		}
		if took := time.Since(began).Round(time.Second); took != 20*time.Second {
			t.Errorf("function.run took %v, want 20s", took)
		}
		run := field(t, answer, "id")
		if answer, refusal := c.ask("b", "run.logs", "", `{"id":"`+run+`","wait":"10s"}`); refusal != nil || field(t, answer, "status") != "Canceled" {
			t.Errorf("run.logs answers %s, %v, want the status Canceled", answer, refusal)
		}
	})
}

// A caller cannot use a request id that nodes give to forwarded requests.
func TestRequestIDsOfNodesAreReserved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		for _, id := range []string{eventlog.ForwardedCause + "01", eventlog.GeneratedCause + "01"} {
			if _, err := c.ask("a", "user.create", id, `{"id":"x"}`); !api.Is(err, api.Invalid) {
				t.Errorf("the request id %s: error %v, want %s", id, err, api.Invalid)
			}
		}
	})
}

// The log has each change under the id that its request had when it was forwarded. By that id, the next leader recognises
// a repetition. This also holds if the standby that got the request is elected before it carries the request out.
func TestAForwardedCreateIsStoredUnderItsRequestID(t *testing.T) {
	for _, create := range []struct{ verb, body string }{
		{"item.create", `{"name":"one",` + inAnHour + `}`},
		{"trigger.create", `{"name":"NAME","cron_schedule":"0 0 1 1 *","function":"hello"}`},
		{"function.run", `{"id":"hello"}`},
	} {
		t.Run(create.verb, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a", "b")
				defer c.stop()
				c.createFunction()
				for n := range 50 {
					elected := make(chan struct{})
					go func() {
						defer close(elected)
						c.elect("b")
					}()
					body := strings.ReplaceAll(create.body, "NAME", fmt.Sprint("name ", n))
					_, cause, err := c.nodes["b"].Ask(t.Context(), create.verb, api.Admin, "", []byte(body))
					if err != nil {
						t.Fatal(err)
					}
					<-elected
					if !c.logHasCause(cause) {
						t.Fatalf("request %d: no event in the log has the cause %s", n, cause)
					}
					c.elect("a")
					shortPause()
				}
			})
		})
	}
}

// logHasCause reports whether the log has an event that a request has caused.
func (c *testCluster) logHasCause(id string) (found bool) {
	c.t.Helper()
	c.eachCommit(func(m eventlog.Message) { found = found || strings.Contains(string(m.Body), `"`+id+`"`) })
	return found
}
