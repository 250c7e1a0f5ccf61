package service

import "testing"

func TestMissingArgumentsAreNamed(t *testing.T) {
	const mail = `function.create {"name":"mail","code":"def execute(current_user, body, **rest): pass"}
		`
	const drip = `automation.create {"name":"drip","steps":[{"name":"a","function":"hello","data":{"to":"{{ data.email }}","name":"{{ data.name ?? '' }}"}},` +
		`{"name":"b","when":"'days' in data","wait":{"for":"{{ data.days }}d"}}]} => {"note":null}
		`
	tell(t, map[string]story{
		"by the test of a rule": mail + `rule.create {"name":"r","subject":"lead","function":"mail"} => {"note":null}
			rule.test {"id":"r","event":{"id":1}} => {"failed":null,"note":"the function mail needs \"body\"…"}
			rule.test {"id":"r","event":{"body":1}} => {"note":null}`,
		"if no event of Belfry has them": mail + `rule.create {"name":"r","subject":"belfry.feed.run.*.failed","function":"mail"} => {"note":"the function mail needs \"body\"…"}`,
		"by all that run an automation": drip + `automation.get {"id":"drip"} => {"data_fields":[{"name":"email","required":true},{"name":"name","required":false},{"name":"days","required":false}]}
			trigger.create {"name":"t","cron_schedule":"@daily","automation":"drip"} => {"note":"the automation drip needs \"email\":…"}
			rule.test {"subject":"lead","automation":"drip"} => {"note":"the automation drip needs \"email\":…"}
			automation.create {"name":"outer","steps":[{"name":"a","automation":"drip"}]} => {"note":"step 1, \"a\": the automation drip needs \"email\":…"}`,
		"when an automation gains one": drip + `trigger.create {"name":"t","cron_schedule":"@daily","automation":"drip","data":{"email":"a"}} => {"note":null}
			automation.update {"id":"drip","steps":[{"name":"a","wait":{"until":"{{ data.due }}"}}]} => {"note":"the automation drip needs \"due\": add that to the data of the schedule…"}`,
	})
}
