package reference_test

import (
	"regexp"
	"strings"
	"testing"
)

// The Makefile names the tests that get a program with the race detector. A renamed one would lose it without a word.
func TestTheRacedTestsExist(t *testing.T) {
	raced := regexp.MustCompile(`(?m)^RACED := '\^Test\((.+)\)`).FindStringSubmatch(read(t, "../../Makefile"))
	if raced == nil {
		t.Fatal("the Makefile has no list RACED")
	}
	var sources strings.Builder
	for _, file := range filesBelow(t, "../cluster", ".go") {
		sources.WriteString(read(t, file))
	}
	for name := range strings.SplitSeq(raced[1], "|") {
		if !strings.Contains(sources.String(), "\nfunc Test"+name+"(") {
			t.Errorf("RACED of the Makefile names Test%s, which testing/cluster does not have", name)
		}
	}
}

// Only make test runs the packages of SEQUENTIAL, so a long test there would never run in CI.
func TestSequentialPackagesHaveNoLongTests(t *testing.T) {
	joined := strings.ReplaceAll(read(t, "../../Makefile"), "\\\n", "")
	list := regexp.MustCompile(`(?m)^SEQUENTIAL := (.+)`).FindStringSubmatch(joined)
	if list == nil {
		t.Fatal("the Makefile has no list SEQUENTIAL")
	}
	long := regexp.MustCompile(`setting\.Long\(|testing\.Short\(`)
	for dir := range strings.FieldsSeq(list[1]) {
		for _, file := range filesBelow(t, "../../"+strings.TrimSuffix(dir, "/..."), ".go") {
			if long.MatchString(read(t, file)) {
				t.Errorf("%s has a long test: take %s out of SEQUENTIAL in the Makefile", file, dir)
			}
		}
	}
}
