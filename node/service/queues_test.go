package service

import "testing"

func TestTheQueuesCountTheRunsOfEachPool(t *testing.T) {
	const tasks = `function.create {"name":"mail","pool":"mail","task":{"name":"shop.mail"}}
		function.pause {"id":"hello"}
		item.create {"name":"code","function":"hello","after":"0s"} => {"id":"$code"}
		wait 1s
		item.create {"name":"due","function":"mail","after":"0s"} => {"id":"$due"}
		item.create {"name":"elsewhere","function":"mail","after":"0s","pool":"default"}
		item.create {"name":"later","function":"mail","after":"1h"}
		wait 1s
		function.run {"id":"mail"} => {"id":"$call"}
		`

	tell(t, map[string]story{
		"tasks and stored code queue apart": tasks + `run.queues {} => {"total":{"blocked":4,"later":1,"oldest_id":"$code"},"queues":[{"id":"app:default","blocked":1},{"id":"code:default","blocked_by":{"function_paused":1}},{"id":"app:mail","blocked_by":{"no_executor":2},"later":1,"oldest_id":"$due","forecast":{"trend":"stalled"},"functions":null}]}
			run.queues {"pool":"default"} => {"queues":[{"functions":[{"function":{"name":"mail"}}]},{"functions":[{"function":{"name":"hello"}}]}]}
			run.queues {"pool":"nowhere"} => {"queues":[],"total":{"forecast":{"trend":"empty"}}}
			run.count {"pool":"default","unstarted":true} => {"count":2}
			run.count {"pool":"code:default","unstarted":true} => {"count":1}`,
		"a list has unstarted items only on request": tasks + `run.list {"status":"Queued"} => {"records":[{"id":"$call"}]}
			run.list {"pool":"mail"} => {"records":[{"id":"$call"}]}
			run.list {"pool":"mail","state":"late"} => {"records":[{"id":"$call"},{"id":"$due","attempt":0,"held":{"reason":"no_executor"}}]}
			run.list {"state":"blocked","order":"oldest","limit":1} => {"records":[{"id":"$code"}]}
			run.count {"status":"Queued","unstarted":true} => {"count":5}
			run.count {"state":"late","name":"else"} => {"count":1}`,
		"a bulk change keeps to its filter": tasks + `run.cancel_many {"executor":"nobody"} => ={"matched":0}
			run.cancel_many {"state":"due"} => ={"matched":0}
			run.cancel_many {"pool":"app:mail","state":"blocked"} => {"matched":2,"canceled":2}
			run.queues {} => {"total":{"blocked":2,"later":1}}
			run.retry_many {"status":"Canceled","pool":"default"} => ={"matched":0}
			run.retry_many {"status":"Canceled","pool":"mail"} => {"retried":1}`,
		"bad filters are refused": `run.queues {"pool":"Mail"} => invalid pool
			run.list {"pool":"app:"} => invalid pool
			run.list {"state":"Queued"} => invalid state
			run.list {"order":"due"} => invalid order
			run.cancel_many {"unstarted":true} => invalid
			run.cancel_many {"order":"oldest"} => invalid
			run.cancel_many {"status":"Queued","pool":""} => invalid pool
			run.cancel_many {"status":"Queued","order":"oldest"} => invalid order
			run.cancel_many {"status":"Queued","unstarted":true,"runs_only":true} => invalid runs_only
			run.retry_many {"state":"blocked"} => invalid state
			run.retry_many {"status":"Failed","unstarted":true} => invalid unstarted`,
	})
}
