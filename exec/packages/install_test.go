package packages_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/packages"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wheels"
)

var greet = wheels.Wheel{Name: "greet", Version: "1.0"}

func localPython(t *testing.T) (path, version string) {
	t.Helper()
	out, err := exec.Command("python3", "-I", "-S", "-c", "import sys; print(sys.executable, sys.version.split()[0])").Output()
	must(t, err)
	path, version, _ = strings.Cut(strings.TrimSpace(string(out)), " ")
	return path, version
}

func installer(t *testing.T, cfg packages.Config) *packages.Installer {
	t.Helper()
	python, version := localPython(t)
	if cfg.Cache == "" {
		cfg.Cache = t.TempDir()
	}
	in, err := packages.New(cfg, python, version)
	must(t, err)
	return in
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func resolve(t *testing.T, in *packages.Installer, prefer string, dependencies ...string) string {
	t.Helper()
	lock, err := in.Resolve(t.Context(), wire.Resolve{Dependencies: dependencies, Python: "3.9", Prefer: prefer})
	must(t, err)
	return lock
}

// built returns the directory of an environment that must exist.
func built(t *testing.T, in *packages.Installer, lock string) string {
	t.Helper()
	env := in.Open(lock)
	if env == nil {
		t.Fatal("the environment does not exist")
	}
	defer env.Close()
	return env.Dir()
}

func wantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func TestALockKeepsItsVersionsAndHoldsOnAllSystems(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, greet, wheels.Wheel{Name: "old", Version: "1"}, wheels.Wheel{Name: "windows", Version: "1"},
		wheels.Wheel{Name: "other", Version: "1", Metadata: []string{`Requires-Dist: old; python_version < "3.10"`, `Requires-Dist: windows; os_name == "nt"`}})
	for name, at := range map[string]string{"server": index.URL, "directory": index.Dir} {
		in := installer(t, packages.Config{Index: at})
		first := resolve(t, in, "", "greet<2")
		index.Add(wheels.Wheel{Name: "greet", Version: "2.0"})
		second := resolve(t, in, first, "greet", "other")
		wantParts(t, second, "greet==1.0 \\\n    --hash=sha256:", "old==1 ; python_full_version < '3.10'", "windows==1 ; os_name == 'nt'")
		wantParts(t, resolve(t, in, "", "greet"), "greet==2.0")
		if strings.Contains(second, "127.0.0.1") || strings.Contains(second, index.Dir) {
			t.Errorf("%s: the lock names its index:\n%s", name, second)
		}
		must(t, in.Build(t.Context(), second))
		if compiled, _ := filepath.Glob(built(t, in, second) + "/lib/*/site-packages/greet/__pycache__/*.pyc"); len(compiled) != 1 {
			t.Errorf("%s: got the bytecode %v, want one file", name, compiled)
		}
	}
}

func TestFailuresAreOneLineAndLeaveNothing(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, greet)
	in := installer(t, packages.Config{Index: index.URL})
	lock := resolve(t, in, "", "greet")
	index.Add(wheels.Wheel{Name: "greet", Version: "1.0", Files: map[string]string{"other.py": ""}})
	_, unknown := in.Resolve(t.Context(), wire.Resolve{Dependencies: []string{"gret"}, Python: "3.9"})
	for want, err := range map[string]error{
		"gret was not found":   unknown,
		"Hash mismatch":        in.Build(t.Context(), lock),
		"for Python 3.99 and":  in.Build(t.Context(), strings.Replace(lock, "3.9", "3.99", 1)),
		"uv, which is not in ": installer(t, packages.Config{Index: index.URL, UV: "no-such-uv"}).Build(t.Context(), lock),
	} {
		if t.Log(err); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got %v, want one line with %q", err, want)
		}
	}
	if left, _ := filepath.Glob(in.Cache() + "/tmp/*-*"); len(left) > 0 || in.Open(lock) != nil {
		t.Errorf("an environment is left, or %v", left)
	}
}

