package search_test

import (
	"slices"
	"testing"
)

func TestAnchorsAreThoseOfGitHub(t *testing.T) {
	page := load(t, map[string]string{"a": "# A\n## `item.create_many`\n## Why is it late?\n## Größe & cost\n## Options\n## Options\n```\n# comment\n```"}).Page("a")

	var got []string
	for _, section := range page.Sections {
		got = append(got, section.Anchor)
	}

	want := []string{"a", "itemcreate_many", "why-is-it-late", "größe--cost", "options", "options-1"}
	if !slices.Equal(got, want) {
		t.Errorf("the anchors are %q, want %q", got, want)
	}
}

func TestTheMarkdownOfASectionHasItsSubsections(t *testing.T) {
	page := load(t, map[string]string{"a": "# A\r\n\r\n<!-- keywords: x -->\r\n\r\n## B\r\n\r\n### C\r\n\r\nc\r\n\r\n## D\r\n"}).Page("a")

	for anchor, want := range map[string]string{"": "# A\n\n## B\n\n### C\n\nc\n\n## D\n", "b": "## B\n\n### C\n\nc\n", "d": "## D\n", "e": ""} {
		if got, found := page.Markdown(anchor); got != want || found != (want != "") {
			t.Errorf("#%s is %q, %v; want %q", anchor, got, found, want)
		}
	}
}
