package compat_test

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// The program uses the public packages of the last release. It compiles with the present ones, and gets the same from a node.
func TestAProgramOfTheReleaseRuns(t *testing.T) {
	setting.Long(t)
	t.Parallel()

	program := filepath.Join(t.TempDir(), "program")
	if out, err := exec.Command("go", "build", "-o", program, "./testdata/program").CombinedOutput(); err != nil {
		t.Fatalf("it does not compile: %s", out)
	}

	p := cluster.New(t)
	p.Start()
	if out, err := exec.CommandContext(t.Context(), program, p.URL).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