func TestExecutorsThatShareACacheBuildOnceAndNeedNoIndexForKnownWheels(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, greet, wheels.Wheel{Name: "other", Version: "1"})
	cfg := packages.Config{Index: index.URL, Cache: t.TempDir()}
	a, b := installer(t, cfg), installer(t, cfg)
	both, one := resolve(t, a, "", "greet", "other"), resolve(t, a, "", "greet")
	reached, release := index.Hold(".whl")
	done := make(chan error, 2)
	go func() { done <- a.Build(t.Context(), both) }()
	<-reached
	go func() { done <- b.Build(t.Context(), both) }()
	gone, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := b.Build(gone, both); !errors.Is(err, context.DeadlineExceeded) || b.Open(both) != nil {
		t.Errorf("got %v, want that the second build waits, and finds no environment", err)
	}
	release()
	must(t, errors.Join(<-done, <-done))
	if built(t, a, both) != built(t, b, both) {
		t.Error("the executors have two environments")
	}
	index.Down.Store(true)
	must(t, b.Build(t.Context(), one))
}

func TestEnvironmentsGoAfterThirtyDaysWithoutUse(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, greet, wheels.Wheel{Name: "open", Version: "1"}, wheels.Wheel{Name: "used", Version: "1"})
	in := installer(t, packages.Config{Index: index.Dir})
	locks := map[string]string{}
	for _, name := range []string{"greet", "open", "used"} {
		locks[name] = resolve(t, in, "", name)
		must(t, in.Build(t.Context(), locks[name]))
	}
	defer in.Open(locks["open"]).Close()
	killed, err := os.MkdirTemp(in.Cache()+"/tmp", "resolve-")
	must(t, err)
	for _, dir := range []string{built(t, in, locks["greet"]), built(t, in, locks["open"]), built(t, in, locks["used"]), killed} {
		must(t, os.Chtimes(dir, time.Time{}, time.Now().Add(-packages.UnusedMax-time.Hour)))
	}
	built(t, in, locks["used"])
	must(t, in.Sweep(t.Context()))
	built(t, in, locks["open"])
	if files, _ := filepath.Glob(built(t, in, locks["used"]) + "/lib/*/site-packages/used/*.py"); len(files) != 1 {
		t.Errorf("got the files %v in the used environment, want one", files)
	}
	if _, err := os.Stat(killed); err == nil || in.Open(locks["greet"]) != nil {
		t.Error("the unused environment or the killed build is still there")
	}
	if files, _ := filepath.Glob(in.Cache() + "/uv/archive-*/*"); len(files) > 0 {
		t.Errorf("uv's cache still has %v", files)
	}
}

func TestASweepLeavesOtherFilesInTheCacheAlone(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	cache, old := wheels.Cache(t), time.Now().Add(-packages.UnusedMax-time.Hour)
	theirs := []string{cache + "/tmp/notes", cache + "/environments/prod", cache + "/uv/bin"}
	disk := t.TempDir() // Belfry's own folder is a link to it
	must(t, os.MkdirAll(cache, 0o755))
	must(t, os.Symlink(disk, cache+"/belfry-packages"))
	theirs = append(theirs, disk+"/tmp/notes", disk+"/environments/prod", disk+"/uv/bin")
	for _, dir := range theirs {
		must(t, os.MkdirAll(dir, 0o755))
		must(t, os.Chtimes(dir, time.Time{}, old))
	}
	in := installer(t, packages.Config{Index: wheels.New(t, greet).Dir, Cache: cache})
	lock := resolve(t, in, "", "greet")
	must(t, in.Build(t.Context(), lock))
	must(t, os.Chtimes(built(t, in, lock), time.Time{}, old)) // so uv cleans its cache, too
	must(t, in.Sweep(t.Context()))
	for _, dir := range theirs {
		if _, err := os.Stat(dir); err != nil {
			t.Error(err)
		}
	}
}

func TestAllUsersCanReadAnEnvironmentWhateverTheUmask(t *testing.T) {
	in := installer(t, packages.Config{Index: wheels.New(t, greet).Dir, Cache: wheels.Cache(t)})
	defer syscall.Umask(syscall.Umask(0o077))
	lock := resolve(t, in, "", "greet")
	must(t, in.Build(t.Context(), lock))
	files, _ := filepath.Glob(built(t, in, lock) + "/lib/*/site-packages/greet/__init__.py")
	for path, want := files[0], os.FileMode(0o644); strings.HasPrefix(path, in.Cache()); path, want = filepath.Dir(path), 0o755 {
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != want {
			t.Errorf("%s does not have the mode %o (%v)", path, want, err)
		}
	}
}
