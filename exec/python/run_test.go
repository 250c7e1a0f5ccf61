package python_test

import (
	"context"
	"encoding/json/jsontext"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestGuideExample(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, `
from valstorm.models import User

def execute(current_user: User, **kwargs):
    target_email = kwargs.get("target_email")
    print(f"Hello {current_user.name}, sending email to {target_email}")
    return {"status": "success"}
`)
	j.Data = jsontext.Value(`{"target_email":"joe@example.com"}`)
	before := time.Now()
	outcome, lines := run(t, r, j)
	if outcome.Kind != wire.Completed || string(outcome.Result) != `{"status":"success"}` {
		t.Fatalf("got outcome %s with %s, want success: %+v", outcome.Kind, outcome.Result, outcome.Error)
	}
	if got, want := outputText(lines), "stdout|Hello Ada Lovelace, sending email to joe@example.com\n"; got != want {
		t.Errorf("got output %q, want %q", got, want)
	}
	if at := lines[0].Time; at.Before(before) || at.After(outcome.Finished) {
		t.Errorf("got a line with the time %s in a run from %s to %s", at, before, outcome.Finished)
	}
	if outcome.Started.Before(before) || outcome.Finished.Before(outcome.Started) {
		t.Errorf("got times out of order: begun %s, started %s, finished %s", before, outcome.Started, outcome.Finished)
	}
}

func TestAsync(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	var got []int
	completed(t, r, job(t, `
import asyncio
async def double(n):
    await asyncio.sleep(0)
    return 2 * n
async def execute(current_user, **kwargs):
    return await asyncio.gather(double(1), double(2))
`), &got)
	if len(got) != 2 || got[0] != 2 || got[1] != 4 {
		t.Errorf("got %v, want [2 4]", got)
	}
	failed(t, r, job(t, "async def execute(current_user, **kwargs): raise LookupError('no')"), "LookupError")
}

// A run that ends with sys.exit() or sys.exit(0) completes, as a script does.
func TestAnExitWithStatusZeroCompletes(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for name, code := range map[string]string{
		"sys.exit without a status":      execute("import sys; sys.exit()"),
		"sys.exit with status 0":         execute("import sys; sys.exit(0)"),
		"SystemExit with None":           execute("raise SystemExit(None)"),
		"the builtin exit":               execute("exit()"),
		"an async function":              "import sys\nasync def execute(current_user, **kwargs): sys.exit(0)\n",
		"the status of another function": "import sys\ndef main(): return 0\n" + execute("sys.exit(main())"),
		"while the module is loaded":     "import sys\nsys.exit(0)\n" + execute("return 1"),
	} {
		t.Run(name, func(t *testing.T) {
			for range 2 {
				outcome, _ := run(t, r, job(t, code))
				if outcome.Kind != wire.Completed || string(outcome.Result) != "null" || outcome.Started.IsZero() {
					t.Errorf("got outcome %s with %s, started %s, want completed with null: %+v", outcome.Kind, outcome.Result, outcome.Started, outcome.Error)
				}
			}
		})
	}
}

func TestExecuteMayBeAnyCallable(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for name, code := range map[string]string{
		"a lambda":                           "execute = lambda current_user, **kwargs: current_user.id",
		"an object":                          "class Job:\n    def __call__(self, current_user, **kwargs): return current_user.id\nexecute = Job()\n",
		"an async object":                    "class Job:\n    async def __call__(self, current_user, **kwargs): return current_user.id\nexecute = Job()\n",
		"a partial":                          "from functools import partial\ndef main(n, current_user, **kwargs): return current_user.id\nexecute = partial(main, 1)\n",
		"a function after a byte order mark": "\ufeff" + execute("return current_user.id"),
	} {
		var id string
		if completed(t, r, job(t, code), &id); id != "ada" {
			t.Errorf("%s: got %q, want ada", name, id)
		}
	}
}

func TestArgparseSeesNoArguments(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, execute("import argparse, sys\nparser = argparse.ArgumentParser()\nparser.add_argument('--days', type=int, default=7)\n"+
		"days = parser.parse_args().days\nsys.argv.append('--days=8')\nreturn [days, len(sys.argv), sys.argv[0]]"))
	for range 2 {
		var got []any
		if completed(t, r, j, &got); len(got) != 3 || got[0] != 7.0 || got[1] != 2.0 || got[2] != "send mail" {
			t.Errorf("got %v, want 7 days and no arguments besides the default", got)
		}
	}
}

