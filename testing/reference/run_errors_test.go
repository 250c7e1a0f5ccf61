package reference_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const runErrorsIntroduction = `# Run errors

<!-- Written by make generate. Change testing/reference/run_error_catalogue_test.go instead. -->

<!-- keywords: error type, error types, exception types -->

When your code raises an exception, the run's error has the name of that exception, such as ` + "`KeyError`" + `. This page lists the error types that come from Belfry itself. [Failures](../failures.md) explains how to investigate and rerun a failed run.
`

func TestThePageOfRunErrorsFollowsTheCatalogue(t *testing.T) {
	var page strings.Builder
	page.WriteString(runErrorsIntroduction)

	for _, e := range runErrors() {
		fmt.Fprintf(&page, "\n## %s\n\n%s\n\n%s\n\nSee %s.\n", e.name, e.meaning, e.remedy, linkToGuide(e.guide))
	}

	checkGenerated(t, "../../node/manual/reference/run-errors.md", page.String())
}

// linkToGuide links from the reference to a page of the manual: [scheduled items](../scheduled-items.md).
func linkToGuide(page string) string {
	name, inReference := strings.CutPrefix(page, "reference/")
	words := strings.ReplaceAll(strings.TrimSuffix(name, ".md"), "-", " ")

	if inReference {
		return fmt.Sprintf("[%s](%s)", words, name)
	}
	return fmt.Sprintf("[%s](../%s)", words, name)
}

func TestTheCatalogueHasExactlyTheRunErrorsOfTheCode(t *testing.T) {
	inCode := errorTypesInCode(t)

	known := typesOutsideTheCatalogue()
	for _, e := range runErrors() {
		known[e.name] = "it is in the catalogue"
	}

	for _, name := range slices.Sorted(maps.Keys(inCode)) {
		if known[name] == "" {
			t.Errorf("%s has the error type %s: add it to runErrors, and run make generate", inCode[name], name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(known)) {
		if inCode[name] == "" {
			t.Errorf("no code has the error type %s: remove it from runErrors or typesOutsideTheCatalogue", name)
		}
	}
}

// typesOutsideTheCatalogue says why a type in the code needs no entry.
func typesOutsideTheCatalogue() map[string]string {
	const (
		python     = "it is Python's own"
		deliberate = "the function's code raises it on purpose"
		interrupts = "it only interrupts the code, and the executor reports the cause"
	)

	return map[string]string{
		"CalledProcessError": python,
		"PatchedElsewhere":   "it only declines a run, which another version then takes",
		"SystemExit":         python,
		"Fail":               deliberate,
		"Retry":              deliberate,
		"Snooze":             deliberate,
		"Canceled":           interrupts,
		"Leave":              interrupts,
		"Stopped":            interrupts,
		"TimedOut":           interrupts,
		"ExecutorStopped":    "the leader stores an interruption or ExecutorLost instead",
		"Declined":           "the run waits for another version of its task",
		"Mismatch":           "it becomes InvalidArguments, InvalidResult or a TypeError",
		"SecretRefused":      "it becomes ResultNotJSON, InvalidResult or a TypeError",
		"TaskFailed":         "a handle raises it in the program that has enqueued",
		"OwnError":           "it is only a base class",
		"Unsupported":        "it becomes a warning about a beat entry, outside of runs",
		"Stays":              "it keeps a task from being moved to another broker, outside of runs",
		"NeedsSender":        "it becomes a warning about a beat entry, outside of runs",
	}
}

// errorTypesInCode returns each type of error that the code of nodes and executors names, with a file that does.
func errorTypesInCode(t *testing.T) map[string]string {
	t.Helper()

	patterns := map[string][]*regexp.Regexp{
		".go": {
			regexp.MustCompile(`\b[eE]rror[A-Z]\w* += "([A-Z]\w+)"`),
			regexp.MustCompile(`(?:Error\{\s*Type: +|Error\.Type = |\bfailed\()"([A-Z]\w+)"`),
		},
		".py": {
			regexp.MustCompile(`(?:_fail\([\w.]+, |final_failure\(|\bkind = |"type": )"([A-Z]\w+)"`),
			regexp.MustCompile(`(?m)^class ([A-Z]\w+)\([\w.]*(?:Error|Exception|Failed|Fail|Refused|Retry|Stopped)[,)]`),
		},
	}

	// The Python client and the test library also work without a run, and have their own pages. Templates are functions.
	skipped := regexp.MustCompile(`_test\.go$|/test_\w+\.py$|/valstorm/(client|testing)/|/node/service/template/`)

	types := map[string]string{}
	for extension, list := range patterns {
		paths := slices.Concat(filesBelow(t, "../../exec", extension), filesBelow(t, "../../node", extension))
		paths = slices.DeleteFunc(paths, skipped.MatchString)

		for _, path := range paths {
			source := read(t, path)
			for _, pattern := range list {
				for _, match := range pattern.FindAllStringSubmatch(source, -1) {
					types[match[1]] = path
				}
			}
		}
	}
	return types
}
