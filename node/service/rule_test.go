package service

import (
	"strings"
	"testing"
)

func TestRulesCanBeChanged(t *testing.T) {
	const given = followUp + `} => {"id":"$rule","again":"replace","active":true,"data":null}`
	tell(t, map[string]story{
		"the same fields store nothing": given + `
			rule.update {"id":"$rule"} => ={"revision":1}
			rule.update {"id":"$rule","subject":["crm.lead.created"],"after":"24h","function":"hello","data":null,"when":null,"again":null,"active":true,"running_user":"admin"} => ={"revision":1}
			rule.resume {"id":"$rule"} => ={"revision":1}`,
		"empty data differs from none": given + `
			rule.update {"id":"$rule","data":{}} => {"revision":2,"data":{}}
			message.send ` + leadCreated + `
			item.get {"key":"lead/42"} => {"data":{"id":null}}
			rule.update {"id":"$rule","data":null} => {"revision":3,"data":null}
			item.get {"key":"lead/42"} => {"revision":1}
			message.send ` + leadCreated + `
			item.get {"key":"lead/42"} => {"data":{"id":42}}`,
		"null resets a field": given + `
			rule.update {"id":"$rule","key":null} => invalid key
			rule.update {"id":"$rule","subject":null} => invalid subject
			rule.update {"id":"$rule","function":null} => invalid function
			rule.update {"id":"$rule","active":null} => invalid active
			rule.update {"id":"$rule","key":null,"after":null,"cancel_on":null} => {"key":null,"after":null,"cancel_on":[]}
			rule.update {"id":"$rule","cancel_on":[]} => ={"revision":2}
			rule.create {"name":"empty","subject":"a","function":"hello","data":{},"cancel_on":[],"when":null} => {"data":{}}`,
		"an automation takes the place of the function": given + `
			automation.create {"name":"welcome","steps":[{"name":"first","function":"hello"}]}
			rule.update {"id":"$rule","automation":"welcome"} => {"function":null,"automation":{"name":"welcome"}}
			automation.delete {"id":"welcome"} => in_use`,
		"a paused rule makes nothing, and still cancels": given + `
			message.send ` + leadCreated + `
			rule.update {"id":"$rule","active":false} => {"active":false}
			message.send {"subject":"crm.lead.created","data":{"id":1}} => ={"id":null}
			message.send ` + leadClosed + ` => {"canceled":[{}]}
			rule.resume {"id":"$rule","if_revision":1} => conflict if_revision
			rule.resume {"id":"$rule"} => {"active":true,"open":0}`,
		"a deletion cancels the queued items, once": given + `
			message.send ` + leadCreated + `
			function.delete {"id":"hello"} => in_use
			rule.delete#r {"id":"follow up","cancel_items":true} => {"deleted":true}
			rule.delete#r {"id":"follow up","cancel_items":true} => ={"deleted":true}
			item.get {"key":"lead/42"} => {"status":"Canceled","rule":{"id":"$rule"}}`,
		"a create with an id can be repeated": followUp + `,"id":"rul_1234567890123456","data":{"a":1,"b":2}}
			` + followUp + `,"id":"rul_1234567890123456","data":{"b":2,"a":1}} => ={"revision":1}
			` + followUp + `,"id":"rul_1234567890123456"} => already_exists id
			` + followUp + `} => already_exists name`,
	})
}

func TestARuleReadsThePresentTriggers(t *testing.T) {
	tell(t, map[string]story{"when it is new, resumed, or matches other events": `
		trigger.create {"name":"backup","cron_schedule":"@yearly","function":"hello"} => {"id":"$t"}
		trigger.create {"name":"report","cron_schedule":"@yearly","function":"hello"}
		rule.create {"name":"late","subject":["belfry.feed.trigger.*.created","belfry.feed.run.*.completed"],"when":"event.trigger.name == 'backup'","key":"backup","after":"26h","function":"hello"} => {"id":"$rule","created":1}
		item.get {"key":"backup"} => {"run_date_time":"2000-01-02T02:00:00.000Z","data":{"type":"belfry.trigger.created","trigger":{"id":"$t"},"function":{"name":"hello"}}}
		rule.update {"id":"$rule","after":"27h"} => {"created":1}
		rule.pause {"id":"$rule","keep_messages":false}
		rule.resume#r {"id":"$rule"} => {"created":2,"open":1}
		rule.resume#r {"id":"$rule"} => ={"created":2}
		rule.update {"id":"$rule","when":"event.trigger.name == 'report'"} => {"created":3}
		rule.update {"id":"$rule","key":"report"} => {"created":4}
		rule.create {"name":"messages","subject":">","function":"hello"} => {"created":0}`})
}

