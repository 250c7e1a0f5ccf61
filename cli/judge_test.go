package cli

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/cmd/servercmd"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

func TestTheMemoryOfAVerificationIsASize(t *testing.T) {
	for size, want := range map[string]string{"much": "write it like 4GiB", "0": "write it like 4GiB", "1MiB": "use 64MiB or more"} {
		if status, _, errs := run(t, "up", "--data", t.TempDir(), "--verify-memory", size); status != cmdkit.ExitUsage || !strings.Contains(errs, want) {
			t.Errorf("--verify-memory %s: status %d, standard error %q, want %q", size, status, errs, want)
		}
	}
}

// The process that judges the log fails when the log ends too early, as it does when the node has ended.
func TestTheJudgeNeedsALog(t *testing.T) {
	if status, out, errs := run(t, servercmd.JudgeWord); status != cmdkit.ExitFailed || out != "" || !strings.Contains(errs, "the event log does not arrive") {
		t.Errorf("got status %d, output %q, standard error %q, want that the log does not arrive", status, out, errs)
	}
}
