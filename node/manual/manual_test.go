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

// Each line of the list has a page of a release since 0.6.0, and the anchors of a guide's sections. If you remove or rename
// either, add it to the table of docs.Moved.
func TestEachPageOfAReleaseStillLeadsSomewhere(t *testing.T) {
	list, err := os.ReadFile("testdata/released-pages.txt")
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(list)) {
		fields := strings.Fields(line)
		file, anchors := fields[0], fields[1:]

		read(t, file)
		for _, anchor := range anchors {
			read(t, file+"#"+anchor)
		}
	}
}

func TestAFormerAddressLeadsToItsText(t *testing.T) {
	for former, present := range map[string]string{
		"variables":                               "secrets.md#variables",
		"variables.md":                            "secrets.md#variables",
		"variables.md#a-dropped-heading":          "secrets.md#variables",
		"../workflows.md":                         "recipes.md#workflow-examples",
		"django-tasks.md":                         "django.md#djangos-task-framework",
		"migrate-from-celery.md":                  "celery.md#migrate-from-celery",
		"migrate-from-celery.md#go-to-production": "celery.md#go-to-production",
		"applications.md#deploy-new-code":         "deploy-application.md#deploy-new-code",
		"upgrade#Prepare":                         "upgrade.md#before-you-upgrade",
		"tasks#use-the-handle":                    "reference/python.md#valstormtaskhandle",
		"retries.md#edge-cases":                   "retries.md",
	} {
		if got, want := read(t, former), read(t, present); got != want {
			t.Errorf("%s begins with %.50q, want %s, which begins with %.50q", former, got, present, want)
		}
	}
}
