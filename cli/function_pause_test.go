package cli

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

func TestFunctionListNamesPausedFunctions(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string {
		return `{"records":[{"name":"mail"},{"name":"charge","paused":{"by":"ann"}}]}`
	}

	status, _, errs := run(t, "function", "list")
	if status != cmdkit.ExitDone || !strings.Contains(errs, `"charge" is paused`) || strings.Contains(errs, "mail") {
		t.Errorf("got status %d and %q, want a note about charge alone", status, errs)
	}
}
