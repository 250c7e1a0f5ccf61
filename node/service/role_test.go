package service

import (
	"context"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// rolesInOrder are the roles, and the ids of the users whom addRoles creates.
var rolesInOrder = []string{"none", "viewer", "sender", "auditor", "operator", "editor", "maintainer", "superuser"}

func (c *testCluster) addRoles() {
	c.must("a", "user.create", "", `{"id":"superuser","is_superuser":true}`)
	for _, role := range rolesInOrder[:len(rolesInOrder)-1] {
		c.must("a", "user.create", "", `{"id":"`+role+`"}`)
		c.setRole(role, role)
	}

	synctest.Wait() // a standby that is behind would take a user for an editor, and check the request first
}

func (c *testCluster) setRole(user, role string) {
	c.must("a", "user.set_role", "", `{"id":"`+user+`","role":"`+role+`"}`)
}

func (c *testCluster) askAs(user, node, verb, body string) (string, error) {
	answer, _, err := c.nodes[node].Ask(context.Background(), verb, user, "", []byte(body))
	return string(answer), err
}

// rolesOfTheManual returns the roles that may call each operation.
func rolesOfTheManual(t *testing.T) map[string][]string {
	manual, err := os.ReadFile("../manual/reference/operations.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(manual), "## Operations by role\n\n")
	table, _, _ = strings.Cut(table, "\n\n")
	allowed := map[string][]string{}
	for row := range strings.Lines(table) {
		roles, verbs, _ := strings.Cut(strings.TrimPrefix(row, "| "), " | ")
		for _, verb := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(verbs, -1) {
			allowed[verb[1]] = strings.Split(roles, ", ")
		}
	}
	return allowed
}

// Each verb is allowed or refused as the manual's table says. A refusal comes before anything that depends on the request:
// its form, a name, a key, or a check of its code.
func TestEveryVerbAsEachRole(t *testing.T) {
	manual := rolesOfTheManual(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.addRoles()
		c.onCheck = func() { t.Error("an executor has checked the code of a refused caller") }
		before, _ := c.log.Info(t.Context())
		for entity, actions := range api.Verbs() {
			for _, action := range actions {
				verb := entity + "." + action
				allowed, listed := manual[verb]
				if !listed {
					t.Errorf("%s has no row: run make generate", verb)
					continue
				}
				for _, role := range rolesInOrder {
					if !slices.Contains(allowed, role) {
						c.expectForbidden(role, verb)
					} else if _, err := c.askAs(role, "b", verb, `[]`); !api.Is(err, api.Invalid) {
						t.Errorf("%s [] as %s: got %v, want %s", verb, role, err, api.Invalid)
					}
				}
			}
		}
		if after, _ := c.log.Info(t.Context()); after.LastSeq != before.LastSeq {
			t.Errorf("the log has grown from %d to %d", before.LastSeq, after.LastSeq)
		}
	})
}

// expectForbidden asks the leader, a standby, and the leader as a node does that forwards without a check of its own.
func (c *testCluster) expectForbidden(user, verb string) {
	ctx, cancel := context.WithTimeout(c.t.Context(), deadline)
	defer cancel()
	election, kept := c.nodes["b"].cfg.Scheduler.Election()
	byName := `{"id":"no such name"}`
	if verb == "run.signal" { // an approver of any role may send it, and learns that a field is missing
		byName = `{"id":"no such name","name":"go"}`
	}
	for _, body := range []string{`[]`, byName, `{"key":"no such key"}`, `{"name":"x","code":"pass"}`, `{"cron_schedule":"@daily"}`} {
		_, atLeader := c.askAs(user, "a", verb, body)
		_, atStandby := c.askAs(user, "b", verb, body)
		_, forwarded := c.nodes["b"].peers.forward(ctx, kept, &request{verb: verb, user: user, id: "1", body: command.ReadBody([]byte(body))}, "a", election)
		if !api.Is(atLeader, api.Forbidden) || !api.Is(atStandby, api.Forbidden) || !api.Is(forwarded, api.Forbidden) {
			c.t.Errorf("%s %s as %s: got %v; %v; %v; want %s each time", verb, body, user, atLeader, atStandby, forwarded, api.Forbidden)
		}
	}
}

func TestAVerbWithoutARowIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		do := c.leader.changer.byRole("item.new", func(context.Context, *request) (any, error) { return api.Counted{}, nil })
		if _, err := do(t.Context(), &request{verb: "item.new", user: api.Admin}); !api.Is(err, api.Forbidden) {
			t.Errorf("got %v, want %s", err, api.Forbidden)
		}
	})
}

