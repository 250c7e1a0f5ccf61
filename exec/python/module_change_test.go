package python_test

import (
	"archive/zip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/testing/setting"
)

// deploy writes a file of shared code with an old change time, as some deployment tools do.
func deploy(t *testing.T, path, text string) {
	t.Helper()
	old := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644), os.Chtimes(path, old, old)); err != nil {
		t.Fatal(err)
	}
}

// archive writes a zip file with the module pricing.
func archive(t *testing.T, path, text string) {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	z := zip.NewWriter(f)
	w, err := z.Create("pricing.py")
	if err != nil {
		t.Fatal(err)
	}
	_, err = w.Write([]byte(text))
	if err = errors.Join(err, z.Close(), f.Close()); err != nil {
		t.Fatal(err)
	}
}

// Runs use new shared code as soon as it is deployed, in whatever way.
func TestChangedModulesAreImportedAgain(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const top, within = "import pricing\ndef execute(current_user, **kwargs):\n    return pricing.vat\n", "def execute(current_user, **kwargs):\n    import pricing; return pricing.vat\n"
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	for name, c := range map[string]struct {
		code   string
		deploy func(dir, text string)
	}{
		"a file is overwritten": {top, func(dir, text string) { deploy(t, dir+"/pricing.py", text) }},
		"a file is replaced": {top, func(dir, text string) {
			deploy(t, dir+"/new", text)
			if err := os.Rename(dir+"/new", dir+"/pricing.py"); err != nil {
				t.Fatal(err)
			}
		}},
		"a module of a package changes": {top, func(dir, text string) {
			if _, err := os.Stat(dir + "/pricing"); err != nil {
				deploy(t, dir+"/pricing/__init__.py", "from pricing.rates import vat")
			}
			deploy(t, dir+"/pricing/rates.py", text)
		}},
		"a link leads to another release": {top, func(dir, text string) {
			release := filepath.Join(dir, text)
			deploy(t, release+"/pricing.py", text)
			if err := errors.Join(os.Symlink(release, dir+"/next"), os.Rename(dir+"/next", dir+"/current")); err != nil {
				t.Fatal(err)
			}
		}},
		"an archive is replaced":     {top, func(dir, text string) { archive(t, dir+"/lib.zip", text) }},
		"execute imports the module": {within, func(dir, text string) { deploy(t, dir+"/pricing.py", text) }},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			c.deploy(dir, "vat = 10")
			j := job(t, fmt.Sprintf("import sys\nsys.path[:0] = [%q, %q, %q]\n", dir, dir+"/current", dir+"/lib.zip")+c.code)
			for vat := 10; vat < 13; vat++ {
				c.deploy(dir, fmt.Sprintf("vat = %d", vat))
				time.Sleep(20 * time.Millisecond) // the clock of some file systems ticks every 10 ms, and Belfry checks a file only once in a few
				for range 2 {
					var got int
					if completed(t, r, j, &got); got != vat {
						t.Fatalf("after %d was deployed, got %d", vat, got)
					}
				}
			}
		})
	}
}

// A worker serves many runs while its modules stay the same. When one changes, another worker takes over.
func TestAWorkerIsReplacedWhenItsModulesChange(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	dir := t.TempDir()
	deploy(t, dir+"/pricing.py", "vat = 10")
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	j := job(t, fmt.Sprintf("import sys\nsys.path.insert(0, %q)\nimport os, pricing\n", dir)+execute("import json.tool; return os.getpid()"))
	first := pidOf(t, r, j)
	for range 20 {
		if now := pidOf(t, r, j); now != first {
			t.Fatal("the worker was replaced though no module had changed")
		}
	}
	time.Sleep(50 * time.Millisecond)
	deploy(t, dir+"/pricing.py", "vat = 11")
	if now := pidOf(t, r, j); now == first {
		t.Error("the worker was reused though a module had changed")
	}
	if !watchExit(t, first)() {
		t.Error("the worker with the old modules has not ended")
	}
}
