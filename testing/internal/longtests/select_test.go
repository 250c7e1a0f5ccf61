package main

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// These tests are those of .ci/select, which chooses the paths for longtests and the other parts of make check.

const root = "../../.."

const sampleTable = `# A comment
always   *.md testing/cluster/*_test.go
guides   tests: tour
page     node/web
access   node/auth
access   tests: door*
storage  node/storage
storage  tests: restore
./cli    cli/internal
`

// newClone returns a function that runs a shell command in a small repository, whose branch equals its upstream branch.
func newClone(t *testing.T) func(command string) string {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil && os.Getenv("CI") == "" {
		t.Skip(err)
	}

	dir := t.TempDir()
	run := func(command string) string {
		t.Helper()
		var reasons bytes.Buffer
		cmd := exec.CommandContext(t.Context(), "bash", "-ec", command)
		cmd.Dir = dir
		cmd.Stderr = &reasons
		cmd.Env = []string{
			"PATH=" + os.Getenv("PATH"), "HOME=" + dir, "TABLE=" + sampleTable, "SCRIPT=" + read(t, ".ci/select"),
			"GIT_AUTHOR_NAME=a", "GIT_COMMITTER_NAME=a", "EMAIL=a@example.com",
		}

		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v: %s", command, err, &reasons)
		}
		return string(out)
	}

	run(`mkdir -p .ci cli/internal/show node/{web/ui,auth/testdata,storage} testing/cluster
		echo "$TABLE" >.ci/suites; echo "$SCRIPT" >.ci/select; chmod +x .ci/select
		for file in go.mod README.md cli/a.go cli/internal/show/a.go node/{web,auth,storage}/a.go node/web/ui/a.tsx \
			testing/cluster/{tour,door_roles,restore,new}_test.go; do echo $file >$file; done
		git init -qb main; git add .; git commit -qm first; git checkout -qb work --track main`)
	return run
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestAnUnclearChangeRunsEverything(t *testing.T) {
	t.Parallel()
	const change = "echo >>README.md; "
	for name, command := range map[string]string{
		"a request":              "export CHECK_BASE=all",
		"no git":                 change + "rm -rf .git",
		"a shallow clone":        `git clone -q --depth 1 "file://$PWD" copy; cd copy; ` + change + "true",
		"a base that is missing": change + "export CHECK_BASE=" + strings.Repeat("0", 40),
		"an unknown path":        change + "touch node/new.go",
		"a similar folder":       "mkdir node/website; touch node/website/a.go",
		"a change of go.mod":     "echo >>go.mod",
		"a change of the table":  "echo >>.ci/suites",
	} {
		if got := newClone(t)(command + "; .ci/select"); got != "all\n" {
			t.Errorf("%s: got %q, want all", name, got)
		}
	}
}

func TestWithoutABaseTwoCommitsRunAllSuites(t *testing.T) {
	t.Parallel()
	for name, command := range map[string]string{
		"no change":          "true",
		"no upstream branch": "echo >>README.md; git branch --unset-upstream",
	} {
		run := newClone(t)
		run(command)

		for _, want := range []string{
			"page programs ./... new tour",
			"access storage long-packages race-packages race-simulated programs ./... door_roles new restore tour",
		} {
			wantSelection(t, name, run(".ci/select"), want)
			run("git commit -qm next --allow-empty; git branch -qf main")
		}
	}
}

