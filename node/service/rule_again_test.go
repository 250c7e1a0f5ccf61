package service

import "testing"

func TestARuleReplacesItemsWithoutADelayOnlyOnRequest(t *testing.T) {
	const create = `rule.create {"name":"r","subject":"paid","function":"hello"`

	tell(t, map[string]story{
		"a new rule with a key names again": create + `,"key":"k"} => invalid again
			` + create + `,"key":"k","again":null} => invalid again
			` + create + `,"key":"k","after":"0s","one_at_a_time":true} => invalid again
			` + create + `,"key":"k","again":"replace"} => {"again":"replace"}`,
		"so does one in a deploy": `project.deploy {"changes":[{"kind":"rule","create":{"id":"rul_1234567890123456","name":"r","subject":"paid","function":"hello","key":"k"}}]}` +
			` => invalid changes.0.again`,
		"a delay keeps the default": create + `,"key":"k","after":"1m"} => {"again":"replace"}
			rule.update {"id":"r","after":null,"at_most_every":"1m"} => {"again":"replace"}
			rule.update {"id":"r","at_most_every":null} => invalid again`,
		"an update that adds the key names it": create + `,"one_at_a_time":true}
			rule.update {"id":"r","key":"k"} => invalid again
			rule.update {"id":"r","key":"k","again":"add"}
			rule.update {"id":"r","again":null} => invalid again`,
		"a rule that signals has no items": `rule.create {"name":"r","subject":"paid","key":"k","signal":"paid"}
			rule.update {"id":"r","function":"hello"} => invalid again`,
		"a stored rule stays, also when apply resets the field": create + `,"key":"k","again":"replace"}
			rule.update {"id":"r","key":"other","again":null} => {"again":"replace"}`,
	})
}
