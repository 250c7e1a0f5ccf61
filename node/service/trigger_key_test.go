package service

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

func TestAScheduleIsSavedUnderItsKey(t *testing.T) {
	const (
		save  = `trigger.create {"key":"c/1","function":"hello",`
		daily = save + `"cron_schedule":"@daily","data":{"a":1,"b":2}} => {"id":"$t","key":"c/1","name":"hello"}
			`
	)
	tell(t, map[string]story{
		"refuse": daily + save + `"cron_schedule":"@daily","data":{"b":2,"a":1}} => ={"id":"$t","revision":1}
			` + save + `"cron_schedule":"@hourly","data":{"a":1,"b":2}} => already_exists key
			trigger.pause {"key":"c/1"}
			` + save + `"cron_schedule":"@daily","data":{"a":1,"b":2},"again":"refuse"} => ={"id":"$t","active":false}`,
		"the timeline has it with its key, after other schedules": daily + `trigger.create {"name":"own","function":"hello","cron_schedule":"@monthly"}
			run.timeline {} => {"rows":[{"trigger":{"name":"own"}},{"trigger":{"name":"hello"},"trigger_key":"c/1"}]}`,
		"keep": daily + save + `"cron_schedule":"@hourly","again":"keep"} => ={"id":"$t","cron_schedule":"@daily"}`,
		"replace resets absent fields": `calendar.create {"name":"days","closed":["sun"]}
			` + save + `"again":"replace","name":"n","cron_schedule":"0 9 * * *","time_zone":"Europe/Berlin","calendar":"days","on_closed":"next","jitter":"1m","ends_at":"2001-01-01 00:00","retry":{"max_attempts":2},"data":{"a":1}} => {"id":"$t"}
			` + save + `"again":"replace","cron_schedule":"0 8 * * *","dry_run":true} => ={"cron_schedule":"0 8 * * *"}
			` + save + `"again":"replace","cron_schedule":"0 8 * * *"} => {"id":"$t","name":"hello","next_run":"2000-01-01T08:00…","calendar":null,"jitter":null,"ends_at":null,"retry":null,"data":{"a":null}}
			` + save + `"again":"replace","cron_schedule":"0 8 * * *"} => ={"revision":2}
			` + save + `"again":"replace","cron_schedule":"0 8 * * *","dry_run":true} => ={"revision":2}
			trigger.count {} => {"count":1}`,
		"replace keeps the pause, the user and the anchor": save + `"cron_schedule":"@every 1h","running_user":"bob"}
			wait 5s
			trigger.pause {"key":"c/1","reason":"unpaid"}
			` + save + `"cron_schedule":"@every 1h","again":"replace","data":{"a":1}} => {"active":false,"pause_reason":"unpaid","running_user":{"id":"bob"},"data":{"a":1}}
			` + save + `"cron_schedule":"@every 1h","again":"replace","active":true} => {"active":true,"next_run":"2000-01-01T01:00:00…"}`,
		"replace never changes the function": daily + `function.create {"name":"other","code":"pass"}
			trigger.create {"key":"c/1","function":"other","cron_schedule":"@daily","again":"replace"} => already_exists key
			trigger.create {"key":"c/1","function":"other","cron_schedule":"@daily","again":"keep"} => already_exists key
			trigger.update {"key":"c/1","function":"other"} => {"function":{"name":"other"}}`,
		"replace needs the right to update": daily + `bob:` + save + `"cron_schedule":"@hourly","again":"replace"} => forbidden`,
		"a duplicate undoes no later save": `trigger.create#1 {"key":"c/1","function":"hello","cron_schedule":"@daily","again":"replace"}
			` + save + `"cron_schedule":"@hourly","again":"replace"}
			trigger.create#1 {"key":"c/1","function":"hello","cron_schedule":"@daily","again":"replace"} => ={"revision":1}`,
		"bad input": save + `"cron_schedule":"@daily","again":"follow"} => invalid again
			` + save + `"cron_schedule":"@daily","again":1} => invalid again
			` + save + `"cron_schedule":"@daily","id":"sts_0123456789012345"} => invalid id
			` + save + `"cron_schedule":"@daily","applied":{"project":"p","file":"f.toml"}} => invalid applied
			trigger.create {"name":"n","function":"hello","cron_schedule":"@daily","again":"replace"} => invalid again
			trigger.create {"key":"","function":"hello","cron_schedule":"@daily"} => invalid name
			trigger.create {"key":"c/*","function":"hello","cron_schedule":"@daily"} => invalid key
			trigger.create {"key":7,"function":"hello","cron_schedule":"@daily"} => invalid key`,
		"a chosen id is not the key's": story(`trigger.create {"id":"` + api.TriggerID("c/1") + `","name":"n","function":"hello","cron_schedule":"@daily"}
			` + save + `"cron_schedule":"@daily","again":"replace"} => already_exists key
			trigger.delete {"key":"c/1"} => not_found key`),
		"operations take the key": daily + `trigger.get {"key":"c/1"} => {"id":"$t"}
			trigger.update {"key":"c/1","priority":1} => {"priority":1,"key":"c/1"}
			trigger.update {"id":"$t","key":"c/1","priority":2} => {"priority":2}
			trigger.update {"id":"$t","key":"c/2"} => invalid key
			trigger.update {"id":"$t","key":null} => invalid key
			trigger.update {"key":"c/1","applied":{"project":"p","file":"f.toml"}} => invalid applied
			trigger.preview {"key":"c/1","count":1} => {"times":["2000-01-02…"]}
			trigger.run {"key":"c/1"} => {"source":{"id":"$t"},"key":null}
			trigger.backfill {"key":"c/1","from":"1999-12-31","to":"1999-12-31","dry_run":true} => {"count":1}
			trigger.pause {"key":"c/*"} => invalid key
			trigger.pause {"key":""} => invalid key
			trigger.pause {"key":"c/2"} => not_found key
			trigger.delete#d {"key":"c/1"} => {"id":"$t","deleted":true}
			trigger.delete#d {"key":"c/1"} => ={"deleted":true}
			trigger.get {"key":"c/1"} => not_found key
			trigger.ledger {"key":"c/1"} => {"trigger":{"id":"$t"}}
			` + daily,
		"a name prefers the schedule without a key": daily + `trigger.get {"name":"hello"} => {"id":"$t"}
			trigger.create {"key":"c/2","function":"hello","cron_schedule":"@daily"}
			trigger.get {"name":"hello"} => ambiguous name
			trigger.create {"name":"hello","function":"hello","cron_schedule":"@daily"} => {"id":"$plain"}
			trigger.pause {"id":"hello"} => {"id":"$plain"}`,
		"a note tells namesakes apart": daily + story(`function.update {"id":"hello","code":"def execute(current_user, c, **kwargs): pass"} => `+
			`{"note":"the function hello needs \"c\": add that to the data of the schedule \"hello\" (`+api.TriggerID("c/1")+`), or its runs fail"}`),
		"a viewer sees no key": daily + `user.set_role {"id":"bob","role":"viewer"}
			bob:trigger.list {} => {"records":[{"name":"hello","key":null}]}
			bob:trigger.get {"key":"c/1"} => forbidden key
			bob:trigger.get {"key":"c/2"} => forbidden key
			bob:trigger.count {"key":"c/*"} => forbidden key
			bob:trigger.list {"where":{"a":1}} => forbidden where`,
	})
}

