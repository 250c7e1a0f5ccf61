package service

import (
	"encoding/json/v2"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// Each dry run precedes its real request, so it meets a state in which that request has an effect.
func TestNoOperationStoresADryRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()

		ids := map[string]string{}
		for _, example := range allExampleRequests() {
			body := example.body
			for name, id := range ids {
				body = strings.ReplaceAll(body, `"$`+name+`"`, `"`+id+`"`)
			}

			shortPause()
			c.heartbeat()
			c.wantDryRun("a", example.verb, body)
			c.wantDryRun("b", example.verb, body)

			response, err := c.ask("a", example.verb, example.id, body)
			if example.name == "" {
				continue
			}
			if err != nil {
				t.Fatalf("%s: %v", example.verb, err)
			}
			ids[example.name] = field(t, response, "id")
		}
	})
}

// wantDryRun adds dry_run to a request, and checks that the log stays the same.
func (c *testCluster) wantDryRun(node, verb, body string) {
	c.t.Helper()
	fields := api.Fields{"dry_run": api.JSON(true)}
	if err := json.Unmarshal([]byte(body), &fields); err != nil {
		c.t.Fatal(err)
	}

	synctest.Wait()
	before, _ := c.log.Info(c.t.Context())
	_, err := c.ask(node, verb, "", string(api.JSON(fields)))
	synctest.Wait()

	after, _ := c.log.Info(c.t.Context())
	if after.LastSeq != before.LastSeq {
		c.t.Errorf("the dry run of %s %s has stored something", verb, body)
	}

	operation := api.OperationOf(verb)
	if err == nil && !operation.Has(api.TraitDryRun) && !operation.Has(api.TraitRead) {
		c.t.Errorf("%s has no dry run, but accepts the field", verb)
	}
}

func TestDryRunInOtherPlaces(t *testing.T) {
	const refused = ` => ={"results":[{"error":{"code":"invalid","field":"dry_run"}}]}`

	tell(t, map[string]story{
		"an element of a list is refused": `
			rule.create {"name":"r","subject":"s","function":"hello"}
			item.create_many {"items":[{"name":"i",` + inAnHour + `,"dry_run":true}]}` + refused + `
			message.send_many {"messages":[{"subject":"s","dry_run":true}]}` + refused + `
			item.update_many {"function":"hello","set":{"by":"1h","dry_run":true}} => invalid set.dry_run`,
		"a change of a deploy is refused": `
			calendar.create {"name":"c"} => {"id":"$c"}
			project.deploy {"changes":[{"kind":"calendar","create":{"id":"cal_deployed000000001","name":"d","dry_run":true}}]} => invalid changes.0.dry_run
			project.deploy {"changes":[{"kind":"calendar","update":{"id":"$c","name":"d","dry_run":true}}]} => invalid changes.0.dry_run
			project.deploy {"changes":[{"kind":"calendar","prune":{"id":"$c","dry_run":true}}]} => invalid changes.0.prune.dry_run
			project.deploy {"changes":[{"kind":"calendar","prune":{"id":"$c"},"dry_run":true}]} => invalid changes.0.dry_run`,
		"data belongs to the function": `
			item.create {"name":"i",` + inAnHour + `,"data":{"dry_run":true}} => {"data":{"dry_run":true}}`,
		"a user takes only false and null": `
			user.update {"id":"bob","is_superuser":true,"dry_run":"true"} => invalid dry_run
			user.update {"id":"bob","is_superuser":true,"dry_run":1} => invalid dry_run
			user.update {"id":"bob","is_superuser":true,"dry_run":false} => {"is_superuser":true,"dry_run":false}
			user.update {"id":"bob","dry_run":null} => {"dry_run":null}`,
	})
}
