package python_test

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// offers says whether this machine offers a sandbox level.
func offers(r *python.Runtime, level python.Level) bool {
	for _, o := range r.Offers() {
		if o.Level == level {
			return o.Why == ""
		}
	}
	return false
}

// Processes that a function starts end with its run, even in a session of their own.
func TestNothingIsLeftRunning(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	for name, body := range map[string]string{
		"a daemon": "import os\nr, w = os.pipe()\nif os.fork() == 0:\n    os.setsid()\n    pid = os.fork()\n    if pid:\n        os.write(w, b'%d' % pid); os._exit(0)\n" +
			"    import time; time.sleep(1000)\nreturn int(os.read(r, 20))",
		"an orphan": "import os, time\nr, w = os.pipe()\nchild = os.fork()\nif child == 0:\n    os.setsid()\n    pid = os.fork()\n" +
			"    if pid:\n        os.write(w, b'%d' % pid); os._exit(0)\n    time.sleep(1000)\nos.waitpid(child, 0)\nreturn int(os.read(r, 20))",
		"a child in another session": "import subprocess; return subprocess.Popen(['setsid', 'sleep', '1000']).pid",
	} {
		t.Run(name, func(t *testing.T) {
			if !watchExit(t, pidOf(t, r, job(t, execute(body))))() {
				t.Error("the process outlived its run")
			}
		})
	}
}

// A run cannot escape its end by forking as fast as possible, each process in a session of its own.
func TestForkingProcessesEndWithTheirRun(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	if os.Geteuid() != 0 || r.Level() != python.LevelRestricted {
		t.Skip("workers have no users of their own on this machine")
	}
	var uid uint32
	j := job(t, execute(`import os, time
if os.fork() == 0:
    until = time.monotonic() + 120
    while time.monotonic() < until:
        try:
            if os.fork() == 0: os.setsid()
        except OSError: pass
    os._exit(0)
return os.getuid()`))
	j.ProcessLimit = 16
	completed(t, r, j, &uid)
	for begun := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		left := 0
		all, err := filepath.Glob("/proc/[0-9]*")
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range all {
			var s unix.Stat_t
			if unix.Stat(path, &s) == nil && s.Uid == uid {
				left++
			}
		}
		if left == 0 {
			return
		}
		if time.Since(begun) > wait.Timeout { // before the processes end by themselves
			t.Fatalf("%d processes of the run's user outlived the run", left)
		}
	}
}

// A function may have its own limits of open files and processes.
func TestLimitsOfAFunction(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	files := job(t, execute("kept = []\nwhile True: kept.append(open('/dev/null'))"))
	files.FileLimit = 32
	if err := failed(t, r, files, "OSError"); !strings.Contains(err.Message, "a run may have 32 files open") {
		t.Errorf("got error %q, want the limit of 32 files", err.Message)
	}
	if r.Level() != python.LevelRestricted || os.Geteuid() != 0 { // other users' processes count, root's do not
		return
	}
	threads := job(t, execute("import threading, time\nfor n in range(kwargs['n']): threading.Thread(target=time.sleep, args=(1000,), daemon=True).start()\nreturn n"))
	threads.ProcessLimit = 8
	var n int
	threads.Data = jsontext.Value(`{"n":6}`)
	completed(t, r, threads, &n)
	threads.Data = jsontext.Value(`{"n":20}`)
	if err := failed(t, r, threads, "RuntimeError"); !strings.Contains(err.Message, "a run may have 8 processes and threads") {
		t.Errorf("got error %q, want the limit of 8 processes", err.Message)
	}
}