// wantSelection compares what .ci/select has printed, apart from the suites that always run.
func wantSelection(t *testing.T, name, out, want string) {
	t.Helper()
	got := strings.NewReplacer("testing/cluster/", "", "_test.go", "", "\n", "").Replace(out)
	if want = "lint modules jobs promises guides old-data " + want; got != want {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestAChangeRunsItsSuites(t *testing.T) {
	t.Parallel()
	const twoCommits = "echo >>node/auth/a.go; git commit -qam a; echo >>README.md; git commit -qam b"
	for _, c := range []struct{ name, command, suites, packages string }{
		{"a document", "echo >>README.md", "", ""},
		{"a design", "touch node/web/DESIGN.md", "", ""},
		{"a file that is not committed", "echo >>node/web/ui/a.tsx", "page", "./node/web"},
		{"a file that is not tracked", "touch node/auth/b.go", "access", "./node/auth"},
		{"the first of two commits", twoCommits, "access", "./node/auth"},
		{"a commit before the given base", twoCommits + "; export CHECK_BASE=HEAD~1", "", ""},
		{"a commit of the upstream branch", twoCommits + "; git branch -qf main; git reset -q --hard HEAD~2; echo >>README.md", "", ""},
		{"a move", "git mv node/web/a.go node/storage/b.go", "page storage", "./node/storage"},
		{"the tests of a package", "touch node/auth/a_test.go node/auth/testdata/a.go", "", "./node/auth"},
		{"a test of the program", "echo >>testing/cluster/restore_test.go", "storage", "./testing/cluster"},
		{"a folder that another package tests", "echo >>cli/internal/show/a.go", "", "./cli ./cli/internal/show"},
	} {
		out := newClone(t)(c.command + "; .ci/select 2>&1")

		suites := strings.Join(captures(`(?m)^  runs +(\S+) .* has changed$`, out), " ")
		packages := strings.Join(captures(` (\./\S+)`, out[strings.LastIndex(out, "\nlint "):]), " ")
		if suites != c.suites || packages != c.packages {
			t.Errorf("%s: got the suites %q and the packages %q, want %q and %q:\n%s", c.name, suites, packages, c.suites, c.packages, out)
		}
	}
}

func captures(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func TestEachCommitRunsTheNextUnchangedSuite(t *testing.T) {
	t.Parallel()
	run := newClone(t)
	run("echo >>README.md")

	for _, want := range []string{"storage programs new restore tour", "page programs new tour", "access programs door_roles new tour"} {
		wantSelection(t, "the next commit", run("git commit -qam next --allow-empty; .ci/select"), want)
	}
}

// A stale path would silently keep a suite from running.
func TestEachPathAndSuiteOfTheTablesExists(t *testing.T) {
	checks := read(t, "testing/checks.mk")
	paths := captures(`[ ,]\./([a-z][\w/]*\w)`, checks)
	targets := strings.Fields(strings.Join(captures(`(?m)^CHECKS_\w+ := (.*)`, checks), " "))

	table := read(t, ".ci/suites")
	parts := captures(`(?m)^(\S+) +tests:`, table)
	for _, row := range captures(`(?m)^([^#\n].*)`, table) {
		words := strings.Fields(row)
		switch suite := words[0]; {
		case words[1] == "tests:":
			for _, name := range words[2:] {
				paths = append(paths, "testing/cluster/"+name+"_test.go")
			}
			continue
		case strings.HasPrefix(suite, "./"):
			paths = append(paths, suite)
		case suite != "always" && !slices.Contains(parts, suite) && !slices.Contains(targets, suite):
			t.Errorf("the suite %s has no tests, and is no target of testing/checks.mk", suite)
		}
		paths = append(paths, words[1:]...)
	}

	for _, path := range paths {
		if found, err := filepath.Glob(filepath.Join(root, path)); len(found) == 0 || err != nil {
			t.Errorf("%s does not exist: correct .ci/suites or testing/checks.mk", path)
		}
	}
}

// The guides that always run leave out the examples that need a proxy, several machines or a library.
func TestASuiteNamesThePagesThatItsTestsRead(t *testing.T) {
	table := read(t, ".ci/suites")
	files := map[string][]string{"page": {"testing/page/*.go"}, "libraries": {"testing/internal/libraries/*.go"}}
	for _, row := range captures(`(?m)^(\S+ +tests:.*)`, table) {
		words := strings.Fields(row)
		for _, name := range words[2:] {
			files[words[0]] = append(files[words[0]], "testing/cluster/"+name+"_test.go")
		}
	}
	delete(files, "guides")
	delete(files, "old-data")

	for suite, patterns := range files {
		paths := strings.Join(captures(`(?m)^`+suite+` (.*)`, table), " ")
		for _, pattern := range patterns {
			found, _ := fs.Glob(os.DirFS(root), pattern) // another test checks the patterns
			for _, file := range found {
				for _, page := range captures(`["/]([a-z-]+\.md)"`, read(t, file)) {
					if !strings.Contains(paths, "/"+page) {
						t.Errorf("%s reads %s: add that page to the suite %s in .ci/suites", file, page, suite)
					}
				}
			}
		}
	}
}
