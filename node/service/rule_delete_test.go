package service

import "testing"

func TestDeletingARuleWithManyItems(t *testing.T) {
	send := story(messagesWith(`{"subject":"s","data":{"n":%d}}`, 600))

	tell(t, map[string]story{
		"it cancels them all": `rule.create {"name":"r","subject":"s","after":"1d","function":"hello"}
			` + send + `
			rule.delete {"id":"r"} => in_use
			rule.delete {"id":"r","dry_run":true} => in_use
			item.count {"status":"Queued"} => {"count":600}
			rule.delete {"id":"r","cancel_items":true,"dry_run":true} => ={"deleted":true}
			rule.delete {"id":"r","if_revision":7} => conflict if_revision
			bob:rule.delete {"id":"r"} => forbidden
			rule.delete#d {"id":"r","cancel_items":true,"if_revision":1} => {"deleted":true}
			rule.delete#d {"id":"r","cancel_items":true,"if_revision":1} => ={"deleted":true}
			rule.count {} => {"count":0}
			item.count {"status":"Canceled"} => {"count":600}`,
		"runs that have begun continue": `automation.create {"name":"a","steps":[{"name":"nap","wait":{"for":"1d"}}]}
			rule.create {"name":"r","subject":"s","after":"1s","automation":"a"}
			` + send + `
			wait 3s
			message.send {"subject":"s"}
			rule.delete {"id":"r"} => in_use
			rule.delete {"id":"r","cancel_items":true} => {"deleted":true}
			item.count {"status":"Canceled"} => {"count":1}`,
		"it needs no consent if it cancels nothing": `automation.create {"name":"a","steps":[{"name":"nap","wait":{"for":"1d"}}]}
			rule.create {"name":"r","subject":"s","automation":"a"}
			message.send {"subject":"s"}
			wait 1s
			rule.delete {"id":"r"} => {"deleted":true}
			item.count {"status":"Canceled"} => {"count":0}`,
	})
}
