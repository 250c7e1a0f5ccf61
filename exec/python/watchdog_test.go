package python_test

import (
	"context"
	"errors"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestTheMemoryLimitIsTheResidentMemoryOfEachProcess(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	const imports = "import mmap, os, subprocess, threading, time\n"
	const forks = "for _ in range(3):\n    if os.fork() == 0: break\n"
	const fill = "kept = b'x' * (40 << 20)\n"

	for name, c := range map[string]struct {
		body string
		fits bool
	}{
		"reserved memory":             {"kept = mmap.mmap(-1, 1 << 30, mmap.MAP_PRIVATE)\ntime.sleep(0.3)", true},
		"stacks of threads":           {"all = [threading.Timer(0.3, int) for _ in range(32)]\n[t.start() for t in all]\n[t.join() for t in all]", true},
		"memory that forks share":     {fill + forks + "time.sleep(0.3)", true},
		"programs that are starting":  {fill + "for _ in range(300): subprocess.run(['true'])", true},
		"memory of several processes": {forks + fill + "time.sleep(1)", true},
		"nearly all of the limit":     {"kept = b'x' * (60 << 20)\ntime.sleep(0.3)", true},
		"one large child":             {"if os.fork() == 0: kept = b'x' * (80 << 20)\ntime.sleep(999)", false},
		"shared memory":               {"m = mmap.mmap(-1, 100 << 20)\nfor _ in range(100): m.write(b'x' * (1 << 20))\ntime.sleep(999)", false},
		"an absurd request":           {"bytearray(1 << 45)", false},
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, imports+execute(c.body))
			j.MemoryLimit = 64 << 20
			if c.fits {
				completed(t, r, j, new(any))
			} else if err := failed(t, r, j, "MemoryLimitExceeded"); !strings.Contains(err.Message, "(64 MiB): raise the function's memory_limit") {
				t.Errorf("got %q, want the limit named", err.Message)
			}
		})
	}
}

func TestTheKernelKillsWorkersFirstWhenMemoryIsShort(t *testing.T) {
	t.Parallel()
	wantRun(t, borrow(t), job(t, execute("return int(open('/proc/self/oom_score_adj').read())")), "1000", wire.ColdFirst)
}

func TestAnErrorNamesTheLimitThatCausedIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	for name, c := range map[string]struct{ body, limit string }{
		"wrapped by a library": {"try: [open('/dev/null') for _ in range(999)]\nexcept OSError as e: raise ValueError('no data') from e", "file_limit"},
		"of a program":         {"import subprocess\nsubprocess.run(['head', '-c', '2000000', '/dev/zero'], stdout=open('x', 'w'), check=True)", "file_size_limit"},
		"of the processor":     {"while True: pass", "cpu_limit"},
		"a lock is no limit":   {"import fcntl\nfor f in open('x', 'w'), open('x'): fcntl.flock(f, fcntl.LOCK_EX | fcntl.LOCK_NB)", ""},
	} {
		j := job(t, execute(c.body))
		j.FileSizeLimit = 1 << 20
		if c.limit == "cpu_limit" {
			j.CPULimitMS = 100
		}

		o, _ := run(t, r, j)
		if o.Error == nil || !strings.Contains(o.Error.Message, c.limit) || c.limit == "" && strings.Contains(o.Error.Message, "limit") {
			t.Errorf("%s: got %+v, want the limit %q", name, o.Error, c.limit)
		}
	}
}

func TestWithoutRootEachRunHasItsOwnProcessLimit(t *testing.T) {
	setting.Long(t)
	if os.Geteuid() == 0 {
		rerunWithoutRoot(t)
		return
	}
	r := open(t, python.Config{})

	// Each run starts its programs only when all runs have begun.
	const runs = 12
	var begun, ended sync.WaitGroup
	begun.Add(runs)
	j := job(t, execute("import subprocess, valstorm\nvalstorm.schedule('f', after=1)\nsubprocess.run('sleep 0.3 | cat', shell=True, check=True)"))
	j.ProcessLimit = 5
	j.Schedule = func(context.Context, wire.Item) (wire.CallbackResult, error) {
		begun.Done()
		begun.Wait()
		return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-01T12:00:00.000Z"}, nil
	}
	for range runs {
		ended.Go(func() {
			if o, _ := run(t, r, j); o.Kind != wire.Completed {
				t.Errorf("a run within its limit failed: %+v", o.Error)
			}
		})
	}
	ended.Wait()

	greedy := job(t, execute("import os, time\nfor _ in range(4): os.fork()\ntime.sleep(999)"))
	greedy.ProcessLimit = 5
	if err := failed(t, r, greedy, "ProcessLimitExceeded"); !strings.Contains(err.Message, "5 processes and threads: raise the function's process_limit") {
		t.Errorf("got %q, want the limit named", err.Message)
	}
}

func TestWithoutRootAForkLoopEndsWithItsRun(t *testing.T) {
	setting.Long(t)
	if os.Geteuid() == 0 {
		rerunWithoutRoot(t)
		return
	}

	// A real loop outruns the parent's sweep only now and then. These processes always do, because the sweep spares what
	// looks like a resource tracker. They end by themselves, and then leave a file.
	for name, c := range map[string]struct{ body, kind string }{
		"after a crash": {kind: "WorkerCrashed", body: `if os.fork(): os._exit(1)
for _ in range(200):
    time.sleep(0.1)
    if os.fork(): os._exit(0)
open(kwargs['survived'], 'w')
os._exit(0)`},
		"at the process limit": {kind: "ProcessLimitExceeded", body: `for _ in range(10):
    code = 'import sys, time; time.sleep(20); open(sys.argv[1], "w")'
    subprocess.Popen([sys.executable, '-S', '-c', code, kwargs['survived'], 'resource_tracker'])
time.sleep(1000)`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			survived := filepath.Join(dir, "survived")
			j := job(t, execute(`import os, signal, subprocess, sys, time
os.write(1, b'%d\n' % os.getpid())
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT, signal.SIGTERM])
`+c.body)).with(`{"survived":"` + survived + `"}`)
			j.ProcessLimit = 8

			outcome, lines := run(t, open(t, python.Config{Write: []string{dir}}), j)

			var group int
			if outcome.Error == nil || outcome.Error.Type != c.kind || len(lines) == 0 || unmarshal([]byte(lines[0].Text), &group) != nil {
				t.Fatalf("got the error %+v and the output %q, want %s and a process id", outcome.Error, outputText(lines), c.kind)
			}
			wait.Until(t, "the processes of the run have ended", func() bool { return errors.Is(syscall.Kill(-group, 0), syscall.ESRCH) })
			if _, err := os.Stat(survived); err == nil {
				t.Error("processes outlived the run")
			}
		})
	}
}

// rerunWithoutRoot runs the present test as an ordinary user, with the system's Python.
func rerunWithoutRoot(t *testing.T) {
	dir, err := os.MkdirTemp("", "belfry-user-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)

	program, err := os.ReadFile("/proc/self/exe")
	copied := filepath.Join(dir, "test")
	if err = errors.Join(err, os.Chmod(dir, 0o777), os.WriteFile(copied, program, 0o755)); err != nil {
		t.Fatal(err)
	}

	cmd := osexec.CommandContext(t.Context(), copied, "-test.run", "^"+t.Name()+"$")
	cmd.Dir = dir
	cmd.Env = []string{"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=" + dir}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, output)
	}
}
