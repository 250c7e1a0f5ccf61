package service

import (
	"testing"

	"github.com/belfryhq/belfry/node/command"
)

func TestPausingAFunction(t *testing.T) {
	tell(t, map[string]story{
		"an operator pauses and resumes": `user.set_role {"id":"bob","role":"operator"}
			bob:function.pause#p {"id":"hello","reason":"down"} => {"paused":{"by":"bob","reason":"down"},"modified_by":"admin"}
			bob:function.pause#p {"id":"hello","reason":"down"} => ={"paused":{"reason":"down"}}
			function.pause {"id":"hello"} => ={"paused":{"reason":"down"}}
			function.pause {"id":"hello","reason":"still"} => {"paused":{"reason":"still"}}
			function.update {"id":"hello","code":"new","if_revision":1} => {"version":2,"paused":{}}
			bob:function.resume {"id":"hello"} => {"paused":null}`,
		"a viewer sees the pause without its reason": `user.set_role {"id":"bob","role":"viewer"}
			bob:function.pause {"id":"hello"} => forbidden
			function.pause {"id":"hello","reason":"down"}
			bob:function.list {} => {"records":[{"paused":{"by":"admin","reason":null}}]}`,
		"a pause has no end": `function.pause {"id":"hello","until":"2001-01-01T00:00:00Z"} => invalid until`,
		"schedules and calls wait": `function.pause {"id":"hello"}
			trigger.create {"name":"t","function":"hello","cron_schedule":"@every 2s"}
			automation.create {"name":"a","steps":[{"name":"s","function":"hello"}]}
			automation.run {"id":"a"}
			wait 3s
			run.list {"function":"hello"} => {"records":[{"held":{"reason":"function_paused"}},{"held":{"reason":"function_paused"}}]}
			run.failures {"overdue_after":"1ms"} => {"attention":[{"count":2,"remedy":"belfry function resume fun_…"}]}`,
	})
}

func TestOneResumeEndsThePauseAndTheSnooze(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.snooze(command.SnoozeGroup)
		c.tellLine(`function.pause {"id":"hello"}`, nil)
		item := c.dueItem()

		c.tellLine(`function.resume {"id":"hello"}`, nil)
		c.wantHeld("item", item, "slots")
	})
}
