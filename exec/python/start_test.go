package python_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// abandon is the main function of an executor that the test kills. Its only run prints the process id of the worker and
// hangs.
func abandon() {
	r, err := python.New(python.Config{Dir: os.Getenv("BELFRY_TEST_ABANDON")})
	if err != nil {
		fmt.Println(err)
		return
	}
	r.Run(context.Background(), &wire.RunSpec{
		Function: "fun_1", FunctionName: "hangs", Version: 1, TimeoutMS: 60_000,
		Code: execute("import os\nfrom multiprocessing import shared_memory\n" +
			"kept = shared_memory.SharedMemory('belfry-test-%d' % os.getpid(), create=True, size=1)\nprint(os.getpid())\nwhile True: pass"),
	}, logTo(func(l wire.LogLine) { fmt.Println(l.Text) }))
}

// A killed executor leaves no worker, no shared memory and no files outside of its own directory, which its next start
// empties.
func TestAKilledExecutorLeavesNothing(t *testing.T) {
	setting.Long(t)
	temporary, err := os.MkdirTemp("", "t") // t.TempDir has a long path
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(temporary) })
	if err := os.Chmod(temporary, 0o777); err != nil { //nolint:gosec // as /tmp is
		t.Fatal(err)
	}
	parent := osexec.Command(os.Args[0])
	parent.Env = append(os.Environ(), "BELFRY_TEST_ABANDON="+t.TempDir(), "TMPDIR="+temporary)
	out, err := parent.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = parent.Process.Kill() })
	var pid int
	if _, err := fmt.Fscan(out, &pid); err != nil {
		t.Fatal(err)
	}
	gone := watchExit(t, pid)
	_ = parent.Process.Kill()
	_ = parent.Wait()
	if !gone() {
		t.Errorf("worker %d outlived its executor", pid)
	}
	wait.Until(t, "the worker's files and its shared memory are removed", func() bool {
		files, err := filepath.Glob(temporary + "/*")
		shared, sharedErr := filepath.Glob(fmt.Sprintf("/dev/shm/belfry-test-%d", pid))
		if err := errors.Join(err, sharedErr); err != nil {
			t.Fatal(err)
		}
		return len(files)+len(shared) == 0
	})
}

// If Python cannot be used, New says why in one line.
func TestUnusablePythons(t *testing.T) {
	setting.Long(t)
	dir := t.TempDir()
	script := func(name, text string) string {
		path := dir + "/" + name
		if err := os.WriteFile(path, []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		return path
	}
	hello := func(body string) string {
		return "printf '%s' '" + body + "' >&3; sleep 1000"
	}
	plain := dir + "/plain"
	if err := os.WriteFile(plain, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ python, want string }{
		"a missing file":                    {dir + "/none", "no Python found"},
		"a program that is not in PATH":     {"no-such-python", "no Python found"},
		"a file that cannot be executed":    {plain, "cannot be executed"},
		"a directory":                       {dir, "no Python found"},
		"a program that ends at once":       {"/bin/true", "no Python that Belfry can use (it ended before its hello: exit status 0)"},
		"a program that is not Python":      {"/bin/cat", "no Python that Belfry can use"},
		"a Python that is too old":          {script("old", hello(`{"python":"3.8.18"}`)), "is Python 3.8.18, which is too old"},
		"a program that prints an error":    {script("two", "echo 'Unknown option: -I' >&2; exit 2"), "Unknown option: -I"},
		"a program that does not answer":    {script("silent", "exec sleep 1000"), "does not answer as Python does within 300ms"},
		"a program that writes without end": {script("babble", "exec yes >&3"), "no Python that Belfry can use"},
	} {
		t.Run(name, func(t *testing.T) {
			max := time.Minute
			if name == "a program that does not answer" {
				max = 300 * time.Millisecond
			}
			r, err := python.New(python.Config{Python: c.python, StartMax: max})
			if err == nil {
				_ = r.Close()
				t.Fatal("New accepted this Python")
			}
			if !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("got error %q, want one line that contains %q", err, c.want)
			}
		})
	}
}

func TestDirIsUsedAndLeftEmpty(t *testing.T) {
	setting.Long(t)
	dir := t.TempDir() + "/python"
	r := open(t, python.Config{Dir: dir})
	var cwd string
	completed(t, r, job(t, "import os\n"+execute("return os.getcwd()")), &cwd)
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{dir, cwd, filepath.Dir(cwd)} { // workers with users of their own may be elsewhere
		if _, err := os.Stat(path); !os.IsNotExist(err) {
			t.Errorf("%s still exists: %v", path, err)
		}
	}
	if r.Version() == "" {
		t.Error("got no version of Python")
	}
}

func TestARuntimeDeletesOnlyItsOwnFiles(t *testing.T) {
	setting.Long(t)
	dir, disk := t.TempDir(), t.TempDir()
	theirs, left := []string{dir + "/bin/python3", disk + "/photos"}, dir+"/work-1"
	for _, path := range append(theirs, left) {
		if err := os.MkdirAll(path, 0o755); err != nil {
			t.Fatal(err)
		}
	}

	r := open(t, python.Config{Dir: dir, Sandbox: python.LevelNone})
	var result any
	completed(t, r, job(t, "import os\n"+execute(fmt.Sprintf("tmp = os.environ['TMPDIR']\nos.rmdir(tmp)\nos.symlink(%q, tmp)", disk))), &result)
	completed(t, r, job(t, execute("return 1")), &result)
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}

	for _, path := range theirs {
		if _, err := os.Stat(path); err != nil {
			t.Error(err)
		}
	}
	if _, err := os.Stat(left); err == nil {
		t.Errorf("%s of a killed runtime still exists", left)
	}
}

func TestInvalidConfigsAreRejected(t *testing.T) {
	for _, cfg := range []python.Config{{Idle: -1}, {IdleFor: -1}, {RunsMax: -1}, {StartMax: -1}} {
		if _, err := python.New(cfg); err == nil {
			t.Errorf("accepted the invalid config %+v", cfg)
		}
	}
}

func kill(t *testing.T, pid int) {
	t.Helper()
	if err := unix.Kill(pid, unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
}

func TestAWorkerThatCannotStartDoesNotBlameTheCode(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const breakForks = "import os\ndef fail(): raise OSError('no working directory')\n" +
		"os.register_at_fork(after_in_child=lambda: setattr(os, 'getcwd', fail))\n"
	if err := os.WriteFile(filepath.Join(dir, "sitecustomize.py"), []byte(breakForks), 0o644); err != nil {
		t.Fatal(err)
	}

	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })

	r := open(t, python.Config{Python: launcher(t, "env PYTHONPATH="+dir), Logger: slog.New(slog.NewTextHandler(log, nil))})
	j := job(t, execute("return 1"))

	checked, err := r.Check(t.Context(), wire.Check{Name: "f", Code: j.Code})
	if checked.Error != nil || err == nil || !strings.Contains(err.Error(), "no working directory") {
		t.Errorf("the check finds the flaw %+v and the error %v, want only an error with the cause", checked.Error, err)
	}

	outcome, _ := run(t, r, j)
	if outcome.Kind != wire.Lost || !strings.Contains(outcome.Error.Message, "no working directory") {
		t.Errorf("got the outcome %s (%+v), want a lost attempt with the cause", outcome.Kind, outcome.Error)
	}
	if logged, err := os.ReadFile(log.Name()); !strings.Contains(string(logged), "no working directory") {
		t.Errorf("want the cause in the executor's log (%v):\n%s", err, logged)
	}
}
