package jobs_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestEachJobMeansTheSameInEveryWay(t *testing.T) {
	setting.Long(t)
	t.Parallel()

	newSite(t).runPhase(t, "present", cluster.Binary(t))
}

func TestTheLastReleaseAgreesAndItsWaitingRunsFinish(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSite(t)

	s.runPhase(t, "released", cluster.LastRelease(t))
	s.runPhase(t, "upgraded", cluster.Binary(t))
}

func TestTheTableRefusesWrongAndStaleEntries(t *testing.T) {
	setting.Long(t)
	output(t, exec.Command(interpreter(t), "-B", "testdata/test_table.py"))
}

// site is one node, and a directory in which each way keeps its code and its journals.
type site struct {
	node   *cluster.Process
	dir    string
	python string
}

func newSite(t *testing.T) site {
	t.Helper()
	python := interpreter(t)
	return site{node: cluster.New(t, "--python", python), dir: t.TempDir(), python: python}
}

// runPhase starts the node with a program, and runs a phase of testdata/main.py for all ways side by side.
func (s site) runPhase(t *testing.T, phase, program string) {
	t.Helper()
	s.node.Program = program
	s.node.Start()

	packages := s.installValstorm(t, program)
	ways := output(t, exec.Command(s.python, "-B", "testdata/ways.py"))

	t.Run(phase, func(t *testing.T) {
		for way := range strings.FieldsSeq(ways) {
			t.Run(way, func(t *testing.T) {
				t.Parallel()
				cmd := exec.Command(s.python, "-B", "testdata/main.py", phase, way, filepath.Join(s.dir, way), program, s.node.Dir)
				cmd.Env = append(cmd.Environ(), "PYTHONPATH="+packages, "BELFRY_NATS="+s.node.URL, "BELFRY_HTTP=http://"+s.node.HTTP)
				t.Log(output(t, cmd))
			})
		}
	})

	cluster.Judge(t, s.node.Conn())
	if err := s.node.Stop(); err != nil {
		t.Fatal(err)
	}
}

// installValstorm returns a directory with the program's own valstorm. It is compiled, since hundreds of processes import it.
func (s site) installValstorm(t *testing.T, program string) string {
	t.Helper()
	packages := t.TempDir()
	wheel := output(t, exec.Command(program, "sdk", t.TempDir()))

	output(t, exec.Command(s.python, "-m", "zipfile", "--extract", wheel, packages))
	output(t, exec.Command(s.python, "-m", "compileall", "-q", packages))
	return packages
}

// interpreter returns the Python of make libraries.
func interpreter(t *testing.T) string {
	t.Helper()
	found, err := exec.LookPath(cmp.Or(os.Getenv("LIBRARIES_PYTHON"), "../../../bin/libraries/bin/python"))
	if err != nil {
		cluster.Missing(t, fmt.Errorf("%w: run make jobs", err))
	}

	python, err := filepath.Abs(found)
	if err != nil {
		t.Fatal(err)
	}
	return python
}

// output runs a command that must succeed, and returns its standard output.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var stderr strings.Builder
	cmd.Stderr = &stderr

	stdout, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v\n%s%s", err, stdout, &stderr)
	}
	return strings.TrimSpace(string(stdout))
}
