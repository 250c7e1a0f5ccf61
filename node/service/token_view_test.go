package service

import (
	"encoding/json/jsontext"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/command"
)

// payroll is a cluster in which admin has one record of each kind, whose payloads contain the word confidential. The user
// shop is a superuser, so that no role hides a missing check.
type payroll struct {
	*testCluster
	node string
	ids  *strings.Replacer
}

// withPayroll runs a test at the leader, and at a node that forwards.
func withPayroll(t *testing.T, test func(*payroll)) {
	for _, node := range []string{"a", "b"} {
		synctest.Test(t, func(t *testing.T) {
			c := newTestCluster(t, "a", "b")
			defer c.stop()

			const data = `"data":{"account":"confidential"}`
			c.must("a", "user.create", "", `{"id":"shop","is_superuser":true}`)
			c.must("a", "user.create", "", `{"id":"pay","email":"confidential@example.com"}`)
			c.must("a", "function.create", "", `{"name":"shop.mail","code":"pass"}`)
			c.must("a", "function.create", "", `{"name":"pay","code":"confidential"}`)
			c.must("a", "automation.create", "", `{"name":"shop.flow","steps":[{"name":"a","function":"pay",`+data+`}]}`)
			c.must("a", "rule.create", "", `{"name":"pay","subject":"pay","function":"pay",`+data+`}`)
			c.must("a", "hook.create", "", `{"name":"pay","subject":"confidential"}`)
			trigger := c.must("a", "trigger.create", "", `{"name":"pay","function":"pay","cron_schedule":"0 9 * * *",`+data+`}`)
			item := c.must("a", "item.create", "", `{"name":"pay","function":"pay","after":"1h","key":"item",`+data+`}`)
			c.must("a", "item.create", "", `{"id":"sci_1234567890123456","name":"pay","function":"pay","after":"1h","key":"item","again":"keep"}`)
			ended := c.must("a", "function.run", "", `{"id":"pay",`+data+`}`)
			run := &byHand{testCluster: c, id: ended}
			run.claim()
			run.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "E", Message: "confidential"}}, "confidential")
			open := c.must("a", "function.run", "", `{"id":"pay","key":"run",`+data+`}`)
			file := "fil_" + eventlog.Suffix(ended) + "_" + strings.Repeat("0", 32)

			test(&payroll{c, node, strings.NewReplacer("$trigger", trigger, "$item", item, "$ended", ended, "$run", open, "$file", file)})
			c.checkLog()
		})
	}
}

// holder sends requests with a token.
type holder func(verb, requestID, body string) (string, error)

func (p *payroll) token(user, fields string) holder {
	id := p.must("a", "user.token_create", "", `{"id":"`+user+`",`+fields+`}`)
	ctx := protocol.WithToken(p.t.Context(), id)

	return func(verb, requestID, body string) (string, error) {
		answer, _, err := p.nodes[p.node].Ask(ctx, verb, user, requestID, []byte(p.ids.Replace(body)))
		return string(answer), err
	}
}

const keepsItem = `{"name":"n","function":"shop.mail","after":"1h","key":"item","again":"keep"`

// revealing are changes that respond with a record of the payroll.
var revealing = []string{
	`item.create ` + keepsItem + `}`,
	`item.create ` + keepsItem + `,"wait":"1ms"}`,
	`item.create ` + keepsItem + `,"id":"sci_1234567890123456"}`,
	`item.create ` + keepsItem + `,"id":"sci_2234567890123456"}`,
	`item.create_many {"items":[{},` + keepsItem + `}]}`,
	`item.update {"key":"item"}`,
	`item.start {"key":"item"}`,
	`item.cancel {"id":"pay"}`,
	`function.run {"id":"shop.mail","key":"run","again":"keep","wait":"1ms"}`,
	`automation.run {"id":"shop.flow","key":"run","again":"keep"}`,
	`trigger.run {"id":"pay"}`,
	`run.cancel {"key":"run"}`,
	`run.signal {"key":"run","name":"go"}`,
	`run.retry {"id":"$ended"}`,
	`run.resolve {"id":"$ended"}`,
	`function.update {"id":"pay","dry_run":true}`,
	`function.pause {"id":"pay"}`,
	`automation.update {"id":"shop.flow"}`,
	`trigger.pause {"id":"pay"}`,
	`rule.resume {"id":"pay"}`,
	`hook.renew {"id":"pay"}`,
	`user.update {"id":"pay"}`,
	`project.deploy {"dry_run":true,"changes":[{"kind":"trigger","update":{"id":"$trigger","description":"d"}}]}`,
}

