package application

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheDefaultPython(t *testing.T) {
	const wheel = " lib/python3.13/site-packages/belfry-1.0.dist-info/RECORD "

	for name, c := range map[string]struct {
		files string
		own   bool
	}{
		"a wheel in a virtual environment": {"pyvenv.cfg" + wheel + "path/python3", true},
		"a copy in a virtual environment":  {"pyvenv.cfg path/python3", false},
		"a wheel in the system's Python":   {wheel + "path/python3", false},
		"a tool of uv":                     {"pyvenv.cfg" + wheel + "uv-receipt.toml path/python3", false},
		"a tool of pipx":                   {"pyvenv.cfg" + wheel + "pipx_metadata.json path/python3", false},
		"a tool without another Python":    {"pyvenv.cfg" + wheel + "uv-receipt.toml", true},
	} {
		dir, _ := filepath.EvalSymlinks(t.TempDir())
		root := filepath.Join(dir, "env [1]")
		link := filepath.Join(dir, "belfry")
		t.Setenv("PATH", filepath.Join(root, "path"))

		err := os.Symlink(filepath.Join(root, "bin/belfry"), link)
		for file := range strings.FieldsSeq("bin/belfry bin/python3 " + c.files) {
			path := filepath.Join(root, file)
			err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o700))
		}
		if err != nil {
			t.Fatal(err)
		}

		want := "python3"
		if c.own {
			want = filepath.Join(root, "bin/python3")
		}
		if got := pythonOf(link); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
