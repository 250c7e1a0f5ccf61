package compat_test

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/releases"
	"github.com/belfryhq/belfry/testing/setting"
)

// Each release has a Go program that uses its packages. It compiles with the present ones, and gets the same from a node.
func TestProgramsOfReleasesRun(t *testing.T) {
	setting.Long(t)
	for _, release := range releases.All() {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			program := filepath.Join(t.TempDir(), "program")
			if out, err := exec.Command("go", "build", "-o", program, "./"+filepath.Join("testdata", release, "program")).CombinedOutput(); err != nil {
				t.Fatalf("it does not compile: %s", out)
			}
			p := cluster.New(t)
			p.Start()
			if out, err := exec.CommandContext(t.Context(), program, p.URL).CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, out)
			}
		})
	}
}
