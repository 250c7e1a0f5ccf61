package cluster_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/setting"
)

// Each guide works from top to bottom on a new node, and its commands print what it shows.
func TestTheExamplesOfTheGuides(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, name := range examples.Guides(t) {
		if !prompt.MatchString(examples.Page(t, name)) {
			continue
		}

		t.Run(strings.TrimSuffix(name, ".md"), func(t *testing.T) {
			t.Parallel()
			newManualReader(t).follows(name)
		})
	}
}
