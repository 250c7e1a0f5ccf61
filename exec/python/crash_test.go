package python_test

import (
	"context"
	"encoding/json/jsontext"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// runAlongside runs a good function again and again in the background. Each run must complete on the same worker. stop
// ends this and returns the number of runs.
func runAlongside(t *testing.T, r *python.Runtime) (stop func() int) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	good := job(t, getpid)
	good.Function = "fun_good"
	pid := pidOf(t, r, good)
	var wg sync.WaitGroup
	ran := 0
	wg.Go(func() {
		for ctx.Err() == nil {
			outcome := r.Run(t.Context(), &good.RunSpec, discardOutput)
			var got int
			if outcome.Kind != wire.Completed || unmarshal(outcome.Result, &got) != nil || got != pid {
				t.Errorf("the good function: got outcome %s with %s, want completed on worker %d: %+v", outcome.Kind, outcome.Result, pid, outcome.Error)
				return
			}
			ran++
		}
	})
	return func() int { cancel(); wg.Wait(); return ran }
}

// Code may write its answer to the worker's channel itself. The answer is limited all the same.
func TestAForgedResultIsLimited(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{ExitMax: time.Millisecond})
	j := job(t, execute("import os\nf = b'{\"done\":{\"result\":\"' + b'x' * 300_000 + b'\"}}\\n'\n"+
		"while f: f = f[os.write(4, f):]\nimport time; time.sleep(1000)"))
	j.TimeoutMS = 30000
	failed(t, r, j, "ResultTooLarge")
}

// A worker that answers twice gets no other run, because the second answer would be taken for that run's.
func TestAWorkerThatAnswersTwiceIsRetired(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, execute("import os\nif not kwargs: os.write(4, 2 * b'{\"warm\":true,\"done\":{\"result\":1}}\\n')\nreturn 2"))
	var n int
	completed(t, r, j, &n)
	j.Data = jsontext.Value(`{"honest":true}`)
	if completed(t, r, j, &n); n != 2 {
		t.Errorf("got result %d from the next run, want 2", n)
	}
}

// forgeMessage returns the body of a function that writes a message to the worker's channel itself.
func forgeMessage(message string) string {
	return "import os; os.write(4, b'" + message + "\\n'); return 1"
}

func TestCrashesEndTheirRunOnly(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{RunsMax: 1 << 30})
	stop := runAlongside(t, r)
	for name, c := range map[string]struct{ body, want string }{
		"exits with status 3":                {"import os; os._exit(3)", "exit status 3"},
		"exits with status 0":                {"import os; os._exit(0)", "exit status 0"},
		"has a segmentation fault":           {"import ctypes; ctypes.string_at(0)", "segmentation fault"},
		"aborts":                             {"import os; os.abort()", "aborted"},
		"kills itself":                       {"import os, signal; os.kill(os.getpid(), signal.SIGKILL)", "killed"},
		"kills its process group":            {"import os, signal; os.killpg(0, signal.SIGKILL)", "killed"},
		"closes its channel and goes on":     {"import os; os.closerange(3, 1000)\nwhile True: pass", "closed its channel"},
		"closes its channel and returns":     {"import os; os.closerange(3, 1000); return 1", "exit status"},
		"becomes another program":            {"import os; os.execv('/bin/sleep', ['sleep', '1000'])", "closed its channel"},
		"writes garbage":                     {forgeMessage("xx"), "not one of a worker"},
		"writes half a message":              {forgeMessage(`{"done":`), "not one of a worker"},
		"writes a second hello":              {forgeMessage(`{"hello":""}`), "not one of a worker"},
		"writes a message that is too large": {"import os; os.write(4, b'x' * (3 << 20)); return 1", "a message of more than 1048576 bytes"},
		"answers another question":           {forgeMessage(`{"checked":{"error":null}}`), "an answer to another question"},
		"answers without a result":           {forgeMessage(`{"done":{}}`), "no JSON"},
		"writes to an unknown stream":        {forgeMessage(`{"stream":"dance","log":"x"}`), "unknown stream"},
		"recurses in C code":                 {"import sys; sys.setrecursionlimit(10**8)\nf = lambda *a: f(*a)\nclass R:\n    def __repr__(self): return repr(self)\nrepr(R())", ""},
		"forks in C code":                    {"import ctypes, os\nif ctypes.CDLL(None).fork() == 0: return 'from the child'\nos._exit(4)", ""},
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, execute(c.body))
			j.TimeoutMS = 30000
			if name == "forks in C code" {
				j.TimeoutMS = 500 // the child keeps the pipe open
			}
			outcome, _ := run(t, r, j)
			if outcome.Error == nil || (outcome.Kind != wire.Failed && outcome.Kind != wire.TimedOut) {
				t.Fatalf("got outcome %s with %s, want a failure or a timeout", outcome.Kind, outcome.Result)
			}
			if !strings.Contains(outcome.Error.Message, c.want) {
				t.Errorf("%s: got message %q, want it to contain %q", outcome.Error.Type, outcome.Error.Message, c.want)
			}
		})
	}
	if stop() == 0 {
		t.Error("the good function never ran")
	}
}

