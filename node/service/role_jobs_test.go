package service

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/setting"
)

// workOfAdmin gives bob a role, and makes a trigger, a rule and an item that run as admin.
func workOfAdmin(role story) story {
	return `user.set_role {"id":"bob","role":"` + role + `"}
		trigger.create {"name":"pay","cron_schedule":"@yearly","function":"hello","data":{"a":1}}
		rule.create {"name":"lead","subject":"lead","function":"hello"}
		item.create {"name":"once","after":"1h","function":"hello"}`
}

func TestRolesAndTheWorkOfOthers(t *testing.T) {
	setting.Long(t)
	tell(t, map[string]story{
		"an auditor sees contents": workOfAdmin("auditor") + `
			bob:trigger.get {"name":"pay"} => ={"data":{"a":1}}
			bob:function.get {"name":"hello"} => ={"code":"pass"}
			bob:item.count {"key":"a*"} => ={"count":0}
			bob:rule.test {"id":"lead","subject":"lead"} => ={}
			bob:audit.events {} => ={}`,
		"an operator pauses, resumes and cancels": workOfAdmin("operator") + `
			bob:trigger.pause {"id":"pay","until":"2090-01-01T00:00:00Z"} => {"active":false}
			bob:trigger.resume {"id":"pay"} => {"active":true}
			bob:trigger.backfill {"id":"pay","from":"1999-01-01","dry_run":true}
			bob:rule.pause {"id":"lead"} => {"active":false}
			bob:rule.resume {"id":"lead"} => {"active":true}
			bob:item.cancel_many {"function":"hello"} => {"canceled":1}`,
		"an operator starts and reruns only with unchanged data": workOfAdmin("operator") + `
			bob:trigger.run {"id":"pay","data":{"a":2}} => forbidden data
			bob:trigger.run {"id":"pay","data":{}} => forbidden data
			bob:trigger.run {"id":"pay"} => {"id":"$r","data":{"a":1},"running_user":{"id":"admin"}}
			bob:run.cancel {"id":"$r"} => {"status":"Canceled"}
			bob:run.retry {"id":"$r","data":{"a":2}} => forbidden data
			bob:run.retry {"id":"$r","data":{}} => forbidden data
			bob:run.retry {"id":"$r","data":{"a": 1}} => {"data":{"a":1},"running_user":{"id":"admin"},"created_by":"bob"}`,
		"an operator starts an item, and cannot move it": workOfAdmin("operator") + `
			bob:item.update {"id":"once","after":"2h"} => forbidden
			bob:item.start {"id":"once","data":{"a":2}} => invalid data
			bob:item.start {"id":"once"} => {"id":"$i","revision":2,"running_user":{"id":"admin"},"modified_by":"bob"}
			wait 1s
			bob:item.count {"due_before":"2000-01-01T00:30:00Z"} => {"count":1}
			bob:item.start {"id":"once"} => ={"revision":2}
			bob:item.cancel {"id":"once"}
			bob:item.start {"id":"$i"} => illegal_transition`,
		"an operator cannot change the data of their own work either": `
			bob:trigger.create {"name":"own","cron_schedule":"@yearly","function":"hello"}
			user.set_role {"id":"bob","role":"operator"}
			bob:trigger.run {"id":"own","data":{"a":2}} => forbidden data
			bob:trigger.run {"id":"own","data":{}}`,
		"an editor only stops it": workOfAdmin("editor") + `
			bob:trigger.pause {"id":"pay"}
			bob:trigger.resume {"id":"pay"} => forbidden
			bob:trigger.run {"id":"pay"} => forbidden
			bob:item.start {"id":"once"} => forbidden
			bob:rule.resume {"id":"lead"} => forbidden
			bob:function.update {"id":"hello","description":"x"} => forbidden`,
		"a maintainer changes it, and it keeps its user": workOfAdmin("maintainer") + `
			bob:function.update {"id":"hello","code":"pass # 2"} => {"version":2}
			bob:trigger.update {"id":"pay","data":{"a":2}} => {"running_user":{"id":"admin"}}
			bob:trigger.run {"id":"pay","data":{"a":3}} => {"data":{"a":3}}
			bob:item.update {"id":"once","data":{"a":2}} => {"running_user":{"id":"admin"}}
			bob:item.create {"name":"two","after":"1h","function":"hello","running_user":"admin"}
			bob:rule.delete {"id":"lead"}`,
	})
}