// Code sees its run, its user, its data and the variables that it names.
func TestWhatCodeSees(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Env: map[string]string{"SHOWN": "yes"}})
	j := job(t, `
import os, sys, datetime
from valstorm import run
import valstorm
def execute(current_user, **kwargs):
    return {
        "run": [run.id, run.attempt, run.function, run.function_id, run.function_version, run.source.kind, run.source.id],
        "due": run.scheduled_for.isoformat(), "utc": run.scheduled_for.tzinfo is datetime.timezone.utc,
        "same": valstorm.run is run,
        "user": [current_user.id, current_user.name, current_user.email, current_user.shoe_size, current_user.is_superuser],
        "data": kwargs, "env": os.environ.get("SHOWN"), "secret": os.environ.get("HOME") == os.getcwd(),
        "files": os.listdir("."), "descriptors": sorted(int(fd) for fd in os.listdir("/proc/self/fd"))[:3],
    }
`)
	j.Env = []string{"SHOWN"}
	j.User = jsontext.Value(`{"id":"ada","name":"Ada L.","email":"a@b.c","shoe_size":38}`)
	j.Data = jsontext.Value(`{"π":[1,2.5,null,true,"x"],"big":123456789012345678901234567890,"":{"a b":1}}`)
	outcome, _ := run(t, r, j)
	want := `{"run":["run_1",1,"send mail","fun_TestWhatCodeSees",1,"item","sci_1"],` +
		`"due":"2026-03-01T12:00:00.250000+00:00","utc":true,"same":true,` +
		`"user":["ada","Ada L.","a@b.c",38,null],` +
		`"data":{"π":[1,2.5,null,true,"x"],"big":123456789012345678901234567890,"":{"a b":1}},` +
		`"env":"yes","secret":true,"files":[],"descriptors":[0,1,2]}`
	if string(outcome.Result) != want {
		t.Errorf("got  %s %+v\nwant %s", outcome.Result, outcome.Error, want)
	}
}

