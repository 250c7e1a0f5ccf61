package service

import (
	"strings"
	"testing"
)

const (
	// followUp begins the request for the manual's first rule.
	followUp = `rule.create {"name":"follow up","subject":"crm.lead.created","key":"lead/{{ event.id }}","after":"1d","function":"hello",` +
		`"cancel_on":[{"subject":"crm.lead.closed"}]`
	leadCreated = `{"subject":"crm.lead.created","data":{"id":42}}`
	leadClosed  = `{"subject":"crm.lead.closed","data":{"id":42}}`
)

func TestRulesTurnMessagesIntoItems(t *testing.T) {
	tell(t, map[string]story{
		"an item has the rule's name and user, and the message as its data": followUp + `,"running_user":"bob"} => {"id":"$rule"}
			message.send ` + leadCreated + ` => {"id":"msg_…","created":[{"item":"$1","key":"lead/42"}],"canceled":[]}
			item.get {"key":"lead/42"} => {"name":"follow up","running_user":{"id":"bob"},"rule":{"id":"$rule"},"data":{"id":42},"run_date_time":"2000-01-02T00:00:00.000Z"}
			message.send ` + leadClosed + ` => {"created":[],"canceled":[{"item":"$1"}]}
			rule.get {"id":"$rule"} => {"matched":1,"created":1,"canceled":1,"failed":0,"open":0}`,
		"a message without effect is not stored": followUp + `,"when":"event.id != 42"}
			message.send {"subject":"crm.lead"} => ={"id":null}
			message.send {"subject":"crm.lead.created"} => ={"id":null}
			message.send ` + leadCreated + ` => ={"id":null}`,
		"replace begins the delay anew": followUp + `}
			message.send ` + leadCreated + ` => {"created":[{"item":"$1"}]}
			wait 1s
			message.send ` + leadCreated + ` => {"canceled":[{"item":"$1"}],"created":[{"key":"lead/42","run_date_time":"2000-01-02T00:00:01.000Z"}]}`,
		"keep counts in the item that waits": followUp + `,"again":"keep"}
			message.send ` + leadCreated + ` => {"created":[{"item":"$1"}]}
			wait 1s
			message.send {"subject":"crm.lead.created","data":{"id":42,"new":true}} => {"created":[],"other":[{"did":"kept","item":"$1"}]}
			item.get {"id":"$1"} => {"count":2,"data":{"new":null},"run_date_time":"2000-01-02T00:00:00.000Z"}`,
		"add numbers the keys, and the key finds them all": followUp + `,"again":"add"}
			message.send_many {"messages":[` + leadCreated + `,` + leadCreated + `]} => {"results":[{"created":[{"key":"lead/42"}]},{"created":[{"key":"lead/42~2"}]}]}
			item.count {"key":"lead/42"} => {"count":2}
			item.get {"key":"lead/42~2"} => {"key":"lead/42~2"}
			message.send ` + leadClosed + ` => {"canceled":[{},{}]}`,
		"a cancel that comes first holds for a minute": followUp + `}
			message.send ` + leadClosed + ` => {"other":[{"did":"remembered"}]}
			wait 60s
			message.send ` + leadCreated + ` => {"created":[],"other":[{"did":"withheld"}]}
			message.send {"subject":"crm.lead.created","data":{"id":43}} => {"created":[{}]}
			wait 1ms
			message.send ` + leadCreated + ` => {"created":[{}]}`,
		"holds says how long": `
			rule.create {"name":"r","subject":"down","key":"k","after":"1d","function":"hello","cancel_on":[{"subject":"up","holds":"5m"},{"subject":"gone","holds":"0s"}]}
			message.send {"subject":"gone"} => {"other":[{"did":"nothing"}]}
			message.send {"subject":"down"} => {"created":[{}]}
			message.send {"subject":"up"} => {"canceled":[{}]}
			message.send {"subject":"up"} => {"other":[{"did":"remembered","until":"2000-01-01T00:05:00.000Z"}]}
			wait 5m
			message.send {"subject":"down"} => {"other":[{"did":"withheld"}]}
			wait 1ms
			message.send {"subject":"down"} => {"created":[{}]}`,
		"a message that matches cancel_on only cancels": `
			rule.create {"name":"r","subject":"lead.>","key":"{{ event.id }}","after":"1d","function":"hello","cancel_on":[{"subject":"lead.*","when":"event.done","key":"{{ event.of }}"}]}
			message.send {"subject":"lead.changed","data":{"id":1}} => {"created":[{"item":"$1"}]}
			message.send {"subject":"lead.changed","data":{"id":2,"of":1,"done":true}} => {"created":[],"canceled":[{"item":"$1"}]}`,
		"a rule that fails counts that, and goes on": followUp + `,"data":{"to":"{{ event.email }}"}}
			rule.create {"name":"other","subject":">","function":"hello"}
			message.send ` + leadCreated + ` => {"created":[{}],"other":[{"did":"failed"}]}
			message.send {"subject":"crm.lead.created","data":{"id":1,"email":"a"}} => {"created":[{},{}]}
			item.get {"key":"lead/1"} => {"data":{"to":"a","id":null}}
			rule.get {"name":"follow up"} => {"matched":2,"created":1,"failed":1,"last_error":"data: the message has no event.email"}`,
		"two rules do not get the same key": followUp + `}
			wait 1ms
			rule.create {"name":"other","subject":">","key":"lead/42","again":"replace","function":"hello"}
			message.send ` + leadCreated + ` => {"created":[{}],"other":[{"error":"the rule \"follow up\" has the key…"}]}`,
		"broken characters reach all nodes alike": `
			rule.create {"name":"key","subject":"a","key":"{{ fromBase64('/w==') }}","again":"replace","function":"hello"}
			rule.create {"name":"when","subject":"a","when":"int(fromBase64('/w==')) > 0","function":"hello"}
			rule.create {"name":"data","subject":"a","data":{"a":"{{ fromBase64('/w==') }}","b":"{{ event }}"},"function":"hello"}
			message.send {"subject":"a","data":{"a": "\u00e9<\/", "n": 1.50}} => {"created":[{}],"other":[{"did":"failed"},{"did":"failed"}]}`,
		"a key has at most 500 open items": story(followUp + `,"again":"add"}
			message.send_many {"messages":[` + strings.Repeat(leadCreated+",", 500) + leadCreated + `]}
			rule.get {"name":"follow up"} => {"open":500,"failed":1}
			message.send {"subject":"crm.lead.created","data":{"id":1}}
			item.cancel_many {"rule":"follow up","key":"lead/1"} => {"canceled":1}
			rule.delete {"id":"follow up","cancel_items":true} => {"deleted":true}
			item.count {"status":"Queued"} => {"count":0}`),
	})
}

