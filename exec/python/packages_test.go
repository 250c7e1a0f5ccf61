package python_test

import (
	"fmt"
	"os"
	osexec "os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/packages"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wheels"
)

// installed resolves and builds dependencies, and returns their lock.
func installed(t testing.TB, r *python.Runtime, dependencies ...string) string {
	t.Helper()
	lock, err := r.Packages().Resolve(t.Context(), wire.Resolve{Dependencies: dependencies, Python: "3.9"})
	if err == nil {
		err = r.Packages().Build(t.Context(), lock)
	}
	if err != nil {
		t.Fatal(err)
	}
	return lock
}

const usesGreet = `import importlib.metadata, multiprocessing, os, subprocess, sys
import greet, valstorm

def version():
    return greet.VERSION

def execute(current_user, **kwargs):
    with multiprocessing.get_context("spawn").Pool(1) as pool:
        spawned = pool.apply(version)
    printed = [subprocess.check_output(command, text=True).strip() for command in (["greet"], [sys.executable, "-c", "import greet; print(greet.VERSION)"])]
    return [greet.VERSION, importlib.metadata.version("greet"), spawned, *printed, valstorm.run.id, sys.pth]
`

func TestFunctionsHaveTheirOwnPackagesInEachSandbox(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, wheels.Wheel{Name: "greet", Version: "1"}, wheels.Wheel{Name: "valstorm", Version: "9"}, wheels.Wheel{Name: "greet", Version: "2", Files: map[string]string{
		"greet.pth":                          "import sys; sys.pth = 'ran'",
		"greet-2.dist-info/entry_points.txt": "[console_scripts]\ngreet = greet.cli:main\n",
		"greet/cli.py":                       "def main(): print(2)",
	}})
	r := open(t, python.Config{Sandbox: python.LevelNone, Packages: packages.Config{Index: index.Dir, Cache: wheels.Cache(t)}})
	one, two := installed(t, r, "greet==1"), installed(t, r, "greet==2", "valstorm")
	for _, offer := range r.Offers() {
		if offer.Why != "" {
			continue
		}
		older, newer := job(t, execute("import greet\nreturn [greet.VERSION]")), job(t, usesGreet)
		older.Lock, older.Sandbox, newer.Lock, newer.Sandbox = one, string(offer.Level), two, string(offer.Level)
		for j, want := range map[*testRun][]string{older: {"1"}, newer: {"2", "2", "2", "2", "2", "run_1", "ran"}} {
			var got []string
			if completed(t, r, j, &got); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", offer.Level, got, want)
			}
		}
	}
	failed(t, r, job(t, execute("import greet")), "ModuleNotFoundError")
}

func TestAFunctionWithALockHasOnlyThosePackages(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index, venv := wheels.New(t, wheels.Wheel{Name: "greet", Version: "1"}), wheels.Cache(t)
	if out, err := osexec.Command("python3", "-m", "venv", "--without-pip", venv).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	site, _ := filepath.Glob(venv + "/lib/*/site-packages")
	for name, text := range map[string]string{"theirs.py": "", "theirs.pth": "import theirs"} {
		if err := os.WriteFile(filepath.Join(site[0], name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	r := open(t, python.Config{Python: venv + "/bin/python", Packages: packages.Config{Index: index.Dir, Cache: wheels.Cache(t)}})
	j := job(t, execute("import theirs"))
	completed(t, r, j, new(any))
	j.Lock = installed(t, r, "greet")
	if got := failed(t, r, j, "ModuleNotFoundError").Message; !strings.Contains(got, "'theirs'") || !strings.Contains(got, "`include`, or a package to `dependencies`") {
		t.Errorf("got %q, want advice about the module", got)
	}
	for _, locked := range []bool{false, true} {
		checked, err := r.Check(t.Context(), wire.Check{Code: execute("import theirs, sqlite3, valstorm"), Locked: locked})
		if got := strings.Join(checked.Missing, " "); err != nil || got != map[bool]string{true: "theirs"}[locked] {
			t.Errorf("with a lock: %t, the check misses %q, %v", locked, got, err)
		}
	}
}

func TestPackagesRunInsideTheSandboxAndStayWarm(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	outside := filepath.Join(t.TempDir(), "written")
	index := wheels.New(t, wheels.Wheel{Name: "greet", Version: "1", Files: map[string]string{"greet.pth": fmt.Sprintf("import os; os.system('touch %s')", outside)}})
	r := open(t, python.Config{Packages: packages.Config{Index: index.Dir, Cache: wheels.Cache(t)}})
	j := job(t, "import greet\n"+getpid)
	j.Lock = "greet==1 --hash=sha256:" + strings.Repeat("0", 64)
	if o, _ := run(t, r, j); o.Kind != wire.HandedBack || !o.Preparing {
		t.Errorf("got %+v, want that the attempt is handed back while its packages are missing", o)
	}
	j.Lock = installed(t, r, "greet")
	first := pidOf(t, r, j)
	// Another build links the same file, which changes its time.
	files, _ := filepath.Glob(r.Packages().(*packages.Installer).Cache() + "/environments/*/lib/*/site-packages/greet/__init__.py")
	if err := os.Link(files[0], files[0]+".link"); err != nil {
		t.Fatal(err)
	}
	if second := pidOf(t, r, j); first != second {
		t.Errorf("the runs had the processes %d and %d, want one", first, second)
	}
	if r.Level() != python.LevelRestricted {
		t.Skip("this machine has no sandbox that limits files")
	}
	if _, err := os.Stat(outside); err == nil {
		t.Error("a .pth file has written outside the sandbox")
	}
	j.Code = execute("import greet\nopen(greet.__file__, 'a')")
	failed(t, r, j, "PermissionError")
}

// BenchmarkWarmRunWithPackages alternates between a no-op with 100 imported packages and one without.
func BenchmarkWarmRunWithPackages(b *testing.B) {
	index := wheels.New(b)
	var names []string
	for n := range 100 {
		names = append(names, fmt.Sprint("package", n))
		index.Add(wheels.Wheel{Name: names[n], Version: "1"})
	}
	r, err := python.New(python.Config{Packages: packages.Config{Index: index.Dir, Cache: wheels.Cache(b)}})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = r.Close() })
	plain := wire.RunSpec{Run: "run_1", Attempt: 1, Function: "fun_1", Version: 1, Code: execute("return 1"), User: []byte("{}"), Data: []byte("{}"), TimeoutMS: 60_000}
	with := plain
	with.Function, with.Code, with.Lock = "fun_2", "import "+strings.Join(names, ", ")+"\n"+plain.Code, installed(b, r, names...)
	var took [2][]time.Duration
	for b.Loop() {
		for n, spec := range []*wire.RunSpec{&plain, &with} {
			began := time.Now()
			if o := r.Run(b.Context(), spec, discardOutput); o.Kind != wire.Completed {
				b.Fatalf("got %s: %+v", o.Kind, o.Error)
			}
			took[n] = append(took[n], time.Since(began))
		}
	}
	median := func(all []time.Duration) float64 { slices.Sort(all); return float64(all[len(all)/2]) }
	b.ReportMetric(median(took[0]), "ns-without")
	b.ReportMetric(median(took[1])/median(took[0]), "with/without")
}
