package cluster

import (
	"errors"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/releases"
)

// LastRelease returns the belfry program of the last release. It skips the test if git's history is missing its commit.
func LastRelease(t testing.TB) string {
	t.Helper()
	program, err := releases.Program(releases.Last())
	if errors.Is(err, releases.ErrNoCommit) {
		Missing(t, err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return program
}
