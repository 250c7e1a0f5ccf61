// The race detector cannot see into Python.
//go:build !race

package shim_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

// slowFiles wait for threads or servers, or try many combinations.
var slowFiles = []string{"tests/test_client.py", "tests/test_order.py", "tests/test_choices.py", "tests/test_step_failures.py", "tests/test_patches.py"}

func TestPython(t *testing.T) {
	t.Parallel()
	all := must(filepath.Glob("tests/test_*.py"))
	unittest(t, slices.DeleteFunc(all, func(file string) bool { return slices.Contains(slowFiles, file) }))
}

func TestSlowPython(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	unittest(t, slowFiles)
}

func unittest(t *testing.T, files []string) {
	cmd := exec.Command("python3", append([]string{"-B", "-X", "utf8", "-m", "unittest"}, files...)...)
	cmd.Env = append(os.Environ(), "PYTHONPATH=")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
