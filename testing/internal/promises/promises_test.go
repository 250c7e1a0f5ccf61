package promises_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

// suite is a set of test files of the last release. Its tests of guides run, except unchanged costly ones.
type suite struct {
	dir    string
	files  []string // patterns of sources and embedded files; each must match
	tests  string   // the value of -test.run
	costly func(*testing.T) []costly
	// inProcess says that the tests call the product's packages, so they must link the present ones.
	// Other suites keep the release's client and log verifier.
	inProcess bool
}

func suites() map[string]suite {
	return map[string]suite{
		"guides": {
			dir: "testing/cluster", files: []string{"guide_test.go", "tour_test.go", "*manual*_test.go"}, costly: costlyGuides,
		},
		"libraries": {
			dir: "testing/internal/libraries", files: []string{"*_test.go"}, tests: `^TestThe\w+Guide$`, costly: costlyLibraries,
			inProcess: true,
		},
	}
}

func TestTheGuidesOfTheLastReleaseWork(t *testing.T) {
	setting.Long(t)
	for name, s := range suites() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			listed := exceptions()[name]

			outcome := s.run(t, listed, "-test.run="+s.tests, "-test.skip="+s.unchangedTests(t))
			if problems := outcome.problems(); len(problems) > 0 {
				t.Fatalf("%s\n%q\nKeep the release's behaviour. If it was a wrong result, list it in exceptions_test.go.", outcome.output, problems)
			}
			t.Logf("%d tests and subtests pass", len(outcome.tests("PASS")))

			for n, e := range listed {
				others := slices.Delete(slices.Clone(listed), n, n+1)
				without := s.run(t, others, "-test.run="+patternOf(e.test))
				if !slices.Contains(without.tests("FAIL"), e.test) {
					t.Errorf("%s does not fail without the exception for %q: remove the exception", e.test, e.old)
				}
			}
		})
	}
}

func TestEachExceptionHasASuiteAndAWrongResult(t *testing.T) {
	for name, listed := range exceptions() {
		if _, found := suites()[name]; !found {
			t.Errorf("there is no suite %q: list its exceptions under a name of suites()", name)
		}

		for _, e := range listed {
			if e.wrongResult == "" {
				t.Errorf("an exception of %s has no reason: name the wrong result that it corrects", e.test)
			}
		}
	}
}
