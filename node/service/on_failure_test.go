package service

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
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
		"it is a use of the handler": charge + `function.callers {"function":"hello"} => {"callers":[{"function":{"name":"charge"},"on_failure":true}]}`,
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

func TestWhoSeesTheLinksOfAFailureHandler(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		p.must("a", "user.set_role", "", `{"id":"pay","role":"viewer"}`)
		p.must("a", "function.update", "", `{"id":"pay","on_failure":"shop.mail"}`)
		failed := &byHand{testCluster: p.testCluster, id: p.must("a", "function.run", "", `{"id":"pay"}`)}
		failed.claim()
		failed.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "E", Message: "confidential"}})

		get := func(user, fields, run string) string {
			got, err := p.token(user, fields)("run.get", "", `{"strong":true,"id":"`+run+`"}`)
			if err != nil {
				p.t.Fatal(err)
			}
			return got
		}

		const all = `"only":["run.get"]`
		handler := &byHand{testCluster: p.testCluster, id: regexp.MustCompile(`sci_\w+`).FindString(get("shop", all, failed.id))}
		handler.claim()
		handlerRun := eventlog.PrefixRun + eventlog.Suffix(handler.id)

		for _, c := range []struct {
			user, fields, run, text string
			want                    bool
		}{
			{"shop", all, handlerRun, "confidential", true},
			{"pay", all, handlerRun, "confidential", false},
			{"pay", all, handlerRun, failed.id, true},
			{"pay", all, failed.id, handlerRun, true},
			{"shop", forShop, handlerRun, `"handles"`, false},
			{"shop", `"functions":["pay"]`, failed.id, `"handled_by"`, false},
		} {
			if got := get(c.user, c.fields, c.run); strings.Contains(got, c.text) != c.want {
				t.Errorf("%+v: got %s", c, got)
			}
		}
	})
}

func TestARerunWithKeptStepsWarnsOfTheFailureHandler(t *testing.T) {
	withPayroll(t, func(p *payroll) {
		p.must("a", "function.update", "", `{"id":"pay","on_failure":"shop.mail"}`)
		failed := &byHand{testCluster: p.testCluster, id: p.must("a", "function.run", "", `{"id":"pay"}`)}
		failed.claim()
		failed.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "E"}})

		ask := p.token("shop", `"only":["run.get","run.retry","run.retry_many"]`)
		for _, c := range []struct {
			verb, fields string
			want         bool
		}{
			{"run.retry_many", `{"ids":["%s"],"dry_run":true}`, false},
			{"run.retry_many", `{"ids":["%s"],"dry_run":true,"keep_steps":true}`, true},
			{"run.retry", `{"id":"%s","keep_steps":true}`, true},
		} {
			got, err := ask(c.verb, "", fmt.Sprintf(c.fields, failed.id))
			if err != nil || strings.Contains(got, "has started its failure handler") != c.want {
				p.t.Errorf("%+v: got %s, %v", c, got, err)
			}
		}
	})
}
