package manual_test

import (
	"os"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/manual"
)

func read(t *testing.T, target string) string {
	t.Helper()
	text, err := manual.Read(target)
	if err != nil {
		t.Errorf("%s: %v", target, err)
	}
	return text
}

// The list has the pages of all releases since 0.6.0. If you remove or rename a page, add it to docs.Moved.
func TestEachPageOfAReleaseStillLeadsSomewhere(t *testing.T) {
	list, err := os.ReadFile("testdata/released-pages.txt")
	if err != nil {
		t.Fatal(err)
	}

	for file := range strings.FieldsSeq(string(list)) {
		read(t, file)
	}
}

func TestAFormerPageLeadsToItsSection(t *testing.T) {
	for former, present := range map[string]string{
		"variables":                               "secrets.md#variables",
		"variables.md":                            "secrets.md#variables",
		"variables.md#a-dropped-heading":          "secrets.md#variables",
		"../workflows.md":                         "recipes.md#workflow-examples",
		"django-tasks.md":                         "django.md#djangos-task-framework",
		"migrate-from-celery.md":                  "celery.md#migrate-from-celery",
		"migrate-from-celery.md#go-to-production": "celery.md#go-to-production",
	} {
		if got, want := read(t, former), read(t, present); got != want {
			t.Errorf("%s begins with %.50q, want %s, which begins with %.50q", former, got, present, want)
		}
	}
}