func TestARepeatedMessageDoesNothingAgain(t *testing.T) {
	const named = `{"subject":"crm.lead.created","id":"d1","data":{"id":42,"a":1}}`
	const several = `{"messages":[` + leadCreated + `,{"subject":""},{"subject":"unheard"},` + leadClosed + `]}`
	const results = `{"results":[{"created":[{"item":"$1"}]},{"error":{"field":"subject"}},{"id":null},{"canceled":[{"item":"$1"}]}]}`
	tell(t, map[string]story{
		"by its id, after the item's end and the request's memory": followUp + `}
			message.send ` + named + ` => {"id":"$m","repeated":null,"created":[{"item":"$1"}]}
			item.cancel {"id":"$1"}
			wait 11m
			message.send {"subject":"crm.lead.created","id":"d1","data":{"a":1,"id":42}} => ={"id":"$m","repeated":true,"created":[{"item":"$1"}]}
			message.send {"subject":"crm.lead.created","id":"d1","data":{"id":43}} => already_exists id
			message.send {"subject":"crm.lead.closed","id":"d1","data":{"id":42}} => {"repeated":null,"other":[{}]}`,
		"by an id that is a number, to its last digit": followUp + `}
			message.send {"subject":"crm.lead.created","id":1541815603606036481,"data":{"id":1}} => {"id":"$m"}
			message.send {"subject":"crm.lead.created","id":"1541815603606036481","data":{"id":1}} => ={"id":"$m","repeated":true}
			message.send {"subject":"crm.lead.created","id":1541815603606036482,"data":{"id":1}} => {"repeated":null}
			message.send {"subject":"crm.lead.created","id":null,"data":{"id":1}} => {"repeated":null}
			message.send {"subject":"crm.lead.created","id":[42]} => invalid id`,
		"by its id, within one request": followUp + `}
			message.send_many {"messages":[` + named + `,` + named + `]} => {"results":[{"id":"$m"},{"id":"$m","repeated":true,"canceled":[]}]}`,
		"by the id of the request": followUp + `}
			message.send#r ` + leadCreated + ` => {"id":"$m","created":[{"item":"$1"}]}
			message.send#r ` + leadCreated + ` => ={"id":"$m","created":[{"item":"$1"}]}
			message.send#r ` + leadClosed + ` => conflict Belfry-Request-Id`,
		"by the id of a request with several": followUp + `}
			message.send_many#r ` + several + ` => ` + results + `
			message.send_many#r ` + several + ` => =` + results,
		"also one that had no effect, and would now cancel a later one": followUp + `} => {"id":"$rule"}
			message.send_many#r {"messages":[{"subject":"lost","data":{"id":42}},` + leadCreated + `]}
			rule.update {"id":"$rule","cancel_on":[{"subject":"lost"}]}
			message.send_many#r {"messages":[{"subject":"lost","data":{"id":42}},` + leadCreated + `]} => ={"results":[{"error":{"code":"conflict"}},{"created":[{}]}]}`,
	})
}

func TestABadMessageIsRefused(t *testing.T) {
	large := `{"subject":"a","data":{"a":"` + strings.Repeat("x", 128<<10-8)
	tell(t, map[string]story{"and stores nothing": story(`
		rule.create {"name":"1","subject":">","function":"hello"}
		message.send {} => invalid subject
		message.send {"subject":"a..b"} => invalid subject
		message.send {"subject":"a b"} => invalid subject
		message.send {"subject":"a.*"} => invalid subject
		message.send {"subject":"belfry.feed.run.x.failed"} => invalid subject
		message.send {"subject":"a","data":[1]} => invalid data
		message.send {"subject":"a","event":{}} => invalid event
		message.send_many {"messages":[]} => invalid messages
		message.send_many {"messages":[` + strings.Repeat("{},", 1000) + `{}]} => too_large messages
		nobody:message.send {"subject":"a"} => unknown_user
		message.send ` + large + `x"}} => too_large data
		rule.create {"name":"2","subject":">","function":"hello"}
		message.send ` + large + `"}} => {"created":[{},{}]}
		rule.create {"name":"3","subject":">","function":"hello"}
		message.send ` + large + `"}} => too_large data`)})
}
