package promises_test

import (
	"errors"
	"regexp"
	"slices"
	"testing"
)

// outcome is how a test program with -test.v has ended.
type outcome struct {
	output string
	err    error
}

// tests returns the names of the tests and subtests with a verdict: PASS, FAIL or SKIP.
func (o outcome) tests(verdict string) (names []string) {
	for _, found := range regexp.MustCompile(`(?m)^ *--- `+verdict+`: (\S+)`).FindAllStringSubmatch(o.output, -1) {
		names = append(names, found[1])
	}
	return names
}

// problems is empty if tests have run, and each has passed in full.
func (o outcome) problems() (found []string) {
	if o.err != nil {
		found = append(found, o.err.Error())
	}
	if len(o.tests("PASS")) == 0 {
		found = append(found, "no test passed")
	}

	for _, name := range o.tests("FAIL") {
		found = append(found, name+" failed")
	}
	for _, name := range o.tests("SKIP") {
		found = append(found, name+" was skipped")
	}
	return found
}

func TestOnlyACompleteSuccessCounts(t *testing.T) {
	const passed = "--- PASS: TestA (0.01s)\n"
	for name, c := range map[string]struct {
		given outcome
		want  []string
	}{
		"all tests pass":       {outcome{output: passed}, nil},
		"a test fails":         {outcome{output: passed + "--- FAIL: TestB (0.00s)\n"}, []string{"TestB failed"}},
		"a subtest is skipped": {outcome{output: passed + "    --- SKIP: TestA/uv (0.00s)\n"}, []string{"TestA/uv was skipped"}},
		"no test matches":      {outcome{output: "testing: warning: no tests to run\nPASS\n"}, []string{"no test passed"}},
		"the program crashes":  {outcome{output: passed, err: errors.New("exit status 2")}, []string{"exit status 2"}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.given.problems(); !slices.Equal(got, c.want) {
				t.Errorf("the problems are %q, want %q", got, c.want)
			}
		})
	}
}