func TestOutput(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for name, c := range map[string]struct{ body, want string }{
		"print":                           {`print("a", 1); print(); print("b\nc")`, "stdout|a 1\nstdout|\nstdout|b\nstdout|c\n"},
		"stderr":                          {`import sys; print("a", file=sys.stderr)`, "stderr|a\n"},
		"print without line ends":         {`print("a", end=""); print("b", end="")`, "stdout|ab\n"},
		"a line that is flushed in parts": {`print("a", end="", flush=True); print("b")`, "stdout|ab\n"},
		"logging": {"import logging\nlogging.debug('no')\nlogging.info('a %d', 1)\nlogging.getLogger('x.y').warning('b')",
			"log|INFO root: a 1\nlog|WARNING x.y: b\n"},
		"bytes to sys.stderr.buffer":        {`import sys; sys.stderr.buffer.write(b"\xffraw\n")`, `stderr|\xffraw` + "\n"},
		"text in other scripts":             {`print("héllo 世界 🎉")`, "stdout|héllo 世界 🎉\n"},
		"a lone surrogate":                  {`print("a\udcffb")`, `stdout|a\udcffb` + "\n"},
		"bytes to the descriptors":          {`import os; os.write(1, b"raw\n"); os.write(2, b"err\xff")`, "stdout|raw\nstderr|err\uFFFD\n"},
		"a subprocess":                      {`import subprocess; subprocess.run(["echo", "from a child"], check=True)`, "stdout|from a child\n"},
		"a subprocess that reads its input": {`import subprocess; subprocess.run("wc -c; echo $?", shell=True, check=True)`, "stdout|0\nstdout|0\n"},
		"a subprocess that does not flush":  {`import subprocess, sys; subprocess.run([sys.executable, "-c", "import os; print('x'); os._exit(0)"], check=True)`, "stdout|x\n"},
		"a subprocess that gets sys.stdout": {`import subprocess, sys; subprocess.run(["echo", "x"], stdout=sys.stdout, check=True)`, "stdout|x\n"},
		"a carriage return":                 {`print("a\r")`, "stdout|a\n"},
		"a forked process":                  {"import os, sys\nif os.fork() == 0:\n    print('child')\n    os._exit(0)\nos.wait()", "stdout|child\n"},
		"a thread":                          {"import threading\nw = threading.Thread(target=print, args=('t',))\nw.start()\nw.join()", "stdout|t\n"},
	} {
		t.Run(name, func(t *testing.T) {
			outcome, lines := run(t, r, jobFor(c.body))
			if outcome.Kind != wire.Completed {
				t.Fatalf("got outcome %s, want completed: %+v", outcome.Kind, outcome.Error)
			}
			if got := outputText(lines); got != c.want {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
}

// A run may replace sys.stdout. The next run in the same process has its own again.
func TestStdoutIsRestoredAfterARun(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for _, c := range []struct{ body, want string }{
		{`import sys, io; sys.stdout = io.StringIO(); print("lost")`, ""},
		{`print("back")`, "stdout|back\n"},
	} {
		if _, lines := run(t, r, jobFor(c.body)); outputText(lines) != c.want {
			t.Errorf("%s: got output %q, want %q", c.body, outputText(lines), c.want)
		}
	}
}

func TestOutputBeforeACrashIsKept(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	_, lines := run(t, r, job(t, execute(`import os; print("one"); os.write(1, b"two\n"); print("three", end="", flush=True); os._exit(1)`)))
	for _, want := range []string{"one", "two", "three"} {
		if !strings.Contains(outputText(lines), want) {
			t.Errorf("want %q in the output, got %q", want, outputText(lines))
		}
	}
}

// The runtime passes on all output, since the end of a long one is kept, too.
func TestAllOutputIsPassedOn(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for name, body := range map[string]string{
		"many lines":             `for _ in range(5 * 1024): print("x" * 1023)`,
		"one line":               `print("x" * (5 * 1024 * 1023))`,
		"many lines past Python": "import os\nfor _ in range(5 * 1024): os.write(1, b'x' * 1023 + b'\\n')",
	} {
		t.Run(name, func(t *testing.T) {
			outcome, lines := run(t, r, job(t, execute(body)))
			got := 0
			for _, l := range lines {
				got += len(l.Text)
			}
			if want := 5 * 1024 * 1023; outcome.Kind != wire.Completed || got != want {
				t.Errorf("got outcome %s and %d bytes, want completed and %d: %+v", outcome.Kind, got, want, outcome.Error)
			}
		})
	}
}

// A run starts when execute is called, after its module was loaded.
func TestTheStartIsTheCallOfExecute(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	var at struct{ Loaded, Inside int64 }
	j := job(t, `
import time
time.sleep(0.05)
loaded = time.time_ns()
def execute(current_user, **kwargs):
    inside = time.time_ns()
    return {"loaded": loaded, "inside": inside}
`)
	for range 3 {
		outcome, _ := run(t, r, j)
		if err := unmarshal(outcome.Result, &at); err != nil {
			t.Fatal(err)
		}
		if s := outcome.Started.UnixNano(); s < at.Loaded || s > at.Inside {
			t.Errorf("got start %d, want it between the end of the module at %d and the first line of execute at %d", s, at.Loaded, at.Inside)
		}
	}
}

func TestCancel(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	ctx, cancel := context.WithCancel(t.Context())
	outcome := r.Run(ctx, &job(t, execute("print('here')\nwhile True: pass")).RunSpec, logTo(func(wire.LogLine) { cancel() }))
	if outcome.Kind != wire.Canceled || outcome.Started.IsZero() {
		t.Errorf("got outcome %s, started %s, want a canceled run that had started", outcome.Kind, outcome.Started)
	}
	if outcome := r.Run(ctx, &job(t, getpid).RunSpec, discardOutput); outcome.Kind != wire.Canceled {
		t.Errorf("got outcome %s of a run that was canceled before its start, want canceled", outcome.Kind)
	}
}

func TestAnErrorNamesTheModuleOfItsClass(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)

	for body, want := range map[string]string{
		"import imaplib; raise imaplib.IMAP4.abort": "imaplib.IMAP4.abort",
		"import valstorm; raise valstorm.Fail":      "",
		"raise KeyError":                            "",
	} {
		outcome, _ := run(t, r, jobFor(body))
		if outcome.Error == nil || outcome.Error.ClassPath != want {
			t.Errorf("%s: got %+v, want the class path %q", body, outcome.Error, want)
		}
	}
}
