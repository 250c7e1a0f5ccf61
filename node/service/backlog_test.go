package service

import "testing"

func TestTheBacklogCountsTheDueTasksOfEachPool(t *testing.T) {
	tell(t, map[string]story{
		"later, canceled and other work is left out": `function.create {"name":"mail","pool":"mail","task":{"name":"shop.mail"}}
			function.pause {"id":"hello"}
			item.create {"name":"stored code","function":"hello","after":"0s"}
			item.create {"name":"due","function":"mail","after":"0s"}
			item.create {"name":"elsewhere","function":"mail","after":"0s","pool":"bulk"}
			item.create {"name":"later","function":"mail","after":"1h"}
			function.run {"id":"mail"}
			run.backlog {} => {"pools":{"bulk":1,"mail":2}}
			item.cancel {"id":"due"}
			run.backlog {} => {"pools":{"bulk":1,"mail":1}}
			item.start {"id":"later"}
			run.backlog {} => {"pools":{"bulk":1,"mail":2}}`,
	})
}
