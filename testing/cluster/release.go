package cluster

import (
	"errors"
	"os/exec"
	"strings"
	"sync"
	"testing"
)

// buildRelease prints the path of a commit's program. It builds the program only if bin/releases lacks it.
const buildRelease = `set -eo pipefail
	cd "$(git rev-parse --show-toplevel)"
	commit=$(git show -s --format=%h.%cs "$1")
	program=$PWD/bin/releases/$commit/belfry
	if [ ! -x "$program" ]; then
		source=$(mktemp -d)
		trap 'rm -rf "$source"' EXIT
		git archive "$1" | tar -x -C "$source"
		go build -C "$source" -ldflags "-X github.com/belfryhq/belfry/cli.commit=$commit" -o "$program.$$" ./cli/belfry
		mv "$program.$$" "$program"
	fi
	echo "$program"`

// releaseBuilds lets tests that need the same release wait for one build.
var releaseBuilds sync.Mutex

// Release returns the belfry program of a commit from git's history. It skips the test if the history lacks the commit.
func Release(t testing.TB, commit string) string {
	t.Helper()
	if err := exec.Command("git", "cat-file", "-e", commit+"^{commit}").Run(); err != nil {
		Missing(t, errors.New("this copy of Belfry lacks the commit "+commit+": clone it with its history, or run git fetch --unshallow"))
	}
	releaseBuilds.Lock()
	defer releaseBuilds.Unlock()
	var stderr strings.Builder
	cmd := exec.Command("bash", "-c", buildRelease, "bash", commit)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("build %s: %v: %s", commit, err, &stderr)
	}
	return strings.TrimSpace(string(out))
}