// Code is first told to end, by an exception, and killed only if it goes on.
func TestCodeIsToldToEnd(t *testing.T) {
	setting.Long(t)
	// Code that goes on still has to print something before it is killed.
	r, patient := open(t, python.Config{StopMax: 2 * time.Second}), open(t, python.Config{StopMax: wait.Timeout})
	for name, c := range map[string]struct{ body, stopped, printed string }{
		"cleans up and ends":                      {"import time\ntry:\n    time.sleep(100)\nfinally:\n    print('cleaned up')", "asked", "cleaned up"},
		"cleans up and ends in an async function": {"import asyncio\nasync def main():\n    try:\n        await asyncio.sleep(100)\n    finally:\n        print('cleaned up')\nasyncio.run(main())", "asked", "cleaned up"},
		"catches the exception and goes on":       {"import time\nwhile True:\n    try:\n        time.sleep(100)\n    except BaseException as e:\n        print(type(e).__name__)", "killed", "TimedOut"},
		"stays in C code":                         {"return sum(range(10 ** 12))", "killed", ""},
		"catches the exception and returns":       {"import time\ntry:\n    time.sleep(100)\nexcept BaseException:\n    return 'too late'", "asked", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := r
			if c.stopped == "asked" {
				r = patient
			}
			j := job(t, execute("if not kwargs: return\n"+c.body))
			completed(t, r, j, new(any)) // starts the worker, so that the timeout counts for the code alone
			j.Data, j.TimeoutMS = jsontext.Value(`{"go":"on"}`), 2000
			outcome, lines := run(t, r, j)
			if outcome.Kind != wire.TimedOut || outcome.Stopped != c.stopped || !strings.Contains(outputText(lines), c.printed) {
				t.Errorf("got outcome %s, stopped %q, output %q, want a timeout, %q, %q", outcome.Kind, outcome.Stopped, outputText(lines), c.stopped, c.printed)
			}
			if c.stopped == "asked" && name == "cleans up and ends" && !strings.Contains(outcome.Error.Traceback, "time.sleep(100)") {
				t.Errorf("got a traceback without the line that was running: %s", outcome.Error.Traceback)
			}
		})
	}
	t.Run("canceled", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		j := job(t, execute("import time\ntry:\n    print('begun')\n    time.sleep(100)\nexcept BaseException as e:\n    print(type(e).__name__)\n    raise"))
		var output []string
		outcome := patient.Run(ctx, &j.RunSpec, logTo(func(l wire.LogLine) { output = append(output, l.Text); cancel() }))
		if outcome.Kind != wire.Canceled || outcome.Stopped != "asked" || len(output) != 2 || output[1] != "Canceled" {
			t.Errorf("got outcome %s, stopped %q, output %v, want a canceled run that caught Canceled", outcome.Kind, outcome.Stopped, output)
		}
	})
}

// A run may be over before its code begins, such as on a busy machine. Then the code never begins.
func TestCodeThatHasNotBegunIsToldToEnd(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{StopMax: 20 * time.Second})
	jobFor := warmJobs(t)
	pid := pidOf(t, r, jobFor("import os; return os.getpid()"))
	pause(t, 300*time.Millisecond, pid)
	j := jobFor("import time; print('begun'); time.sleep(1000)")
	j.TimeoutMS = 50
	if outcome, lines := run(t, r, j); outcome.Kind != wire.TimedOut || outcome.Stopped != "asked" {
		t.Errorf("got outcome %s, stopped %q, output %q, want a timeout, stopped when asked", outcome.Kind, outcome.Stopped, outputText(lines))
	}
}

// pause stops processes for a while, as if they got no processor.
func pause(t *testing.T, d time.Duration, pids ...int) {
	t.Helper()
	for _, pid := range pids {
		if err := unix.Kill(pid, unix.SIGSTOP); err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(d, func() { _ = unix.Kill(pid, unix.SIGCONT) })
	}
}

// On a busy machine, the parent of workers may take long to fork one, and to notice that one has ended.
func TestASlowParentProcessChangesNoOutcome(t *testing.T) {
	setting.Long(t)
	spare.close()
	r := open(t, python.Config{})
	if len(children()) == 0 {
		t.Skip("this system does not list the children of a process")
	}
	j := job(t, execute("return 1"))
	j.CPULimitMS = 200
	pause(t, 400*time.Millisecond, children()...)
	completed(t, r, j, new(any))
	j = job(t, execute("import os; os.write(1, b'ends\\n'); os._exit(3)"))
	outcome := r.Run(t.Context(), &j.RunSpec, logTo(func(wire.LogLine) { pause(t, 1500*time.Millisecond, children()...) }))
	if outcome.Error == nil || !strings.Contains(outcome.Error.Message, "exit status 3") {
		t.Errorf("got outcome %s, %+v, want exit status 3", outcome.Kind, outcome.Error)
	}
}

func TestProcessorTimeIsLimited(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	for name, body := range map[string]string{
		"the code itself":                 "while True: pass",
		"a child process":                 "import subprocess, sys\nsubprocess.run(['sh', '-c', 'while :; do :; done'])",
		"a child in a session of its own": "import subprocess\nsubprocess.run(['sh', '-c', 'while :; do :; done'], start_new_session=True)",
		"a daemon":                        "import subprocess, time\nsubprocess.run(['sh', '-c', 'setsid sh -c \"while :; do :; done\" &'])\ntime.sleep(60)",
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, execute(body))
			j.CPULimitMS = 300
			failed(t, r, j, "CPULimitExceeded")
		})
	}
	idle := job(t, execute("import time; time.sleep(1); return 1"))
	idle.CPULimitMS = 300
	var n int
	completed(t, r, idle, &n)
}

func TestFreshRunsShareNoWorker(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	j := job(t, getpid)
	j.Fresh = true
	first := pidOf(t, r, j)
	if !watchExit(t, first)() {
		t.Error("the worker of a fresh run was kept")
	}
	if second := pidOf(t, r, j); first == second {
		t.Error("two fresh runs had the same worker")
	}
}

