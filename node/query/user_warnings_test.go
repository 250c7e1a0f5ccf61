package query

import (
	"testing"

	"github.com/belfryhq/belfry/projection"
)

func TestAUserIsSoughtInTheModulesOfAFunctionOnlyIfItUsesSteps(t *testing.T) {
	for _, usesSteps := range []bool{false, true} {
		f := &projection.Function{UsesSteps: usesSteps}
		f.Files = map[string]string{"people.py": `APPROVERS = ["ada"]`}

		names := namesOfCodeWith([]projection.Record{f}, "ada")
		if found := len(names) > 0; found != usesSteps {
			t.Errorf("uses steps: %t, but found the user: %t", usesSteps, found)
		}
	}
}
