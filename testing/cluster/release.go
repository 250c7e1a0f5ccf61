package cluster

import (
	"errors"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/releases"
)

// Release returns the belfry program of a commit from git's history. It skips the test if the history lacks the commit.
func Release(t testing.TB, commit string) string {
	t.Helper()
	program, err := releases.Program(commit)
	if errors.Is(err, releases.ErrNoCommit) {
		Missing(t, err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return program
}
