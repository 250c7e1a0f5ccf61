package compat_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestNothingThatAReleaseOfferedIsGone keeps the known breaks equal to those that apidiff finds.
func TestTheUpgradeGuideListsExactlyTheKnownBreaks(t *testing.T) {
	const guide = "node/manual/reference/go-upgrade.md"
	listed := namesInGuide(t, moduleDir+"/"+guide)

	var broken []string
	for _, entry := range knownBreaks(t, "d5bd543") {
		name, _, _ := strings.Cut(entry, ":")
		broken = append(broken, strings.NewReplacer("(*", "", ")", "").Replace(name))
	}

	for _, name := range broken {
		if !slices.Contains(listed, name) {
			t.Errorf("%s is broken: add it to %s, with its replacement", name, guide)
		}
	}
	for _, name := range listed {
		if !slices.Contains(broken, name) {
			t.Errorf("%s is not broken: remove it from %s", name, guide)
		}
	}
}

// namesInGuide returns the names in the first column of the guide's tables.
func namesInGuide(t *testing.T, path string) (names []string) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	rowWithReplacement := regexp.MustCompile("(?m)^[|] `([^|]+)` [|] [A-Z]")
	for _, row := range rowWithReplacement.FindAllStringSubmatch(string(text), -1) {
		names = append(names, strings.Split(row[1], "`, `")...)
	}
	return names
}