func TestARuleRunsAsAnotherUserOnlyForASuperuser(t *testing.T) {
	tell(t, map[string]story{
		"bob cannot change the rule of admin, its items or its code": followUp + `} => {"id":"$rule"}
			function.get {"name":"hello"} => {"id":"$f"}
			bob:function.update {"id":"$f","code":"x = 1"} => forbidden
			bob:rule.update {"id":"$rule","data":{"a":1}} => forbidden
			bob:rule.update {"id":"$rule","running_user":"bob"} => forbidden
			bob:rule.delete {"id":"$rule"} => forbidden
			bob:message.send ` + leadCreated + `
			bob:item.update {"key":"lead/42","data":{"a":1}} => forbidden
			bob:rule.pause {"id":"$rule"}
			bob:rule.resume {"id":"$rule"} => forbidden`,
		"the rule of bob runs as bob, whoever sends the message": `
			bob:` + followUp + `,"running_user":"admin"} => forbidden running_user
			bob:` + followUp + `} => {"id":"$rule"}
			bob:rule.update {"id":"$rule","running_user":"admin"} => forbidden running_user
			user.delete {"id":"bob"} => in_use
			message.send ` + leadCreated + `
			item.get {"key":"lead/42"} => {"running_user":{"id":"bob"}}`,
		"bob cannot give a rule back to its creator": followUp + `,"running_user":"bob"} => {"id":"$rule"}
			bob:rule.update {"id":"$rule","running_user":null} => forbidden running_user
			bob:rule.update {"id":"$rule","running_user":"admin"} => forbidden running_user`,
		"bob cannot change the automation of a rule": `
			automation.create {"name":"welcome","steps":[{"name":"first","function":"hello"}]} => {"id":"$a"}
			rule.create {"name":"r","subject":"a","automation":"welcome"}
			bob:automation.update {"id":"$a","description":"x"} => forbidden`,
	})
}

func TestARuleSeesOtherRulesOnlyIfItNamesTheirKind(t *testing.T) {
	const broken = `rule.create {"name":"broken","subject":"a","key":"{{ event.id }}","again":"replace","function":"hello"} => {"id":"$broken"}
		`
	const watch = `rule.create {"after":"1d","function":"hello","name":`
	tell(t, map[string]story{
		"a failure": broken + watch + `"named","subject":"belfry.feed.rule.*.failed","key":"told"}
			` + watch + `"wild","subject":["belfry.feed.*.*.failed","belfry.feed.*.*.paused"]}
			message.send {"subject":"a"} => {"other":[{"did":"failed"}]}
			item.get {"key":"told"} => {"data":{"type":"belfry.rule.failed","id":"$broken","name":"broken","reason":"a","error":{"message":"key: the message has no event.id"}}}
			rule.pause {"id":"broken"}
			rule.get {"name":"wild"} => {"matched":0}`,
		"a pause, but not its own": broken + watch + `"named","subject":"belfry.feed.rule.>","key":"told"}
			rule.update {"id":"named","after":"2d"} => {"matched":0}
			rule.pause {"id":"broken","reason":"wrong"}
			item.get {"key":"told"} => {"data":{"type":"belfry.rule.paused","name":"broken","reason":"wrong"}}`,
		"rules that fail on failures come to an end": broken + watch + `"one","subject":"belfry.feed.rule.*.failed","key":"{{ event.key }}"}
			` + watch + `"two","subject":"belfry.feed.rule.*.failed","key":"{{ event.run }}"}
			message.send {"subject":"a"}
			rule.get {"name":"one"} => {"failed":2}`,
	})
}

