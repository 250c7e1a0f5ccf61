package runwait

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
)

func TestAWaitTellsOnceThatPackagesCannotBeInstalled(t *testing.T) {
	var errs strings.Builder
	notes := Notes{Term: &terminal.Terminal{Errs: &errs}}
	for _, cause := range []string{"", "", "401", "401"} {
		notes.seeHeld(&api.Held{Reason: api.HeldPreparing, Error: cause})
	}
	notes.seeHeld(&api.Held{Reason: api.HeldNoExecutor, Error: "install uv"})
	if got := errs.String(); strings.Count(got, "\n") != 3 || !strings.Contains(got, "401") || !strings.Contains(got, "install uv") {
		t.Errorf("got\n%s\nwant a note for the installation, one for its error, and one about uv", got)
	}
}