func TestWorkersAreRetiredAfterRunsMax(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{RunsMax: 2})
	j := job(t, getpid)
	if a, b, c := pidOf(t, r, j), pidOf(t, r, j), pidOf(t, r, j); a != b || b == c {
		t.Errorf("got workers %d, %d, %d, want a new one after two runs", a, b, c)
	}
}

// A worker that has leaked memory is retired within 64 runs. What the top level has loaded is no leak.
func TestGrownWorkersAreRetired(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	for name, c := range map[string]struct {
		loads, leaks int
		retired      bool
	}{"a small leak": {0, 1 << 20, false}, "a large leak": {0, 300 << 20, true}, "a large model": {300 << 20, 0, false}} {
		j := job(t, fmt.Sprintf("import os\nkept = [b'x' * %d]\n", c.loads)+execute("kept.append(b'x' * kwargs.get('leak', 0))\nreturn os.getpid()"))
		first := pidOf(t, r, j)
		pidOf(t, r, j.with(fmt.Sprintf(`{"leak":%d}`, c.leaks)))
		for range 62 {
			pidOf(t, r, j)
		}
		if now := pidOf(t, r, j); (now != first) != c.retired {
			t.Errorf("%s: got worker %d after 64 runs, was %d, want it retired: %t", name, now, first, c.retired)
		}
	}
}

// A function can ask for a higher sandbox level than that of its executor, but not for a lower one.
func TestLevels(t *testing.T) {
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	j := job(t, execute("import os; return [os.getuid(), 'HOME' in os.environ]"))
	for _, level := range python.Levels() {
		if !offers(r, level) {
			continue
		}
		j.Sandbox = string(level)
		outcome, _ := run(t, r, j)
		want := string(level)
		if level == python.LevelNone {
			want = "process"
		}
		if outcome.Kind != wire.Completed || outcome.Sandbox != want {
			t.Errorf("%s: got outcome %s in sandbox %q, want completed in %q: %+v", level, outcome.Kind, outcome.Sandbox, want, outcome.Error)
		}
	}
	j.Sandbox = "airtight"
	failed(t, r, j, "SandboxUnavailable")
	if _, err := python.New(python.Config{Sandbox: "airtight"}); err == nil || !strings.Contains(err.Error(), "use none, process, restricted or isolated") {
		t.Errorf("got error %v, want one that lists the levels", err)
	}
}

// An isolated run has no network, and sees only its own processes.
func TestIsolated(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	if !offers(r, python.LevelIsolated) {
		t.Skipf("this machine offers no isolated sandbox: %v", r.Offers())
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	body := fmt.Sprintf("import socket; socket.create_connection(('127.0.0.1', %d), 2).close(); return 1", listener.Addr().(*net.TCPAddr).Port)
	j := job(t, execute(body))
	var n int
	completed(t, r, j, &n) // other levels have a network
	j.Sandbox = "isolated"
	failed(t, r, j, "OSError")
	j = job(t, execute("import os; return [os.getpid(), os.getppid()]"))
	j.Sandbox = "isolated"
	var pids []int
	completed(t, r, j, &pids)
	if pids[0] != 1 || pids[1] != 0 {
		t.Errorf("got process id %d and parent %d, want 1 and 0", pids[0], pids[1])
	}
}

// If the parent process of the workers is killed, its workers end and another parent process starts.
func TestAKilledParentProcessIsReplaced(t *testing.T) {
	setting.Long(t)
	spare.close()
	r := open(t, python.Config{})
	j := job(t, getpid)
	first := pidOf(t, r, j)
	gone := watchExit(t, first)
	for _, pid := range children() {
		kill(t, pid)
	}
	if !gone() {
		t.Error("a worker outlived its parent")
	}
	if pidOf(t, r, j) == first {
		t.Error("got an answer of a worker that had ended")
	}
}

// If the parent process of the workers is killed, the next one ends the processes that runs have started.
func TestANewParentProcessEndsOldChildren(t *testing.T) {
	setting.Long(t)
	spare.close()
	r := open(t, python.Config{})
	var gone func() bool
	r.Run(t.Context(), &job(t, execute("import multiprocessing, time\np = multiprocessing.Process(target=time.sleep, args=(1000,))\np.start()\nprint(p.pid)\np.join()")).RunSpec, logTo(func(l wire.LogLine) {
		pid, err := strconv.Atoi(l.Text)
		if err != nil {
			t.Error(err)
			return
		}
		gone = watchExit(t, pid)
		for _, pid := range children() {
			kill(t, pid)
		}
	}))
	pidOf(t, r, job(t, getpid))
	if gone == nil || !gone() {
		t.Error("a process that a run had started is still alive")
	}
}