func TestOnlyASuperuserReachesTheTokensOfOthers(t *testing.T) {
	stories := map[string]story{}
	for _, role := range rolesInOrder[:len(rolesInOrder)-1] {
		stories[role] = workOfAdmin(story(role)) + `
			bob:user.token_create {"id":"admin"} => forbidden
			bob:user.token_list {"id":"admin"} => forbidden
			bob:user.token_delete {"id":"admin","all":true} => forbidden
			bob:user.token_create {}`
	}
	tell(t, stories)
}

func TestABulkRerunOfAnOperatorKeepsTheUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		c.addRoles()
		c.calledRuns("editor", 1, command.EndedFailed)

		c.tellLine(`operator:run.retry_many {"status":"Failed"} => {"retried":1}`, storyIDs{})
		c.tellLine(`run.list {"status":"Queued"} => {"records":[{"running_user":{"id":"editor"}}]}`, storyIDs{})
	})
}

func TestAuditorsAndOperatorsEndOnlyWaitsThatNameThem(t *testing.T) {
	for _, role := range []string{"auditor", "operator"} {
		t.Run(role, func(t *testing.T) {
			withApprover(t, role, func(r, _ *byHand) {
				r.tell(`bob:run.signal {"id":"$r","name":"yes"} => forbidden`)
				r.tell(`bob:run.skip {"id":"$r"} => forbidden`)
				r.tell(`ada:run.signal {"id":"$r","name":"other"} => forbidden`)
				r.tell(`ada:run.signal {"id":"$r","name":"yes"} => {"waiting":null,"key":"SECRET"}`)
			})
		})
	}
}

func TestAnOperatorAdvancesARetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		c.addRoles()
		ids := storyIDs{"$i": c.must("a", "item.create", "", `{"name":"x","after":"0s","function":"hello","retry":{"max_attempts":3,"backoff":"1h"}}`)}
		c.end(ids["$i"], command.EndedFailed)

		c.tellLine(`editor:run.skip {"id":"$i"} => forbidden`, ids)
		c.tellLine(`operator:run.skip {"id":"$i"} => {"status":"Queued"}`, ids)
	})
}

func TestARefusedChangeOfCodeNamesTheWorkAndTheRole(t *testing.T) {
	setting.Long(t)
	for _, work := range []struct{ verb, body, named string }{
		{"item.create", `{"name":"mine","after":"1d","function":"hello"}`, `the item "mine"`},
		{"item.create", `{"name":"mine","after":"1d","automation":"flow"}`, `the item "mine"`},
		{"function.run", `{"id":"hello"}`, `the run "hello"`},
		{"trigger.create", `{"name":"mine","cron_schedule":"@yearly","function":"hello"}`, `the schedule "mine"`},
		{"rule.create", `{"name":"mine","subject":"lead","function":"hello"}`, `the rule "mine"`},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := withoutExecutors(t)
			defer c.stop()
			c.addRoles()
			c.must("a", "automation.create", "", `{"name":"flow","steps":[{"name":"a","function":"hello"}]}`)
			c.tellLine(`editor:item.create {"name":"own","after":"1d","function":"hello"}`, storyIDs{})
			id := c.must("a", work.verb, "", work.body)

			for range 2 { // the second time, a checkpoint has moved the items from memory to the store
				_, err := c.askAs("editor", "b", "function.update", `{"id":"hello","description":"new"}`)

				want := work.named + " (" + id + ") runs this function as admin, so function.update needs the role maintainer"
				if !api.Is(err, api.Forbidden) || !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want %s", err, want)
				}
				time.Sleep(time.Minute)
			}
		})
	}
}