func TestASavedScheduleKeepsItsMaskedValues(t *testing.T) {
	const save = `trigger.create {"key":"c/1","function":"reset","again":"replace","cron_schedule":"@yearly"`

	withSecretStory(t, func(s *secretStory) {
		s.tell(save + `,"data":{"code":"CODE","k":"KEY"}}
			` + save + `,"data":{"code":"***","k":"***"}} => ={"revision":1}
			` + save + `,"data":{"code":"***","k":"***","n":1}} => {"revision":2}
			trigger.run {"key":"c/1"} => {"id":"$kept"}
			` + save + `,"data":{"code":"***1"}} => invalid data.code
			trigger.create {"key":"c/1","function":"hello","again":"replace","cron_schedule":"@yearly","data":{"code":"***1"}} => already_exists key
			` + save + `} => {"data":{"code":null}}`)

		s.wantData("$kept", `{"code":"CODE","k":"KEY","n":1}`)
	})
}

func TestTheSchedulesOfACustomerAreChangedTogether(t *testing.T) {
	const customers = `trigger.create {"key":"c/4/a","function":"hello","cron_schedule":"@daily","data":{"customer":4}}
		trigger.create {"key":"c/4/b","function":"hello","cron_schedule":"@daily","data":{"customer":4}}
		trigger.create {"key":"c/42/a","function":"hello","cron_schedule":"@daily","data":{"customer":42}}
		trigger.create {"name":"nightly","function":"hello","cron_schedule":"@daily"}
		`
	tell(t, map[string]story{
		"lists": customers + `trigger.count {"key":"c/4/*"} => {"count":2}
			trigger.count {"key":"*"} => {"count":3}
			trigger.count {"key":"c/4"} => {"count":0}
			trigger.list {"key":"c/4/b"} => {"records":[{"key":"c/4/b"}]}
			trigger.list {"where":{"customer":42}} => {"records":[{"key":"c/42/a"}]}
			trigger.count {"where":{"customer":4},"key":"c/4/a"} => {"count":1}
			trigger.list {"where":{"":1}} => invalid where`,
		"pause and resume": customers + `trigger.pause {"key":"c/4/a","reason":"own"}
			trigger.pause_many {"key":"c/4/*","dry_run":true} => ={"matched":1,"changed":0}
			trigger.pause_many {"key":"c/4/*","until":"1999-01-01"} => invalid_time until
			trigger.pause_many {"key":"c/4/*","reason":"unpaid","until":"2000-02-01"} => {"matched":1,"changed":1}
			trigger.get {"key":"c/4/a"} => {"pause_reason":"own","paused_until":null}
			trigger.get {"key":"c/4/b"} => {"pause_reason":"unpaid","paused_until":"2000-02-01…"}
			trigger.resume_many {"where":{"customer":4}} => {"matched":2,"changed":2}
			trigger.count {"active":true} => {"count":4}`,
		"a pause is prolonged, and never shortened": customers + `trigger.pause {"key":"c/4/a","until":"2000-02-01"}
			trigger.pause_many {"key":"c/4/a","until":"2000-01-20"} => ={"matched":0}
			trigger.pause_many {"key":"c/4/a","until":"2000-03-01"} => {"matched":1,"changed":1}
			trigger.pause_many {"key":"c/4/a","until":"2000-03-01"} => ={"matched":0}
			trigger.pause_many {"key":"c/4/*","reason":"unpaid"} => {"matched":2,"changed":2}
			trigger.get {"key":"c/4/a"} => {"active":false,"pause_reason":"unpaid","paused_until":null}`,
		"a deletion counts no canceled run": customers + `function.pause {"id":"hello"}
			trigger.run {"key":"c/4/a"} => {"id":"$run"}
			trigger.delete_many#d {"key":"c/4/*"} => {"matched":2,"changed":2}
			run.get {"id":"$run"} => {"status":"Canceled"}
			trigger.create {"key":"c/4/a","function":"hello","cron_schedule":"@daily"}
			trigger.create {"key":"c/4/c","function":"hello","cron_schedule":"@daily"}
			trigger.delete_many#d {"key":"c/4/*"} => ={"matched":2,"changed":2}
			trigger.count {} => {"count":4}`,
		"a refusal is named": customers + `bob:trigger.delete_many {"key":"c/4/*"} => forbidden
			bob:trigger.create {"key":"c/4/c","function":"hello","cron_schedule":"@daily"}
			bob:trigger.delete_many {"key":"c/4/*"} => {"matched":3,"changed":1,"refusal":{"code":"forbidden","message":"sts_…"}}`,
		"a filter is needed": customers + `trigger.delete_many {} => invalid
			trigger.pause_many {"reason":"r"} => invalid
			trigger.delete_many {"key":"*","limit":1} => invalid limit`,
	})
}

func TestABulkChangeOfSchedulesTakesSeveralTurns(t *testing.T) {
	const schedules = bulkChunk + 1

	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()

		for n := range schedules {
			c.must("a", "trigger.create", "", fmt.Sprintf(`{"key":"c/%d","function":"hello","cron_schedule":"@yearly"}`, n))
		}

		for _, verb := range []string{"pause", "resume", "delete"} {
			c.tellLine(fmt.Sprintf(`trigger.%s_many#%[1]s {"key":"c/*"} => {"matched":%d,"changed":%[2]d}`, verb, schedules), nil)
		}
		c.tellLine(`trigger.count {} => {"count":0}`, nil)
		c.checkLog()
	})
}

func TestAKeyInPlaceOfANameGetsAdvice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()

		_, _, err := c.nodes["a"].Ask(t.Context(), "trigger.pause", "admin", "", []byte(`{"id":"customer/4"}`))
		if !api.Is(err, api.NotFound) || !strings.Contains(err.Error(), "if that is its key") {
			t.Errorf("got %v, want not_found with advice about the key", err)
		}
	})
}
