package reference_test

import (
	"regexp"
	"strings"
	"testing"
)

// checks.mk names the tests that get a program with the race detector. A renamed one would lose it without a word.
func TestTheRacedTestsExist(t *testing.T) {
	raced := regexp.MustCompile(`(?m)^RACED := '\^Test\((.+)\)`).FindStringSubmatch(read(t, "../checks.mk"))
	if raced == nil {
		t.Fatal("checks.mk has no list RACED")
	}
	var sources strings.Builder
	for _, file := range filesBelow(t, "../cluster", ".go") {
		sources.WriteString(read(t, file))
	}
	for name := range strings.SplitSeq(raced[1], "|") {
		if !strings.Contains(sources.String(), "\nfunc Test"+name+"(") {
			t.Errorf("RACED of checks.mk names Test%s, which testing/cluster does not have", name)
		}
	}
}
