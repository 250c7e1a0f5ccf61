package project_test

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/belfryhq/belfry/cli/project"
)

type files = map[string]string

// write makes a project. A text that begins with -> is the target of a link.
func write(t *testing.T, all files) string {
	t.Helper()
	dir := t.TempDir()
	whole := files{"belfry.toml": `project = "shop"`}
	maps.Copy(whole, all)
	for name, text := range whole {
		path := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(path), 0o700)
		if target, links := strings.CutPrefix(text, "->"); links {
			err = errors.Join(err, os.Symlink(target, path))
		} else {
			err = errors.Join(err, os.WriteFile(path, []byte(text), 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func onlyUTF8(_ string, b []byte) ([]byte, error) {
	if !utf8.Valid(b) {
		return nil, errors.New("it is not UTF-8")
	}
	return bytes.TrimPrefix(b, []byte("\ufeff")), nil
}

func function(lines ...string) string {
	return "# /// script\n# [tool.belfry]\n# " + strings.Join(lines, "\n# ") + "\n# ///\npass\n"
}

func TestAFaultIsNamedWithFileAndLine(t *testing.T) {
	const top = "project = \"shop\"\n"
	for want, given := range map[string]files{
		"belfry.toml:1: invalid: the project needs a name":           {"belfry.toml": ""},
		"belfry.toml:3: invalid: this is not TOML":                   {"belfry.toml": top + "[[limit]]\nrate = 1/1s"},
		`belfry.toml:2: invalid: a project has no "hook"`:            {"belfry.toml": top + "[[hook]]"},
		"belfry.toml:2: invalid: limit is not a list of tables":      {"belfry.toml": top + "[limit]"},
		"belfry.toml:4: invalid: name is missing":                    {"belfry.toml": top + "[[rule]]\nname = 'a'\n[[rule]]"},
		`belfry.toml:4: invalid: there is no key "cron"`:             {"belfry.toml": top + "trigger = [\n{name = 'a'},\n{name = 'b', cron = '* * * * *'}]"},
		"belfry.toml:4: invalid: data contains nan":                  {"belfry.toml": top + "[[trigger]]\nname = 'a'\n[trigger.data]\nx = nan"},
		`belfry.toml:3: invalid: file "../a.py"`:                     {"belfry.toml": top + "[[function]]\nfile = '../a.py'"},
		`a.py:3: invalid: there is no key "code"`:                    {"a.py": function("code = 'x'")},
		"a.py:3: invalid: the block is not TOML":                     {"a.py": function("timeout = 90s")},
		"a.py:2: invalid: [tool.belfry] stands outside":              {"a.py": "# // script\n# [tool.belfry]\n# ///\n"},
		"a.py:1: invalid: [[tool.belfry.trigger]] stands outside":    {"a.py": "# [[tool.belfry.trigger]]\n"},
		`a.py:2: invalid: "timeout" has no meaning`:                  {"a.py": "# /// script\n# timeout = '1s'\n# [tool.belfry]\n# ///\n"},
		"a.py: invalid: it is not UTF-8":                             {"a.py": function("") + "\xe4"},
		`b/a.py:2: already_exists: the function in a.py:2 has "a"`:   {"a.py": function(""), "b/a.py": function("")},
		`b.py:3: already_exists: the function in a.py:2 has "a" too`: {"a.py": function(""), "b.py": function("was = 'a'")},
		`a.py:3: not_found: there is no "shop"`:                      {"a.py": function("include = ['shop']")},
		`a.py:3: invalid: "../shop" cannot be included`:              {"a.py": function("include = ['../shop']")},
		`a.py:3: invalid: ".env" cannot be included`:                 {"a.py": function("include = ['.env']"), ".env": "A=1"},
		"a.py:3: invalid: include is not a list":                     {"a.py": function("include = 'shop'")},
		"shop/logo.png: invalid: it is not UTF-8":                    {"a.py": function("include = ['shop']"), "shop/logo.png": "\x89PNG"},
		"shop/key: invalid: it cannot be read: path escapes":         {"a.py": function("include = ['shop']"), "shop/key": "->../../key"},
		"shop: too_large": {"a.py": function("include = ['shop']"), "shop/big": strings.Repeat("x", 2<<20)},
		"shop: invalid: shop/a is a symbolic link that forms a loop": {"a.py": function("include = ['shop']"), "shop/a": "->.", "shop/b": "->."},
	} {
		_, err := project.Open(write(t, given), onlyUTF8)
		if faults, _ := errors.AsType[project.Faults](err); len(faults) != 1 || !strings.HasPrefix(faults[0].Error(), want) {
			t.Errorf("got %#v, want %s", err, want)
		}
	}
}

func TestOnlyTheProjectsOwnFilesAreFunctions(t *testing.T) {
	p, err := project.Open(write(t, files{
		"a.py": function(""), "jobs/b.py": function(""), "helper.py": "pass", "other.py": "\xe4", ".git/c.py": function(""), "dead.py": "->gone",
		"venv/pyvenv.cfg": "", "venv/d.py": function(""), "inner/belfry.toml": "", "inner/e.py": function(""), "again": "->jobs",
	}), onlyUTF8)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, f := range p.Functions() {
		names = append(names, f.Name)
	}
	if !slices.Equal(names, []string{"a", "b"}) {
		t.Errorf("the functions are %v", names)
	}
}

func TestAVersionIsTheSameOnEachSystem(t *testing.T) {
	code := function(`include = ["shop/", 'lib\texts', "near.py"]`)
	dir := write(t, files{
		"jobs/a.py": "\ufeff" + strings.ReplaceAll(code, "\n", "\r\n"), "jobs/a.lock": "x==1\r\n", "jobs/near.py": "near", "near.py": "far",
		"shop/b.py": "b\r\n", "shop/.env": "secret", "shop/__pycache__/b.pyc": "\xff", "shop/linked.py": "->../near.py", "lib/texts.py": "", "lib/not.py": "",
		"broken.py": function("nonsense"),
	})
	f, found, err := project.ReadFunction(filepath.Join(dir, "jobs/a.py"), onlyUTF8)
	want := files{"shop/b.py": "b\n", "shop/linked.py": "far", "lib/texts.py": "", "near.py": "near"}
	if err != nil || !found || f.Code != code || f.Lock != "x==1\n" || !maps.Equal(f.Files, want) {
		t.Errorf("%+v, %v, %v", f, found, err)
	}
}
