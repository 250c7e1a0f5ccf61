package service

import (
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
		for _, operation := range api.Operations() {
			verb := operation.Name
			for _, name := range requestFields(operation) {
				if name == "wait" && !operation.Has(api.TraitWaits) {
					continue // item.update shares its type with item.create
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
