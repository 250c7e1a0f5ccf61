package datadir

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestGitTakesOnlyTheFilesOfTheUser(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil && os.Getenv("CI") == "" {
		t.Skip(err) // make test needs only Go and Python; in CI the test fails without git
	}

	const (
		ofNode = "secrets.key secrets.key.new cluster.key executors.key certificate.pem local-access.json belfry-growth.json " +
			"nats/a nats.damaged-1/a raft/a state/a python/a before-cluster/a reached"
		ofUser = "job.py nats.py snapshots/a src/state/a"
	)

	for name, c := range map[string]struct{ data, before, want string }{
		"a folder of the repository": {data: "data", want: "data/job.py data/nats.py data/snapshots/a data/src/state/a"},
		"the working directory":      {data: ".", want: ".gitignore " + ofUser},
		"a .gitignore of the user":   {data: "data", before: "*.py", want: "data/.gitignore data/snapshots/a data/src/state/a"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			if c.before != "" {
				writeFile(t, filepath.Join(c.data, gitIgnoreFile), c.before)
			}

			first := startIn(t, c.data)
			second := startIn(t, c.data)
			for file := range strings.FieldsSeq(ofNode + " " + ofUser) {
				writeFile(t, filepath.Join(c.data, file), "")
			}

			listed, err := exec.Command("sh", "-c", "git init -q && git ls-files --others --exclude-per-directory=.gitignore").Output()
			if got := strings.Join(strings.Fields(string(listed)), " "); err != nil || got != c.want {
				t.Errorf("git takes %q, want %q: %v", got, c.want, err)
			}
			if first != second {
				t.Errorf("the second start has changed .gitignore from %q to %q", first, second)
			}
		})
	}
}

// startIn does what the start of a node does, and returns the directory's .gitignore.
func startIn(t *testing.T, path string) string {
	t.Helper()
	dir, err := Open(path, Identity{Mode: Standalone, Node: StandaloneName})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(dir.HideFromGit(), dir.Close()); err != nil {
		t.Fatal(err)
	}

	content, _ := os.ReadFile(dir.Join(gitIgnoreFile))
	return string(content)
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
}
