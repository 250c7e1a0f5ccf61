package promises_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/belfryhq/belfry/testing/internal/examples"
)

// costly is a slow part of a suite. While its inputs are unchanged, make check already runs it as a present test.
type costly struct {
	skip   []string // patterns for -test.skip
	inputs []string // files and directories of the last release, from the root of the repository
}

func costlyGuides(t *testing.T) (parts []costly) {
	t.Helper()
	for _, page := range examples.Guides(t) {
		parts = append(parts, costly{
			skip:   []string{patternOf("TestTheExamplesOfTheGuides/" + strings.TrimSuffix(page, ".md"))},
			inputs: []string{"node/manual/" + page, "testing/cluster/manual_test.go", "testing/internal/examples"},
		})
	}
	return parts
}

// costlyLibraries leaves out the guide for Celery, so that the suite always has a test to run.
func costlyLibraries(t *testing.T) (parts []costly) {
	t.Helper()
	const manual = "../../../node/manual/"
	const guideHarness = "django_guide_test.go"
	harness := []string{"harness_test.go", "servers_test.go", "user_test.go", guideHarness}

	for file, inputs := range map[string][]string{
		"deploy_guide_test.go":  {manual + "deploy-application.md"},
		"django_guide_test.go":  {"testdata/django_app", manual + "django.md"},
		"fastapi_guide_test.go": {manual + "fastapi.md"},
	} {
		parts = append(parts, costlyFile(t, "testing/internal/libraries", file, slices.Concat(inputs, harness)...))
	}
	return parts
}

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(`)

// costlyFile returns all tests of a file. The file and its other inputs are relative to dir.
func costlyFile(t *testing.T, dir, file string, inputs ...string) (part costly) {
	t.Helper()
	source, err := os.ReadFile(released(t, filepath.Join(dir, file)))
	must(t, err)

	for _, found := range testFunction.FindAllSubmatch(source, -1) {
		part.skip = append(part.skip, patternOf(string(found[1])))
	}
	for _, input := range append(inputs, file) {
		path := filepath.Join(dir, input)
		if _, err := os.Stat(released(t, path)); err != nil {
			t.Fatalf("the last release has no %s: give the input the name that it has there", path)
		}

		part.inputs = append(part.inputs, path)
	}
	return part
}

// unchangedTests returns the value of -test.skip. PROMISES_ALL=1 skips nothing.
func (s suite) unchangedTests(t *testing.T) string {
	t.Helper()
	if os.Getenv("PROMISES_ALL") != "" {
		return ""
	}

	before := os.DirFS(released(t, "."))
	now := os.DirFS(present(t, "."))

	var skip []string
	for _, part := range s.costly(t) {
		if !slices.ContainsFunc(part.inputs, func(input string) bool { return hasChanged(before, now, input) }) {
			skip = append(skip, part.skip...)
		}
	}
	return strings.Join(skip, "|")
}

// hasChanged compares a file, or each file that a directory had before. Of a page, only the examples count.
func hasChanged(before, now fs.FS, input string) (changed bool) {
	err := fs.WalkDir(before, input, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}

		old, err := fs.ReadFile(before, path)
		if err != nil {
			return err
		}
		current, err := fs.ReadFile(now, path)
		if err != nil {
			return err
		}

		if strings.HasSuffix(path, ".md") {
			changed = changed || !slices.Equal(examples.Blocks(string(old)), examples.Blocks(string(current)))
		} else {
			changed = changed || !bytes.Equal(old, current)
		}
		return nil
	})
	return changed || err != nil
}

func TestAChangeOfAnInputIsNoticed(t *testing.T) {
	const example = "```console\n$ belfry up\n```\n"
	for name, c := range map[string]struct {
		file, before, movedTo, now string
		want                       bool
	}{
		"the same code":   {"in/a.py", "1", "in/a.py", "1", false},
		"other code":      {"in/a.py", "1", "in/a.py", "2", true},
		"a missing file":  {"in/a.py", "1", "in/b.py", "1", true},
		"a missing input": {"out/a.py", "1", "out/a.py", "1", true},
		"other prose":     {"in/a.md", example, "in/a.md", "Type:\n" + example, false},
		"another example": {"in/a.md", example, "in/a.md", strings.ReplaceAll(example, "up", "dev"), true},
	} {
		t.Run(name, func(t *testing.T) {
			before := fstest.MapFS{c.file: {Data: []byte(c.before)}}
			now := fstest.MapFS{c.movedTo: {Data: []byte(c.now)}}
			if got := hasChanged(before, now, "in"); got != c.want {
				t.Errorf("hasChanged is %t, want %t", got, c.want)
			}
		})
	}
}
