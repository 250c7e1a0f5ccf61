package project_test

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/project"
)

const named = "project = 'shop'\n"

func TestADefaultIncludeGivesAllFunctionsEqualFiles(t *testing.T) {
	dir := write(t, files{
		"belfry.toml":          named + "source_root = './src/'\n[[function]]\nfile = 'c.py'\n[defaults]\ninclude = ['shop']\ntimeout = '2m'",
		"src/shop/__init__.py": "", "src/shop/jobs/a.py": function(""), "src/shop/jobs/a.lock": "x==1", "src/shop/jobs/shop/near.py": "",
		"jobs/b.py": function(""), "jobs/shop/near.py": "", "c.py": "pass", "d.py": function("include = ['shop']"),
	})
	want := []string{"shop/__init__.py", "shop/jobs/a.py", "shop/jobs/shop/near.py"}

	for _, file := range []string{"src/shop/jobs/a.py", "jobs/b.py", "c.py", "d.py"} {
		f, _, err := project.ReadFunction(filepath.Join(dir, file), onlyUTF8)
		if got := slices.Sorted(maps.Keys(f.Files)); err != nil || !slices.Equal(got, want) || string(f.Fields["timeout"]) != `"2m"` {
			t.Errorf("%s has the files %v and the timeout %s: %v", file, got, f.Fields["timeout"], err)
		}
	}
}

func TestExcludeLeavesOutFilesAndFunctions(t *testing.T) {
	for pattern, excludes := range map[string]bool{
		"tests": true, "tests/": true, "t_*.py": true, "shop/a": true, `src\shop\a`: true, "/shop/*/tests": true, "shop/**/t_?.py": true, "t_[!y].py": true,
		"test": false, "/tests": false, "./tests": false, "a/tests": false, "shop/*.py": false,
	} {
		p, err := project.Open(write(t, files{
			"belfry.toml": named + "source_root = 'src'\nexclude = ['" + pattern + "']",
			"a.py":        function("include = ['shop']"), "src/shop/a/tests/t_x.py": function(""),
		}), onlyUTF8)
		if err != nil {
			t.Fatal(err)
		}

		functions := p.Functions()
		if (len(functions) == 1) != excludes || (len(functions[0].Files) == 0) != excludes {
			t.Errorf("%s leaves %d functions and the files %v", pattern, len(functions), functions[0].Files)
		}
	}
}

func TestAFaultOfTheSettingsIsNamedOnceForAllFunctions(t *testing.T) {
	for settings, want := range map[string]string{
		"source_root = '../src'":                               `belfry.toml:2: invalid: "../src" is not a folder`,
		"source_root = 'a.py'":                                 `belfry.toml:2: invalid: "a.py" is not a folder`,
		"exclude = 'tests'":                                    "belfry.toml:2: invalid: exclude is not a list",
		"exclude = ['[a']":                                     `belfry.toml:2: invalid: "[a" is not a pattern`,
		"exclude = ['!a']":                                     `belfry.toml:2: invalid: "!a" is not a pattern`,
		"[[defaults]]":                                         "belfry.toml:2: invalid: defaults is not a table",
		"[defaults":                                            "belfry.toml:2: invalid: this is not TOML",
		"[defaults]\nname = 'x'":                               `belfry.toml:3: invalid: there is no key "name"`,
		"[defaults]\nexclude = []":                             "belfry.toml:3: invalid: exclude concerns the whole project",
		"[defaults]\ndependencies = ['./x']":                   "belfry.toml:3: invalid: ",
		"[defaults]\ninclude = ['shop']":                       `belfry.toml:3: not_found: there is no "shop"`,
		"[defaults]\ninclude = ['images']":                     `images/a.png: invalid: it is not UTF-8 text: leave it out with exclude = ["*.png"]`,
		"[defaults]\ninclude = ['large']":                      "belfry.toml:3: too_large: ",
		"exclude = ['large']\n[defaults]\ninclude = ['large']": `belfry.toml:4: invalid: "large" is both included and excluded`,
	} {
		dir := write(t, files{
			"belfry.toml": named + settings, "a.py": function(""), "jobs/b.py": function(""),
			"images/a.png": "\x89PNG", "images/b.png": "\x89PNG", "large/a.txt": strings.Repeat("x", 500<<10),
		})

		_, err := project.Open(dir, onlyUTF8)
		if faults, _ := errors.AsType[project.Faults](err); len(faults) != 1 || !strings.HasPrefix(faults[0].Error(), want) {
			t.Errorf("got %#v, want %s", err, want)
		}
		if _, _, err := project.ReadFunction(filepath.Join(dir, "a.py"), onlyUTF8); err == nil {
			t.Errorf("a single function is read despite %s", want)
		}
	}
}
