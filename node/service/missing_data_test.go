package service

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestMissingDataIsNoted(t *testing.T) {
	const (
		needsTo = `the function hello needs \"to\": add that to the data`
		daily   = `"function":"hello","cron_schedule":"@daily"`
	)

	withRunByHand(t, func(r *byHand) {
		r.must("a", "function.update", "", `{"id":"hello","code":"def execute(u, to, cc=1, **kw): pass"}`)
		for _, c := range []struct {
			verb, body string
			noted      bool
		}{
			{"trigger.create", `{"name":"t","dry_run":true,` + daily + `}`, true},
			{"trigger.create", `{"name":"t",` + daily + `}`, true},
			{"trigger.update", `{"id":"t","data":{"to":null}}`, false},
			{"item.create", `{"name":"i",` + nextYear + `}`, true},
			{"item.create_many", `{"items":[{"name":"j","data":{"To":1},` + nextYear + `}]}`, true},
			{"item.create", `{"name":"k","data":{"to":1,"text":2},` + nextYear + `}`, false},
			{"rule.create", `{"name":"passes","subject":"a","function":"hello"}`, false},
			{"rule.create", `{"name":"r","subject":"a","function":"hello","data":{"cc":1}}`, true},
			{"automation.create", `{"name":"a","steps":[{"name":"s","function":"hello","data":{"to":1}}]}`, false},
		} {
			response, err := r.ask("b", c.verb, "", c.body)
			if err != nil || strings.Contains(string(response), needsTo) != c.noted {
				t.Errorf("%s %s: got %s and %v, want the note: %t", c.verb, c.body, response, err, c.noted)
			}
		}

		response, err := r.ask("b", "function.update", "", `{"id":"hello","code":"def execute(u, **kw): kw['text']"}`)
		for part, want := range map[string]bool{`schedule \"t\"`: true, `rule \"r\"`: true, `step \"s\"`: true, "; 2 queued items": true, "passes": false} {
			if strings.Contains(string(response), part) != want {
				t.Errorf("new code: got %s and %v, want %s in it: %t", response, err, part, want)
			}
		}
		r.wantPart("a", "item.create", `{"name":"l",`+nextYear+`}`, `needs \"text\"`)
	})
}

func TestCurlyQuotesGetAPlainMessage(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		for _, verb := range []string{"function.run", "item.create", "trigger.update", "message.send"} {
			_, err := r.ask("a", verb, "", `{"data":{“to”: 1}}`)
			if !api.Is(err, api.Invalid) || !strings.Contains(err.Error(), `write a straight " in place of “`) {
				t.Errorf("%s: got %v", verb, err)
			}
		}
	})
}
