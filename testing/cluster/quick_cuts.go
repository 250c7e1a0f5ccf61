package cluster

import (
	"path/filepath"
	"testing"
)

// QuickCuts returns the path of a script that starts belfry with a cut that keeps the last two seconds, in place of ten minutes.
func QuickCuts(t testing.TB) string {
	t.Helper()
	script := filepath.Join(t.TempDir(), "belfry")
	WriteProgram(t, script, "#!/bin/sh\nBELFRY_TEST_QUICK_CUTS=1 exec '"+Binary(t)+"' \"$@\"\n")
	return script
}
