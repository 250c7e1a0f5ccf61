package packages_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/packages"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wheels"
)

// marker returns a line of Python that fails the test if it runs.
func marker(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "ran")
	t.Cleanup(func() {
		if _, err := os.Stat(path); err == nil {
			t.Error("code of a package has run outside the sandbox")
		}
	})
	return fmt.Sprintf("import os; os.makedirs(%q, exist_ok=True)", path)
}

func TestNoCodeOfAWheelRunsWhileItIsInstalled(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	code := marker(t)
	index := wheels.New(t, greet, wheels.Wheel{Name: "eager", Version: "1", Files: map[string]string{
		"eager.pth": code, "sitecustomize.py": code, "usercustomize.py": code, "compileall.py": code, "eager/__init__.py": code, "broken.py": "def",
	}})
	in := installer(t, packages.Config{Index: index.URL})
	for _, names := range [][]string{{"eager"}, {"eager", "greet"}} { // the second build finds only a part in uv's cache
		must(t, in.Build(t.Context(), resolve(t, in, "", names...)))
	}
}

func TestNoSourceIsBuilt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	code, index, project := marker(t), wheels.New(t, greet), t.TempDir()
	for name, text := range wheels.Source(code) {
		must(t, os.WriteFile(filepath.Join(project, name), []byte(text), 0o644))
	}
	archive := index.AddSource("source", "1", code)
	served := strings.TrimSuffix(index.URL, "simple") + "files/source-1.tar.gz"
	index.Add(
		wheels.Wheel{Name: "needs_source", Version: "1", Metadata: []string{"Requires-Dist: source"}},
		wheels.Wheel{Name: "needs_path", Version: "1", Metadata: []string{"Requires-Dist: source @ file://" + project}},
		wheels.Wheel{Name: "needs_url", Version: "1", Metadata: []string{"Requires-Dist: source @ " + served}},
	)
	hash := " --hash=sha256:" + strings.Repeat("0", 64)
	for _, at := range []string{index.URL, index.Dir} {
		in := installer(t, packages.Config{Index: at})
		for _, dependency := range []string{
			"source", "needs_source", "needs_path", "needs_url", "-e " + project, project, archive, "source\n--no-binary source",
			"greet\n-e " + project, "source @ " + served, "source @ git+file://" + project,
		} {
			if lock, err := in.Resolve(t.Context(), wire.Resolve{Dependencies: []string{dependency}, Python: "3.9"}); err == nil {
				t.Errorf("%q is resolved:\n%s", dependency, lock)
			}
		}
		for _, lock := range []string{"source==1" + hash, "-e " + project, "--no-binary source\nsource==1" + hash, "source @ " + served + hash} {
			if err := in.Build(t.Context(), lock); err == nil {
				t.Errorf("%q is built", lock)
			}
		}
		resolve(t, in, "-e "+project, "greet")
	}
}

func TestUVReadsNoSettingsOfTheMachine(t *testing.T) {
	setting.Long(t)
	index, other, above := wheels.New(t, greet), wheels.New(t, wheels.Wheel{Name: "greet", Version: "9"}), t.TempDir()
	must(t, os.WriteFile(filepath.Join(above, "uv.toml"), fmt.Appendf(nil, "[[index]]\nurl = %q\n", other.URL), 0o644))
	t.Setenv("UV_INDEX", other.URL)
	t.Setenv("UV_CONFIG_FILE", filepath.Join(above, "uv.toml"))
	must(t, os.WriteFile(filepath.Join(above, "pyproject.toml"), fmt.Appendf(nil, "[tool.uv.workspace]\nmembers = ['**']\n[[tool.uv.index]]\nurl = %q\n", other.URL), 0o644))
	in := installer(t, packages.Config{Index: index.URL, Cache: filepath.Join(above, "cache")})
	lock := resolve(t, in, "", "greet", "gone; os_name == 'nt'") // so uv reads the settings that exclude Windows
	must(t, in.Build(t.Context(), lock))
	if other.Requests.Load() > 0 {
		t.Errorf("uv has asked another index:\n%s", lock)
	}
}

func TestThePasswordIsInNoLockErrorFileOrCommandLine(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	password := fmt.Sprintf("hunter2/@:%d", os.Getpid())
	index := wheels.New(t, greet)
	url := index.Protect(password)
	wantNone := func(where string, text []byte) {
		if bytes.Contains(text, []byte("hunter2")) || bytes.Contains(text, []byte(base64.StdEncoding.EncodeToString([]byte("ada:"+password)))) {
			t.Errorf("the password is in %s", where)
		}
	}
	in := installer(t, packages.Config{Index: url, Password: password})
	lock := resolve(t, in, "", "greet")
	reached, release := index.Hold(".whl")
	done := make(chan error)
	go func() { done <- in.Build(t.Context(), lock) }()
	<-reached
	lines, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, path := range lines {
		if line, _ := os.ReadFile(path); bytes.Contains(line, []byte(in.Cache())) {
			wantNone("the command line of uv", line)
		}
	}
	release()
	must(t, <-done)
	must(t, filepath.WalkDir(in.Cache(), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			content, _ := os.ReadFile(path)
			wantNone(path, content)
		}
		return err
	}))
	index.Protect("another")
	_, refused := in.Resolve(t.Context(), wire.Resolve{Dependencies: []string{"greet"}, Python: "3.9"})
	wantParts(t, fmt.Sprint(refused), "401")
	wantNone("the lock or the error", fmt.Append(nil, lock, refused))
	for _, bad := range []string{"http://ada:hunter2@127.0.0.1/simple", "http://hunter2@127.0.0.1/simple", "ada:hunter2@127.0.0.1", "http://ada:hunter2/x@127.0.0.1"} {
		err := packages.Config{Index: bad}.Validate()
		if wantNone("the refusal of "+bad, fmt.Append(nil, err)); err == nil {
			t.Errorf("%s is accepted", bad)
		}
	}
}

func TestAUserWithoutAPasswordIsToldOfItsFile(t *testing.T) {
	if err := (packages.Config{Index: "https://ada@example.com/simple"}).Validate(); err == nil || !strings.Contains(err.Error(), "add --package-password-file") {
		t.Errorf("got %v, want advice about the missing flag", err)
	}
}