func TestAForkedChildNeverAnswers(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, execute("import os\nif os.fork() == 0: return 'child'\nos.wait()\nreturn 'parent'"))
	for range 3 {
		var got string
		completed(t, r, j, &got)
		if got != "parent" {
			t.Fatalf("got the answer of the %s, want that of the parent", got)
		}
	}
	j = job(t, execute("import os\nif os.fork() == 0: raise ValueError\nos.wait()\nreturn 'parent'"))
	var got string
	completed(t, r, j, &got)
}

func TestAChildProcessEndsWithItsRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, execute(`import os, subprocess; return [os.getpid(), subprocess.Popen(["sleep", "1000"]).pid]`))
	var first, second [2]int
	completed(t, r, j, &first)
	if !watchExit(t, first[1])() {
		t.Error("the child process outlived its run")
	}
	completed(t, r, j, &second)
	if first[0] == second[0] {
		t.Error("a worker whose run had left a process behind was reused")
	}
}

func TestATimeoutKillsAllDescendants(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, execute(`
import subprocess, time
if kwargs:
    child = subprocess.Popen(["sh", "-c", "sleep 1000 & echo $!; wait"])
    time.sleep(1000)`))
	var none any
	completed(t, r, j, &none) // starts the worker, so that the timeout counts for the function alone
	j.Data, j.TimeoutMS = jsontext.Value(`{"hang":true}`), 3000
	begun := time.Now()
	outcome, lines := run(t, r, j)
	if outcome.Kind != wire.TimedOut || outcome.Error.Type != "Timeout" || outcome.Error.Message != "no result within 3s" {
		t.Fatalf("got outcome %s, want a timeout after 3 s: %+v", outcome.Kind, outcome.Error)
	}
	if outcome.Started.Before(begun) || outcome.Finished.Sub(begun) < 3*time.Second {
		t.Errorf("got a run that began %s, started %s and finished %s, want at least 3 s", begun, outcome.Started, outcome.Finished)
	}
	var grandchild int
	if len(lines) != 1 || unmarshal([]byte(lines[0].Text), &grandchild) != nil {
		t.Fatalf("got output %q, want a process id", outputText(lines))
	}
	if !watchExit(t, grandchild)() {
		t.Error("a grandchild outlived the timeout")
	}
}

func TestTheTimeoutIncludesLoadingTheModule(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, "while True: pass\n"+execute("return 1"))
	j.TimeoutMS = 500
	outcome, _ := run(t, r, j)
	if outcome.Kind != wire.TimedOut || !outcome.Started.IsZero() {
		t.Errorf("got outcome %s, started %s, want a timeout before the start", outcome.Kind, outcome.Started)
	}
}