// A standby that lags behind the log goes by the role that was acknowledged before the request.
func TestALaggingStandbyKnowsNewUsersAndRoles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newReadCluster(t, memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return 50 * time.Millisecond }})
		defer c.stop()
		c.must("a", "user.create", "", `{"id":"ann"}`)
		for _, step := range []struct{ role, verb, body, want string }{
			{"", "function.get", `{"name":"hello"}`, `"code":"pass"`},
			{"viewer", "function.get", `{"name":"hello"}`, `"hidden":["code"]`},
			{"editor", "function.versions", `{"name":"hello"}`, `"code":"pass"`},
			{"viewer", "item.count", `{"key":"a*"}`, `forbidden`},
			{"editor", "item.count", `{"key":"a*"}`, `"count":0`},
			{"none", "item.count", `{}`, `forbidden`},
		} {
			if step.role != "" {
				c.setRole("ann", step.role)
			}
			got, err := c.askAs("ann", "b", step.verb, step.body)
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, step.want) {
				t.Errorf("%s with the new role %q answers %s, want %s", step.verb, step.role, got, step.want)
			}
		}
	})
}

func TestTheLeaderHidesTheContentsOfAForwardedRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.addRoles()
		c.createFunction()
		c.must("a", "item.create", "", `{"name":"one","key":"k","data":{"a":"secret"},`+inAnHour+`}`)
		for verb, body := range map[string]string{"item.get": `{"name":"one","strong":true}`, "item.list": `{"strong":true}`, "run.signal": `{"key":"k","name":"go"}`} {
			if got, err := c.askAs("sender", "b", verb, body); err != nil || strings.Contains(got, "secret") || !strings.Contains(got, `"hidden":["data","key"`) {
				t.Errorf("%s answers %s, %v, want data and key hidden", verb, got, err)
			}
		}
	})
}

func TestAWaitEndsWithTheRoleThatTheCallerHasThen(t *testing.T) {
	setting.Long(t)
	const item = eventlog.PrefixItem + "1234567890123456"
	for role, want := range map[string]string{"editor": `"result":"secret"`, "viewer": `"hidden":["result"]`, "none": "forbidden"} {
		t.Run(role, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := withoutExecutors(t)
				defer c.stop()
				c.addRoles()
				answer := make(chan string)
				go func() {
					got, err := c.askAs("editor", "b", "item.create", `{"id":"`+item+`","name":"x","after":"0s","function":"hello","wait":"20s"}`)
					if err != nil {
						got = err.Error()
					}
					answer <- got
				}()
				time.Sleep(time.Second)
				c.setRole("editor", role)
				c.finish(item, command.FinishAttempt{Ending: command.EndedCompleted, Reported: command.Reported{Result: []byte(`"secret"`)}})
				if got := <-answer; !strings.Contains(got, want) || role != "editor" && strings.Contains(got, "secret") {
					t.Errorf("got %s, want %s", got, want)
				}
			})
		})
	}
}

// If all slots are taken, a request that waits evicts another one. A refused request must not.
func TestARefusedRequestEvictsNoWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.addRoles()
		for range waitSlotsMax {
			if _, _, err := c.leader.waits.take(&request{user: "editor"}); err != nil {
				t.Fatal(err)
			}
		}
		_, err := c.askAs("viewer", "a", "function.run", `{"id":"hello","wait":"1s"}`)
		if left := len(c.leader.waits.slots); !api.Is(err, api.Forbidden) || left != waitSlotsMax {
			t.Errorf("got %v and %d waits, want %s and %d", err, left, api.Forbidden, waitSlotsMax)
		}
	})
}

func TestUserMeReturnsTheCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.addRoles()

		for _, user := range rolesInOrder[1:] {
			got, err := c.askAs(user, "a", "user.me", `{}`)
			want, _ := c.askAs(user, "a", "user.get", `{"id":"`+user+`"}`)
			if err != nil || got != want {
				t.Errorf("as %s: got %s, %v, want %s", user, got, err, want)
			}
		}
	})
}
