package service

import "testing"

func TestExpressionsSeeTheContextOfTheirRun(t *testing.T) {
	const (
		create = `automation.create {"name":"a","steps":[{"name":"nap","wait":{"for":"1s"}},{"name":"s","function":"hello","data":` +
			`{"run":"{{ run }}","keyless":"{{ [run.key == nil, run.key == '', len(run.key) == 0, not (run.key startsWith 'k')] }}"}}]} => {"id":"$a"}
			`
		passed = `
			wait 2s
			wait 2s
			run.list {"function":"hello","limit":1} => {"records":[{"id":"$c"}]}
			run.get {"id":"$c"} => `
	)
	tell(t, map[string]story{
		"a backfill": create + `trigger.create {"name":"t","automation":"a","cron_schedule":"0 3 * * *","time_zone":"Europe/Berlin"} => {"id":"$t"}
			trigger.backfill {"id":"t","from":"1999-06-01","to":"1999-06-01"}` + passed +
			`{"data":{"keyless":[true,true,true,true],"run":{"name":"t","key":null,"trigger":"$t","function":"a","function_id":"$a","function_version":1,` +
			`"attempt":2,"first_scheduled_for":"1999-06-01T01:00:00.000Z","time_zone":"Europe/Berlin"}}}`,
		"the second item of a key": create + `rule.create {"name":"r","automation":"a","subject":"s","key":"k","again":"add","after":"1s"}
			message.send {"subject":"s"}
			wait 1s
			message.send {"subject":"s"} => {"created":[{"item":"$i","key":"k~2"}]}` + passed +
			`{"data":{"keyless":[false,false,false,false],"run":{"key":"k","item":"$i","rule":"r","after":1,"time_zone":"UTC"}}}`,
	})
}
