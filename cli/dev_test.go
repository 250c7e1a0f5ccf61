//go:build !windows

package cli

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// developer edits a project beside belfry dev.
type developer struct {
	t      *testing.T
	dir    string
	addr   string
	screen *logged.Log
	read   int // bytes of the screen
}

// startDev runs belfry dev until the test ends. Its environment names another Belfry, which does not exist.
func startDev(t *testing.T, files map[string]string, flags ...string) *developer {
	t.Helper()
	setting.Long(t)
	addrs := port.Free(t, 4)
	t.Setenv("BELFRY_SERVER", "http://"+addrs[3])

	screen, _ := logged.New()
	d := &developer{t: t, dir: t.TempDir(), addr: addrs[0], screen: screen}
	for name, text := range files {
		d.save(name, text)
	}

	args := []string{"belfry", "dev", d.dir, "--sandbox", "process", "--http-addr", addrs[0], "--nats-addr", addrs[1], "--raft-addr", addrs[2]}
	status := make(chan int, 1)
	go func() { status <- Main(t.Context(), append(args, flags...), strings.NewReader(""), screen, screen) }()

	t.Cleanup(func() {
		if got := <-status; got != cmdkit.ExitDone || t.Failed() {
			t.Errorf("belfry dev has ended with status %d, after:\n%s", got, screen)
		}
	})
	return d
}

// save renames a copy, as editors do. All saves have the same second, in which Python trusts its bytecode.
func (d *developer) save(name, text string) {
	d.t.Helper()
	file := filepath.Join(d.dir, name)
	err := errors.Join(
		os.MkdirAll(filepath.Dir(file), 0o700),
		os.WriteFile(file+"~", []byte(text), 0o600),
		os.Chtimes(file+"~", time.Time{}, time.Unix(1e9, int64(d.read))),
		os.Rename(file+"~", file),
	)
	if err != nil {
		d.t.Fatal(err)
	}
}

// sees waits for these texts, in this order, after those that were seen before.
func (d *developer) sees(texts ...string) {
	d.t.Helper()
	for _, text := range texts {
		wait.Until(d.t, "belfry dev prints "+text, func() bool { return strings.Contains(d.screen.String()[d.read:], text) })
		d.read += strings.Index(d.screen.String()[d.read:], text) + len(text)
	}
}

func (d *developer) types(command string) string {
	d.t.Helper()
	var out strings.Builder
	args := append([]string{"belfry", "--nats", "http://" + d.addr}, strings.Fields(command)...)
	if Main(d.t.Context(), args, strings.NewReader(""), &out, &out) != cmdkit.ExitDone {
		d.t.Fatalf("%s: %s", command, &out)
	}
	return out.String()
}

func TestDevAppliesEachSave(t *testing.T) {
	const head = "# /// script\n# [tool.belfry]\n# pool = \"reports\"\n# include = [\"texts\"]\n# ///\nimport logging\ndef execute(current_user, **data):\n    "
	d := startDev(t, map[string]string{"belfry.toml": `project = "shop"`, "texts/a.txt": "a", "pay.py": head + "return ("})
	d.sees("error: pay.py:", "fix the error and save")

	d.save("pay.py", head+`logging.info("paid", extra={"order": "A-4711"}); return 7`)
	d.sees("created pay", "ready", "http://"+d.addr)

	const line = `INFO root: paid  {"order":"A-4711"}`
	d.types("function run pay --wait")
	d.sees("pay[", line, "completed after", ": 7\n")

	run := regexp.MustCompile(`run_\w+`).FindString(d.types("run search A-4711 -o json"))
	if got := d.types("run logs " + run); !strings.Contains(got, line) {
		t.Errorf("the stored output is %q, want %q", got, line)
	}

	d.save("pay.py", head+"return (")
	d.sees("error: pay.py:", "the last good code keeps running")
	d.types("function run pay --wait")
	d.sees(": 7\n")

	if err := os.Remove(filepath.Join(d.dir, "pay.py")); err != nil {
		t.Fatal(err)
	}
	d.sees("deleted pay")

	d.save("refund.py", head+"1 / 0")
	d.sees("created refund")
	d.types("function run refund")
	d.sees("failed after", "Traceback", "1 / 0")

	d.save("media/upload.txt", "by a run")
	d.save("texts/b.txt", "b")
	d.sees("updated refund")
	if strings.Contains(d.screen.String(), "upload.txt") {
		t.Error("a file that is no part of the project has caused an apply")
	}

	if ignored, err := os.ReadFile(filepath.Join(d.dir, ".belfry-dev", ".gitignore")); string(ignored) != "*\n" {
		t.Errorf("git does not ignore the data: %q, %v", ignored, err)
	}
}

func TestDevReloadsAnApplication(t *testing.T) {
	double, err := filepath.Abs("../exec/python/testdata/app")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PYTHONPATH", double)
	t.Setenv("PYTHONDONTWRITEBYTECODE", "")

	app := func(version string) string {
		return `import os
TASKS = {"mail": lambda: "` + version + ` at " + os.environ["BELFRY_SERVER"]}
DESCRIPTION = {"tasks": [{"name": "mail", "module": __name__, "settings": {"pool": "slow"}}], "warnings": ["a_setting: is ignored"]}
`
	}
	const manifest = "project = \"shop\"\nsource_root = \"src\"\napp = "
	d := startDev(t, map[string]string{"belfry.toml": manifest + `"shop"`, "src/shop.py": "import missing", "src/other.py": app("v3")})
	runs := func(version string) {
		t.Helper()
		d.types("function run mail --wait")
		d.sees(version + " at http://" + d.addr)
	}
	d.sees("No module named 'missing'", "fix the error and save")

	d.save("src/shop.py", app("v1"))
	d.sees("belfry://" + d.addr)
	runs("v1")

	d.save("src/shop.py", app("v2"))
	d.sees("applied")
	runs("v2")

	d.save("src/shop.py", "def (")
	d.sees("SyntaxError", "the last good code keeps running")
	runs("v2")

	d.save("belfry.toml", manifest+`"other"`)
	d.sees("belfry://" + d.addr)
	runs("v3")

	if got := d.screen.With("a_setting"); len(got) != 1 {
		t.Errorf("got %q, want the warning once", got)
	}
}

func TestDevRefusesWhatNoSaveCanFix(t *testing.T) {
	dir := t.TempDir()
	for flags, want := range map[string]string{
		"":                        "belfry dev --app MODULE",
		"--app shop/celery.py":    "is not a module",
		"--data elsewhere":        "data",
		"--http-addr 0.0.0.0:1":   "--insecure",
		"--http-addr 127.0.0.1:0": "fixed port",
	} {
		status, _, errs := run(t, append([]string{"dev", dir}, strings.Fields(flags)...)...)
		if status != cmdkit.ExitUsage || !strings.Contains(errs, want) {
			t.Errorf("%q: got status %d and %q, want %q", flags, status, errs, want)
		}
	}

	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("belfry dev has left %v", left)
	}
}
