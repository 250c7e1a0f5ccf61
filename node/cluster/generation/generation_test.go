package generation_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/cluster/generation"
)

func TestNextFollowsTheHighestGenerationOfItsName(t *testing.T) {
	for want, used := range map[string][]string{
		"n1-gen2":  {"n1", "n2-gen7", "n10", "n1-gen1", "n1-gen02"},
		"n1-gen3":  {"n1", "n1-gen2"},
		"n1-gen11": {"n1-gen10", "n1-gen9"},
	} {
		if got := generation.Next("n1", used); got != want {
			t.Errorf("after %v comes %s, want %s", used, got, want)
		}
	}
}

func TestNamesOfAnyLengthHaveGenerationsOfTheirOwn(t *testing.T) {
	for length := 1; length <= 32; length++ {
		name, neighbour := strings.Repeat("a", length-1)+"0", strings.Repeat("a", length-1)+"1"
		second := generation.Next(name, nil)
		last := generation.Next(second, []string{strings.TrimSuffix(second, "2") + "999998"})

		switch {
		case len(last) > 32:
			t.Errorf("%s is too long for a name", last)
		case !generation.Replaces(second, name) || !generation.Replaces(last, second) || generation.Replaces(name, second):
			t.Errorf("%s, %s and %s are not in this order", name, second, last)
		case generation.Related(second, neighbour):
			t.Errorf("%s is taken for a generation of %s", second, neighbour)
		case !generation.IsFirst(name) || generation.IsFirst(second):
			t.Errorf("%s is not the first generation, or %s is", name, second)
		}
	}
}
