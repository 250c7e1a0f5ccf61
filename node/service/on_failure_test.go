package service

import (
	"strings"
	"testing"
)

func TestTheSettingOnFailure(t *testing.T) {
	const charge = `function.create {"name":"charge","code":"pass","on_failure":"hello"} => {"on_failure":{"id":"$hello","name":"hello"}}
		`
	tell(t, map[string]story{
		"it names another function that exists": charge + `function.update {"id":"charge","on_failure":"nothing"} => not_found on_failure
			function.update {"id":"charge","on_failure":"charge"} => invalid on_failure
			function.update {"id":"charge","name":"pay","on_failure":"charge"} => invalid on_failure
			function.create {"name":"f","code":"pass","on_failure":"f"} => invalid on_failure
			function.update {"id":"charge","on_failure":7} => invalid on_failure`,
		"it follows a rename": charge + `function.update {"id":"hello","name":"release"}
			function.update {"id":"charge","on_failure":"release"} => ={"on_failure":{"name":"release"}}
			function.update {"id":"charge","timeout":"1s"} => {"on_failure":{"id":"$hello"}}`,
		"it keeps the handler until it is removed": charge + `function.delete {"id":"hello"} => in_use
			function.update {"id":"charge","on_failure":""} => {"on_failure":null}
			function.update {"id":"charge","on_failure":{"id":"$hello"}}
			function.update {"id":"charge","on_failure":null} => {"on_failure":null}
			function.delete {"id":"hello"}`,
		"an editor cannot change what would run as another user": charge + `user.set_role {"id":"bob","role":"editor"}
			bob:function.update {"id":"hello","timeout":"1s"}
			item.create {"name":"i","function":"charge","after":"1d"}
			bob:function.update {"id":"hello","timeout":"2s"} => forbidden
			bob:function.update {"id":"charge","on_failure":null} => forbidden`,
	})
}

func TestTheSettingsRetryOnAndNoRetryOn(t *testing.T) {
	tell(t, map[string]story{
		"they take names of classes": `function.update {"id":"hello","retry_on":["OSError","a.f.<locals>.Größe"]} => {"retry_on":["OSError","a.f.<locals>.Größe"]}
			function.update {"id":"hello","no_retry_on":["OSError"]} => invalid no_retry_on
			function.update {"id":"hello","no_retry_on":["valstorm.TimedOut"]} => invalid no_retry_on
			function.update {"id":"hello","retry_on":["A, B"]} => invalid retry_on
			function.update {"id":"hello","retry_on":[""]} => invalid retry_on
			function.update {"id":"hello","retry_on":"OSError"} => invalid retry_on
			function.update {"id":"hello","retry_on":[` + story(strings.Repeat(`"A",`, 50)) + `"A"]} => too_large retry_on
			function.update {"id":"hello","retry_on":null,"no_retry_on":["OSError"]} => {"no_retry_on":["OSError"]}
			function.update {"id":"hello","retry_on":[]} => ={"name":"hello"}`,
	})
}