func TestATokenReadsOnlyItsUsersPayloadsByWriting(t *testing.T) {
	for _, request := range revealing {
		verb, body, _ := strings.Cut(request, " ")
		for user, wanted := range map[string]bool{"shop": false, api.Admin: true} {
			withPayroll(t, func(p *payroll) {
				ask := p.token(user, `"only":["`+verb+`"]`)

				for _, time := range []string{"first", "duplicate"} {
					got, err := ask(verb, "r1", body)
					if err != nil || strings.Contains(got, "confidential") != wanted {
						t.Errorf("%s of %s at %s, %s: got %s, %v", request, user, p.node, time, got, err)
					}
				}
			})
		}
	}
}

func TestATokenReadsTheResultOfAScheduleThatItRuns(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		ask := p.token("shop", `"only":["trigger.run"]`)
		run := &byHand{testCluster: p.testCluster}
		started, _ := ask("trigger.run", "r1", `{"id":"pay","wait":"1ms"}`)
		run.id = regexp.MustCompile(`run_\w+`).FindString(started)
		run.claim()
		run.end(command.EndedCompleted, command.Reported{Result: jsontext.Value(`"paid"`)})

		got, err := ask("trigger.run", "r1", `{"id":"pay","wait":"1ms"}`)
		if !strings.Contains(got, `"result":"paid"`) || !strings.Contains(got, `"hidden":["data"]`) {
			t.Errorf("got %s, %v, want the result without the data", got, err)
		}
	})
}

func TestEveryChangeHasARuleForNarrowedTokens(t *testing.T) {
	lists := []reflect.Type{reflect.TypeFor[api.ItemResults](), reflect.TypeFor[api.Deployed]()}

	for _, operation := range api.Operations() {
		if operation.Has(api.TraitRead) || operation.Has(api.TraitGivesLogin) {
			continue
		}
		if readsOf[operation.Response] == nil && !slices.Contains(slices.Concat(receipts, lists), operation.Response) {
			t.Errorf("%s responds with %v: add that to readsOf, or to receipts if it has no payloads", operation.Name, operation.Response)
		}
	}

	withPayroll(t, func(p *payroll) {
		v := tokenView{changer: p.leader.changer, r: &request{user: "shop"}}
		v.r.token.Only = &[]string{}

		for of := range readsOf {
			if _, err := v.record(jsontext.Value("{}"), of); err != nil {
				t.Errorf("%v: %v", of, err)
			}
		}
	})
}

func TestATokenKeepsWhatItMayRead(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		ask := p.token("shop", `"only":["item.create","item.get","hook.renew"]`)

		if got, err := ask("item.create", "", keepsItem+"}"); !strings.Contains(got, "confidential") {
			t.Errorf("got %s, %v, want the data that item.get shows", got, err)
		}
		if got, err := ask("hook.renew", "", `{"id":"pay"}`); !strings.Contains(got, `"url":`) {
			t.Errorf("got %s, %v, want the new URL", got, err)
		}
	})
}

func TestARerunOfARerunDoesNotMakeDataOnesOwn(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		ask := p.token("shop", `"only":["run.retry","run.cancel"]`)

		id := "$ended"
		for _, verb := range []string{"run.retry", "run.cancel", "run.retry"} {
			got, err := ask(verb, "", `{"id":"`+id+`"}`)
			if err != nil || strings.Contains(got, "confidential") {
				p.t.Fatalf("%s: got %s, %v", verb, got, err)
			}
			id = field(t, jsontext.Value(got), "id")
		}
	})
}
