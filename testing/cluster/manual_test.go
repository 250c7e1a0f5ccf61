package cluster_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
)

// Each guide works from top to bottom on a new node, and its commands print what it shows.
func TestTheExamplesOfTheGuides(t *testing.T) {
	t.Parallel()
	for _, name := range examples.Guides(t) {
		if len(examples.InLanguage(examples.Page(t, name), "console")) == 0 {
			continue
		}

		t.Run(strings.TrimSuffix(name, ".md"), func(t *testing.T) {
			t.Parallel()
			newManualReader(t).follows(name)
		})
	}
}
