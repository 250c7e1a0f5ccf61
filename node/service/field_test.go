package service

import (
	"reflect"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// A known field with a value of the wrong type gets an error about its value. The error never says that the field is
// unknown.
func TestNoFieldIsCalledUnknownForItsValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		for verb, request := range map[string]any{
			"function.create": api.FunctionInput{}, "trigger.create": api.TriggerInput{}, "item.create": api.ItemInput{}, "automation.create": api.AutomationInput{},
			"user.create": api.UserInput{}, "item.create_many": api.ItemsInput{}, "function.get": api.Get{}, "item.get": api.GetEnded{}, "run.get": api.GetEnded{},
			"function.versions": api.VersionsInput{}, "run.logs": api.RunLogsInput{}, "trigger.delete": api.Delete{}, "trigger.pause": api.Pause{},
			"item.cancel": api.Cancel{}, "run.cancel": api.Cancel{}, "function.run": api.Call{}, "run.retry": api.Call{}, "trigger.run": api.TriggerRun{},
			"trigger.preview": api.Preview{}, "user.list": api.NamedList{}, "trigger.list": api.TriggerList{}, "item.list": api.ItemList{}, "run.list": api.RunList{},
			"item.cancel_many": api.CancelMany{}, "item.update_many": api.UpdateMany{}, "run.retry_many": api.RetryMany{}, "run.cancel_many": api.CancelRuns{}, "run.timeline": api.Timeline{}, "run.recent": api.Recent{}, "run.stats": api.Stats{},
			"audit.events": api.AuditEvents{}, "audit.at": api.AuditAt{}, "audit.verify": api.AuditVerify{}, "audit.seal": api.AuditSeal{},
		} {
			if _, err := c.ask("a", verb, "", `{"wait":5}`); takesWait(verb) && (err == nil || api.AsError(err).Message != "wait must be a string, not number") {
				t.Errorf("%s with the wait 5: error %v, want one about its type", verb, err)
			}
			for _, f := range reflect.VisibleFields(reflect.TypeOf(request)) {
				name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
				if name == "" {
					continue
				}
				for _, wrong := range []string{`[[5]]`, `5`, `"x y"`} {
					if _, err := c.ask("a", verb, "", `{"`+name+`":`+wrong+`}`); err != nil && strings.Contains(api.AsError(err).Message, "there is no field") {
						t.Errorf("%s with the %s %s: error %v, want one about its value", verb, name, wrong, err)
					}
				}
			}
		}
	})
}

// A name would select nothing, which looks as if nothing had happened.
func TestANameInPlaceOfAnIDIsInvalid(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		for body, verb := range map[string]string{
			`{"id":"Weekly Report"}`: "audit.events", `{"actor":"Ann"}`: "audit.events",
			`{"ids":["my item"]}`: "item.cancel_many", `{"ids":["order-11"]}`: "item.list", `{"ids":["sci_0000000000000001"]}`: "run.retry_many",
		} {
			if answer, err := c.ask("a", verb, "", body); !api.Is(err, api.Invalid) {
				t.Errorf("%s %s answers %s, %v, want %s", verb, body, answer, err, api.Invalid)
			}
		}
		for _, id := range []string{"a", "admin", "run_1", "fun_0000000000000001"} { // a node, a user and records that are gone
			c.must("a", "audit.events", "", `{"id":"`+id+`"}`)
		}
	})
}
