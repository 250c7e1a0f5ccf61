package machine_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/sys/machine"
)

func TestAWorkerDoesNotInheritRelaxedTimers(t *testing.T) {
	machine.RelaxTimers()

	var slack strings.Builder
	cmd := exec.CommandContext(t.Context(), "cat", "/proc/self/timerslack_ns")
	cmd.Stdout = &slack

	if err := machine.StartExact(cmd); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}

	if got := strings.TrimSpace(slack.String()); got != "50000" {
		t.Errorf("the timers of the process may be %s ns late, want 50000", got)
	}
}