func TestTimeOutsAreNotPutOff(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	for name, body := range map[string]string{
		"catches all exceptions":               "while True:\n    try:\n        while True: pass\n    except BaseException: pass",
		"ignores signals":                      "import signal, time\nfor s in (signal.SIGTERM, signal.SIGINT): signal.signal(s, signal.SIG_IGN)\ntime.sleep(1000)",
		"stays in C code":                      "import re; re.match(r'(a+)+$', 'a' * 64 + 'b')",
		"hangs in __str__":                     "class E(Exception):\n    def __str__(self):\n        while True: pass\nraise E",
		"prints without end":                   "while True: print('x' * 1000)",
		"writes to its descriptor without end": "import os\nwhile True: os.write(1, b'x' * 1000)",
		"has a child that writes without end":  "import subprocess; subprocess.run(['yes'])",
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, execute(body))
			j.TimeoutMS = 400
			if outcome, _ := run(t, r, j); outcome.Kind != wire.TimedOut {
				t.Errorf("got outcome %s, want a timeout: %+v", outcome.Kind, outcome.Error)
			}
		})
	}
}

func TestMemoryLimit(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, execute("import time\nx = bytearray(kwargs['n'])\ntime.sleep(kwargs.get('keep', 0))\nreturn len(x)"))
	j.MemoryLimit = 64 << 20
	var n int
	j.Data = jsontext.Value(`{"n":50000000}`)
	completed(t, r, j, &n)
	j.Data = jsontext.Value(`{"n":70000000,"keep":1000}`)
	failed(t, r, j, "MemoryLimitExceeded")
	j.Data = jsontext.Value(`{"n":50000000}`)
	completed(t, r, j, &n)

	grow := job(t, execute("x = []\nwhile True: x.append([0] * 1000)"))
	grow.MemoryLimit = 64 << 20
	failed(t, r, grow, "MemoryLimitExceeded")
	grow.MemoryLimit = 0
	grow.Code = execute("x = bytearray(200 << 20); return len(x)")
	completed(t, r, grow, &n)
}

// Runs go on when a service manager sends a signal to all processes of a service. The executor decides when they end.
func TestASignalToAllProcessesEndsNoRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	jobFor := warmJobs(t)
	for _, signal := range []string{"SIGTERM", "SIGINT", "SIGHUP"} {
		tell := "import os, signal, subprocess, sys\nos.kill(os.getpid(), signal." + signal + ")\n"
		outcome, _ := run(t, r, jobFor(tell+"return 1"))
		if outcome.Kind != wire.Completed || !outcome.Signaled {
			t.Errorf("after %s: got outcome %s, signaled %v, want completed and signaled: %+v", signal, outcome.Kind, outcome.Signaled, outcome.Error)
		}
		if outcome, _ = run(t, r, jobFor("return 1")); outcome.Signaled {
			t.Errorf("the run after that with %s is marked as signaled, too", signal)
		}
		// Processes that a run starts can be terminated as usual.
		var status []int
		completed(t, r, jobFor("import os, signal, subprocess\np = subprocess.Popen(['sleep', '1000'])\np.send_signal(signal."+signal+")\n"+
			"child = os.fork()\nif child == 0: signal.pause()\nos.kill(child, signal."+signal+")\nreturn [-p.wait(), os.waitpid(child, 0)[1]]"), &status)
		if len(status) != 2 || status[0] == 0 || status[0] != status[1] {
			t.Errorf("%s: got statuses %v of two processes that the run had started, want the signal twice", signal, status)
		}
		// A run that the signal ends is marked as signaled.
		outcome, _ = run(t, r, job(t, execute("import os, signal\nsignal.signal(signal."+signal+", signal.SIG_DFL)\nos.kill(os.getpid(), signal."+signal+")")))
		if outcome.Kind != wire.Failed || !outcome.Signaled {
			t.Errorf("ended by %s: got outcome %s, signaled %v, want failed and signaled: %+v", signal, outcome.Kind, outcome.Signaled, outcome.Error)
		}
	}
}
