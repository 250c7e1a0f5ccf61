package service

import (
	"testing"
	"time"
)

func TestCallersAreFoundInCode(t *testing.T) {
	const campaign = `function.create {"name":"mail","code":"call('mail')"}
		function.create {"name":"campaign","code":"import lib","files":{"lib.py":"call('mail')"}}
		`
	const warns = `{"note":"the function \"campaign\" may still call it…"}`

	tell(t, map[string]story{
		"for a list": campaign + `function.callers {"function":"mail"} => {"callers":[{"function":{"name":"campaign"},"in_code":true}]}
			function.callers {} => {"callers":[{}]}
			function.callers {"function":"campaign"} => {"callers":[]}
			function.callers {"function":"nope"} => not_found function`,
		"for a deletion": campaign + `function.delete {"id":"mail","dry_run":true} => =` + warns + `
			function.delete {"id":"mail"} => ` + warns,
		"of an automation": `automation.create {"name":"flow","steps":[{"name":"s","function":"hello"}]}
			function.create {"name":"campaign","code":"call('flow')"}
			automation.delete {"id":"flow"} => ` + warns,
		"for a rename": campaign + `function.update {"id":"mail","name":"post"} => ` + warns,
	})
}

func TestCallersAreFoundByRecentRuns(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`function.create {"name":"mail","code":"x"}`)
		r.claim()
		r.call("mail", 1, `{}`)

		r.tell(`function.callers {"function":"mail"} => {"callers":[{"function":{"name":"hello"},"in_code":false,"last_call":"2000…"}]}`)
	})
}

func TestAFormerNameIsReservedForARunThatHasBegun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`function.create {"name":"charge","code":"x","applied":{"project":"p","file":"f.py","was":["bill"]}}`)
		r.claim()
		time.Sleep(time.Millisecond)
		r.tell(`function.create {"name":"bill","code":"x"} => {"note":"\"bill\" is a former name of \"charge\"…"}`)

		r.call("bill", 1, `{}`)
		r.called()[0].tell(`run.get {"id":"$r"} => {"function":{"name":"charge"}}`)

		later := &byHand{testCluster: r.testCluster, id: r.must("a", "function.run", "", `{"id":"hello"}`)}
		later.claim()
		later.call("bill", 1, `{}`)
		later.called()[0].tell(`run.get {"id":"$r"} => {"function":{"name":"bill"}}`)
	})
}
