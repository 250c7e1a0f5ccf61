package service

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestEveryBulkChangeRefusesEveryEmptyFilter(t *testing.T) {
	requests := map[string][]string{}
	for _, operation := range api.Operations() {
		verb := operation.Verb()
		if operation.Has(api.TraitBulk) || strings.HasSuffix(verb, "_many") && !slices.Contains([]string{"create_many", "replace_many", "send_many"}, verb) {
			requests[operation.Name] = requestFields(operation)
		}
	}

	withRunByHand(t, func(r *byHand) {
		r.tell(`item.create {"name":"a b",` + inAnHour + `}`)

		for verb, fields := range requests {
			for _, name := range fields {
				if slices.Contains(strings.Fields("reason dry_run keep_steps restart repeat run_as skip_doubtful set strong limit cursor data"), name) {
					continue
				}

				others := `"function":"hello"`
				if name == "function" {
					others = `"name":"a"`
				}

				if verb == "item.update_many" {
					others += `,"set":{"by":"1h"}`
				}

				for _, empty := range []string{`null`, `""`, `" \t"`, `[]`, `{}`, `[""]`, `[null]`} {
					want := "invalid " + name
					if name == "ids" && empty == `[]` {
						want = `={"matched":0}`
					}
					r.tell(fmt.Sprintf(`%s {%s,%q:%s} => %s`, verb, others, name, empty, want))
				}
			}
		}
	})
}

func TestAnEmptyValueWidensNoChange(t *testing.T) {
	tell(t, map[string]story{
		"a group": `
			limit.create {"name":"l","functions":["hello"],"group_by":"data.a","group_concurrency":1}
			limit.pause {"id":"l","group":null} => invalid group
			limit.resume {"id":"l","group":null} => invalid group
			limit.pause {"id":"l","group":""} => {"paused":null,"paused_groups":[{"group":""}]}`,
		"a backfill": `
			trigger.create {"name":"t","function":"hello","cron_schedule":"@daily"}
			trigger.backfill {"id":"t","from":"1999-12-01","to":""} => invalid to
			trigger.backfill {"id":"t","from":"1999-12-01","to":null} => invalid to`,
		"a reference": `item.cancel_many {"status":"Queued","function":{"id":""}} => invalid function`,
		"tokens":      `user.token_delete {"id":"","all":true} => invalid id`,
		"their owner": `user.token_delete {"id":null,"all":true} => invalid id`,
		"a failure":   `run.resolve {"id":"","key":""} => invalid id`,
		"an erasure":  `history.cut {"key":""} => invalid key`,
		"zero":        `run.cancel_many {"batch":"0"} => invalid batch`,
		"an option":   `item.cancel_many {"function":"hello","reason":"","dry_run":null} => {"matched":0}`,
		"a rerun":     `run.retry_many {"function":"hello","restart":null,"repeat":null,"run_as":null,"skip_doubtful":null} => {"matched":0}`,
	})
}