func TestABadRuleIsRefused(t *testing.T) {
	const rule = `rule.create {"name":"r","function":"hello","subject":`
	tell(t, map[string]story{"and stores nothing": story(rule + `[]} => invalid subject
		` + rule + `5} => invalid subject
		` + rule + `"a.>.b"} => invalid subject
		` + rule + `"a.b*"} => invalid subject
		` + rule + `"belfry.run.failed"} => invalid subject
		` + rule + `"belfry.feed.run.*.skipped"} => invalid subject
		` + rule + `"belfry.feed.trigger.backup.fired"} => invalid subject
		` + rule + `"belfry.feed.message.>"} => invalid subject
		` + rule + `"belfry.feed.*.rul_1.failed"} => invalid subject
		` + rule + `"a","key":"k","cancel_on":[{"subject":"b","holds":"-1s"}]} => invalid cancel_on.0.holds
		` + rule + `"a","key":"k","cancel_on":[{"subject":"b","holds":"25h"}]} => invalid cancel_on.0.holds
		` + rule + `"a","key":"k","cancel_on":[{"subject":"b","holds":"soon"}]} => invalid cancel_on.0.holds
		` + rule + `[` + strings.Repeat(`"a",`, 20) + `"a"]} => invalid subject
		` + rule + `"a","when":"amount > 1"} => invalid when
		` + rule + `"a","key":"{{ event.id"} => invalid key
		` + rule + `"a,b"} => invalid subject
		` + rule + `"a","key":"lead/{event.id}"} => invalid key
		` + rule + `"a.b","key":"k","cancel_on":[{"subject":"a.*"}]} => invalid cancel_on
		` + rule + `"belfry.feed.run.*.failed","when":"event.triger.name == 'a'"} => invalid when
		` + rule + `"belfry.feed.run.*.failed","data":{"a":"{{ event.error.text }}"}} => invalid data
		` + rule + `"a","key":"a*"} => invalid key
		` + rule + `"a","data":[1]} => invalid data
		` + rule + `"a","data":{"a":"{{ now() }}"}} => invalid data
		` + rule + `"a","again":"refuse"} => invalid again
		` + rule + `"a","at_most_every":"-1h"} => invalid at_most_every
		` + rule + `"a","cancel_on":[{"subject":"b"}]} => invalid key
		` + rule + `"a","key":"k","cancel_on":[{}]} => invalid cancel_on.0.subject
		` + rule + `"a","key":"k","cancel_on":[{"subject":"b","if":"true"}]} => invalid cancel_on.0.if
		` + rule + `"a","key":"k","cancel_on":[` + strings.Repeat(`{"subject":"b"},`, 20) + `{"subject":"b"}]} => invalid cancel_on
		rule.create {"name":"r","subject":"a","function":"gone"} => not_found function`)})
}

func TestATrialStoresNothing(t *testing.T) {
	const canceled = `{"subject":"belfry.feed.*.*.canceled","function":"hello","run":"$1"`
	tell(t, map[string]story{
		"of a message": followUp + `,"active":false}
			rule.test {"id":"follow up","event":{"id":44}} => ={"item":{"key":"lead/44","data":{"id":44}},"why":null}
			rule.test {"id":"follow up"} => ={"item":null,"failed":true,"why":"key: the message has no event.id"}
			rule.test {"id":"follow up","subject":"other"} => ={"why":"the subject does not match"}
			rule.test {"subject":"a.*","when":"event.n > 1","function":"hello"} => ={"why":"when is false: the message has no event.n"}
			nobody:rule.test {"subject":"a","function":"hello","running_user":"admin"} => unknown_user`,
		"of a past event": followUp + `}
			message.send ` + leadCreated + ` => {"created":[{"item":"$1"}]}
			item.cancel {"id":"$1","reason":"late"}
			rule.test ` + canceled + `} => ={"item":{},"event":{"key":"lead/42","status":"Canceled","reason":"late","trigger":null}}
			audit.events {"entity":"message"} => {"events":[{"place":"$place"}]}
			rule.test {"id":"follow up","place":"$place"} => ={"item":{"key":"lead/42"}}
			rule.test {"id":"follow up","place":"999.00000"} => not_found place
			rule.test {"id":"follow up","run":"run_1"} => not_found run
			rule.test {"id":"follow up","run":"$1","event":{}} => invalid event`,
	})
}
