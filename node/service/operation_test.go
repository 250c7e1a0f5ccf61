package service

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// The traits of each row say what its handler accepts.
func TestHandlersAgreeWithTheTable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()

		for _, operation := range api.Operations() {
			for _, probe := range []struct {
				trait      api.Trait
				body, want string
			}{
				{api.TraitByName, `{"id":"no such name"}`, `(named|no function|no automation) "no such name"`},
				{api.TraitByKey, `{"key":"no such key"}`, `with the key "no such key"`},
				{api.TraitWaits, `{"wait":5}`, "wait must be a string"},
				{api.TraitDryRun, `{"dry_run":5}`, "dry_run must be"},
			} {
				if probe.trait == api.TraitDryRun && operation.Has(api.TraitRead) {
					continue // rule.test takes all fields of a create
				}

				_, err := c.ask("a", operation.Name, "", probe.body)
				if regexp.MustCompile(probe.want).MatchString(fmt.Sprint(err)) != operation.Has(probe.trait) {
					t.Errorf("%s %s: got %v; the table has the trait: %v", operation.Name, probe.body, err, operation.Has(probe.trait))
				}
			}
		}
	})
}

// requestFields lists the JSON names of the fields of an operation's request.
func requestFields(operation api.Operation) []string {
	var names []string
	for _, f := range reflect.VisibleFields(operation.Request) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			names = append(names, name)
		}
	}
	return names
}
