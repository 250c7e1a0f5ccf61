package cluster_test

import "testing"

// The commands of the README print what the README shows.
func TestTheREADMEsTour(t *testing.T) {
	t.Parallel()
	newManualReader(t).followsText(readManual(t, "../../README.md"))
}
