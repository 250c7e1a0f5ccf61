package python_test

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// releaseSource imports a module from each kind of place, but only in a run.
const releaseSource = `
from importlib import import_module
sys.path.append(%q)
import inserted

def versions():
    return "".join(import_module(name).VERSION for name in ("beside", "installed", "editable", "on_path", "inserted.late"))
`

// deploy writes a release with a virtual environment, and points the link current at it.
func (a *testApp) deploy(version string) {
	a.t.Helper()
	dir := filepath.Join(a.dir, "releases", version)
	current := filepath.Join(a.dir, "current")
	if output, err := osexec.Command("python3", "-m", "venv", "--without-pip", dir+"/.venv").CombinedOutput(); err != nil {
		a.t.Fatal(err, string(output))
	}

	packages, err := filepath.Glob(dir + "/.venv/lib/*/site-packages")
	module := fmt.Sprintf("VERSION = %q", version)
	for path, text := range map[string]string{
		dir + "/src/worker.py":               appSource + fmt.Sprintf(releaseSource, current+"/vendor"),
		dir + "/src/beside.py":               module,
		dir + "/lib/on_path.py":              module,
		dir + "/own/editable.py":             module,
		dir + "/vendor/inserted/__init__.py": "",
		dir + "/vendor/inserted/late.py":     module,
		packages[0] + "/installed.py":        module,
		packages[0] + "/own.pth":             current + "/own",
	} {
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600))
	}

	if err := errors.Join(err, os.RemoveAll(current), os.Symlink(dir, current)); err != nil {
		a.t.Fatal(err)
	}
}

// startRelease starts release 1. The working directory is below workIn, and Python and PYTHONPATH are below pythonIn.
func startRelease(t *testing.T, workIn, pythonIn string) *testApp {
	t.Helper()
	a := newTestApp(t)
	a.deploy("1")

	a.cfg.Logger = slog.New(logging.Fold(a.cfg.Logger.Handler()))
	a.cfg.Python = filepath.Join(a.dir, pythonIn, ".venv/bin/python")
	a.cfg.Env["PYTHONPATH"] += ":" + filepath.Join(a.dir, pythonIn, "lib")
	a.start(python.AppConfig{Module: "worker", Dir: filepath.Join(a.dir, workIn, "src")}, 1)
	return a
}

func TestAReloadFollowsAMovedLink(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, pythonIn := range []string{"current", "releases/1"} {
		a := startRelease(t, "current", pythonIn)

		a.deploy("2")
		a.check("versions() == '11111'", "'releases/1' in sys.executable")

		if err := errors.Join(os.RemoveAll(a.dir+"/releases/1"), a.Reload(a.cfg.Env, nil)); err != nil {
			t.Fatal(err)
		}
		a.check("versions() == '22222'", "os.environ['PWD'] == os.getcwd()")
		wantAll(t, a.read("log"), "releases/1/src", "releases/2/src")
	}
}

func TestALinkThatMovesDuringTheStartIsFollowed(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	a := startRelease(t, "current", "current")
	a.deploy("2")

	reread := func() (env, secrets map[string]string, err error) {
		return a.cfg.Env, map[string]string{"NEW": "value"}, nil
	}
	if err := a.ReloadWith(t.Context(), exec.NewVariables(a.cfg.Env, nil, reread, a.cfg.Logger)); err != nil {
		t.Fatal(err)
	}

	a.check("versions() == '22222'", "'NEW' in os.environ")
}

func TestAReloadFailsIfTheLinkOfTheShellHadMovedBeforeTheStart(t *testing.T) {
	setting.Long(t)
	a := newTestApp(t)
	a.deploy("1")
	a.deploy("2")

	for dir, want := range map[string]string{"releases/1/src": "cd " + a.dir + "/current/src", "src": "<nil>"} {
		if err := os.MkdirAll(filepath.Join(a.dir, dir), 0o700); err != nil {
			t.Fatal(err)
		}
		a.write(dir+"/worker.py", appSource)

		t.Setenv("PWD", a.dir+"/current/src") // a supervisor passes it on, whichever directory it enters
		a.start(python.AppConfig{Module: "worker", Dir: filepath.Join(a.dir, dir)}, 1)

		wantAll(t, fmt.Sprint(a.Reload(a.cfg.Env, nil)), want)
	}
}

func TestOnlyAReloadChangesTheRelease(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	a := startRelease(t, "current", "current")
	a.deploy("2")

	if err := syscall.Kill(a.pid("os.getppid()"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the parent is replaced", func() bool { return strings.Count(a.read("log"), "is loaded") == 2 })

	a.check("import_module('beside').VERSION == import_module('installed').VERSION == '1'")
}

func TestAReloadFailsIfItCannotKnowWhetherToFollowALink(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	a := startRelease(t, "releases/1", "releases/1")
	if err := a.Reload(a.cfg.Env, nil); err != nil {
		t.Fatal(err)
	}

	a.deploy("2")

	wantAll(t, fmt.Sprint(a.Reload(a.cfg.Env, nil)), "has moved", "Environment=PWD="+a.dir+"/current/src")
	a.check("versions() == '11111'")
}
