package reference_test

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// A user who decides whether to upgrade reads only the beginning of a release.
func TestEachReleaseOpensWithAFewHighlights(t *testing.T) {
	const (
		highlightsMax     = 5
		highlightRunesMax = 120 // about one line on a screen
	)

	releases := strings.Split(read(t, "../../CHANGELOG.md"), "\n## ")[1:]
	if len(releases) == 0 {
		t.Fatal("the changelog has no releases")
	}

	for _, release := range releases {
		name, body, _ := strings.Cut(release, "\n")
		body, hasHighlights := strings.CutPrefix(body, "\n### Highlights\n")
		if !hasHighlights {
			t.Errorf("%s does not open with the heading Highlights", name)
			continue
		}

		section, _, _ := strings.Cut(body, "\n### ")
		highlights := strings.Split(strings.TrimSpace(section), "\n")
		if len(highlights) > highlightsMax {
			t.Errorf("%s has %d lines of highlights, want at most %d", name, len(highlights), highlightsMax)
		}

		for _, line := range highlights {
			if !strings.HasPrefix(line, "- ") || utf8.RuneCountInString(line) > highlightRunesMax {
				t.Errorf("%s has the highlight %q, want a list item of at most %d characters", name, line, highlightRunesMax)
			}
		}
	}
}
