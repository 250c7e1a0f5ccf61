package service

import (
	"strings"
	"testing"
)

// The log verifier also checks that each report shares the commit of its cause.
func TestAbortReports(t *testing.T) {
	const tasks = `function.create {"name":"aborted","task":{"name":"aborted","on_abort":"aborted"}}
		function.create {"name":"mail","task":{"name":"shop.mail","on_abort":"aborted"}}
		`
	large := story(`"function":"mail","after":"1d","data":{"a":"` + strings.Repeat("x", 262_000) + `"}`)

	tell(t, map[string]story{
		"a cancel has one, which has none": tasks + `item.create {"name":"i","function":"mail","after":"1d","running_user":"bob","data":{"to":"Ann"}}
			item.cancel {"id":"i","reason":"typo"} => {"status":"Canceled"}
			item.cancel {"id":"i"} => ={"status":"Canceled"}
			item.count {"function":"aborted","running_user":"bob","where":{"task":"shop.mail","cause":"canceled","reason":"typo","data.to":"Ann"}} => {"count":1}
			item.cancel_many {"function":"aborted"} => {"canceled":1}
			item.count {} => {"count":2}`,
		"a move has none": tasks + `item.create {"name":"i","function":"mail","after":"1d"}
			run.cancel_many {"function":"mail","moved":true} => invalid moved
			run.cancel_many {"status":"Queued","moved":true} => {"canceled":1}
			item.count {} => {"count":1}`,
		"an expiry has one": tasks + `item.create {"name":"i","function":"mail","after":"0s","start_within":"1s"}
			wait 5s
			item.count {"function":"aborted","where":{"cause":"expired","unstarted":true}} => {"count":1}`,
		"a replaced item has one, also with the largest data": tasks + `item.create {"name":"i","key":"k",` + large + `}
			item.create {"name":"i","key":"k","again":"replace",` + large + `} => {"status":"Queued"}
			item.count {"function":"aborted"} => {"count":1}`,
		"a cancel of everything spans commits, and spares the reports": tasks + story(strings.Repeat(`item.create {"name":"i",`+string(large)+"}\n", 5)) +
			`item.cancel_many {"status":"Queued"} => {"matched":5,"canceled":5}
			item.cancel_many {"status":"Queued"} => {"matched":0}
			run.cancel_many {"status":"Queued"} => {"matched":0}
			item.count {"function":"aborted","status":"Queued"} => {"count":5}`,
		"a cancel by a rule has one": tasks + `item.create {"name":"i","key":"k","function":"mail","after":"1d"}
			rule.create {"name":"r","subject":"s","key":"k","again":"replace","function":"hello","cancel_on":[{"subject":"belfry.feed.user.*.created"}]}
			user.create {"id":"ann"}
			item.count {"function":"aborted"} => {"count":1}`,
		"queued jobs of rules and schedules have none": tasks + `rule.create {"name":"r","subject":"s","after":"1d","function":"mail"}
			message.send {"subject":"s"}
			rule.delete {"id":"r","cancel_items":true}
			trigger.create {"name":"t","cron_schedule":"@every 1s","function":"mail"}
			wait 2s
			trigger.pause {"id":"t"}
			item.count {"function":"aborted"} => {"count":0}`,
		"a task without on_abort has none": tasks + `function.update {"id":"mail","task":{"name":"shop.mail","on_abort":""}}
			item.create {"name":"i","function":"mail","after":"1d"}
			item.cancel {"id":"i"}
			item.count {} => {"count":1}`,
		"a change of another field keeps on_abort": tasks + `function.update {"id":"mail","task":{"name":"shop.mail","module":"m","on_abort":"aborted"}}
			item.create {"name":"i","function":"mail","after":"1d"}
			item.cancel {"id":"i"}
			item.count {} => {"count":2}`,
		"a deletion cannot end a queued task": tasks + `item.create {"name":"i","function":"mail","after":"1d","running_user":"bob"}
			function.delete {"id":"mail"} => in_use
			user.delete {"id":"bob"} => in_use`,
	})
}
