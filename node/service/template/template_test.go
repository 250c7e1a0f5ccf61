package template_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/service/template"
)

func TestAReadyFunctionNamesItsTextAsAParameter(t *testing.T) {
	for _, f := range template.All() {
		if !slices.ContainsFunc(record.Parameters(f.Code), func(p api.Parameter) bool { return p.Name == "text" }) {
			t.Errorf("%s has no parameter text, so the form of a step offers no field for it", f.Name)
		}
	}
}
