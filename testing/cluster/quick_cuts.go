package cluster

import "testing"

// QuickCuts builds belfry with a cut that keeps the last two seconds, in place of ten minutes. It returns the program's path.
func QuickCuts(t testing.TB) string {
	t.Helper()
	return BuildChanged(t, Change{File: "node/scheduler.go", Old: "CutGrace: n.cfg.CutGrace", New: "CutGrace: 2e9"})
}
