package promises_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/releases"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// present returns the absolute path of a file of this checkout.
func present(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("../../..", name))
	must(t, err)
	return path
}

// released returns the absolute path of a file of the last release.
func released(t *testing.T, name string) string {
	t.Helper()
	source, err := releases.Source(releases.Last())
	if errors.Is(err, releases.ErrNoCommit) {
		cluster.Missing(t, err)
	}
	must(t, err)
	return filepath.Join(source, name)
}

// patternOf returns the value of -run that selects one test or subtest.
func patternOf(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}

// run runs the tests that some flags select.
func (s suite) run(t *testing.T, listed []exception, selection ...string) outcome {
	t.Helper()
	workspace := s.newWorkspace(t)
	for _, e := range listed {
		e.apply(t, workspace)
	}

	flags := append([]string{"-test.v", "-test.parallel=4", "-test.timeout=25m"}, selection...)
	cmd := exec.CommandContext(t.Context(), s.compile(t, workspace), flags...)
	cmd.Dir = filepath.Join(workspace, s.dir)
	cmd.Env = append(cmd.Environ(),
		"BELFRY_PROGRAM="+cluster.Binary(t),
		"LIBRARIES_PYTHON="+cmp.Or(os.Getenv("LIBRARIES_PYTHON"), present(t, "bin/libraries/bin/python")),
	)

	output, err := cmd.CombinedOutput()
	return outcome{output: string(output), err: err}
}

// newWorkspace returns a directory with the release's tests and guides, and the present Python shim.
// It has neither go.mod nor the release's product, so a test that builds its own program fails.
func (s suite) newWorkspace(t *testing.T) string {
	t.Helper()
	const shim = "exec/python/shim"
	workspace := t.TempDir()

	must(t, os.CopyFS(filepath.Join(workspace, shim), os.DirFS(present(t, shim))))
	must(t, os.RemoveAll(filepath.Join(workspace, shim, "tests")))

	for _, dir := range []string{s.dir, "node/manual", shim + "/tests"} {
		must(t, os.CopyFS(filepath.Join(workspace, dir), os.DirFS(released(t, dir))))
	}

	readme, err := os.ReadFile(released(t, "README.md"))
	must(t, err)
	must(t, os.WriteFile(filepath.Join(workspace, "README.md"), readme, 0o644))

	return workspace
}

func (e exception) apply(t *testing.T, workspace string) {
	t.Helper()
	path := filepath.Join(workspace, e.file)
	text, err := os.ReadFile(path)
	must(t, err)

	if count := strings.Count(string(text), e.old); count != 1 {
		t.Fatalf("the release's %s has %q %d times, want once: correct or remove the exception", e.file, e.old, count)
	}
	must(t, os.WriteFile(path, []byte(strings.Replace(string(text), e.old, e.new, 1)), 0o644))
}

// compile builds the suite's files in the workspace, and returns the test program. An overlay adds them to a module.
func (s suite) compile(t *testing.T, workspace string) string {
	t.Helper()
	const overlaid = "./testing/internal/released"
	module := released(t, ".")
	if s.inProcess {
		module = present(t, ".")
	}

	added := map[string]string{}
	for _, pattern := range s.files {
		files, err := filepath.Glob(filepath.Join(workspace, s.dir, pattern))
		if err != nil || len(files) == 0 {
			t.Fatalf("the release has no file %s in %s: correct the suite", pattern, s.dir)
		}

		for _, file := range files {
			added[filepath.Join(overlaid, filepath.Dir(pattern), filepath.Base(file))] = file
		}
	}

	overlay := filepath.Join(workspace, "overlay.json")
	encoded, err := json.Marshal(map[string]any{"Replace": added})
	must(t, err)
	must(t, os.WriteFile(overlay, encoded, 0o644))

	program := filepath.Join(workspace, "released.test")
	output, err := exec.CommandContext(t.Context(), "go", "test", "-C", module, "-c", "-vet=off", "-overlay", overlay, "-o", program, overlaid).CombinedOutput()
	if err != nil {
		t.Fatalf("the release's tests do not compile: %v: %s", err, output)
	}
	return program
}
