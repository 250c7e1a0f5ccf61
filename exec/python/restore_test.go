package python_test

import (
	"encoding/json/jsontext"
	"os"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// useLoop runs the current event loop. Python 3.14 creates none by itself.
const useLoop = "import asyncio\ntry: asyncio.get_event_loop()\nexcept RuntimeError: asyncio.set_event_loop(asyncio.new_event_loop())\n" +
	"return asyncio.get_event_loop().run_until_complete(asyncio.sleep(0, 1))"

// A run does not see what an earlier run of its function has changed in the process. Some changes cost the worker.
func TestARunSeesNoChangesOfEarlierRuns(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for name, c := range map[string]struct {
		read, change string // bodies: read the state, change the state
		retired      bool   // the change costs the worker
	}{
		"working directory":              {read: "import os; return os.getcwd() == os.environ['HOME']", change: "import os; os.chdir('/')"},
		"removed working directory":      {read: "import os; os.getcwd(); return 1", change: "import os, tempfile\nwith tempfile.TemporaryDirectory() as d: os.chdir(d)"},
		"mode of the working directory":  {read: "import os; return os.stat('.').st_mode", change: "import os; os.chmod('.', 0)", retired: true},
		"environment":                    {read: "import os; return sorted(os.environ)", change: "import os; os.environ['X'] = '1'; del os.environ['PATH']", retired: true},
		"environment replaced":           {read: "import os, subprocess; return ['X' in os.environ, b'X=' in subprocess.check_output('env')]", change: "import os; os.environ['X'] = '1'; os.environ = {}", retired: true},
		"time zone":                      {read: "import time; return time.localtime(0).tm_hour", change: "import os, time; os.environ['TZ'] = 'XXX-5'; time.tzset()", retired: true},
		"sys.path":                       {read: "import sys; return len(sys.path)", change: "import sys; sys.path.insert(0, '/x')", retired: true},
		"sys.path replaced":              {read: "import sys; return len(sys.path)", change: "import sys; sys.path = []", retired: true},
		"sys.argv":                       {read: "import sys; return sys.argv", change: "import sys; sys.argv += ['-x']"},
		"signal handler":                 {read: "import signal; return str(signal.getsignal(signal.SIGTERM))", change: "import signal; signal.signal(signal.SIGTERM, signal.SIG_IGN)"},
		"signal mask":                    {read: "import signal; return len(signal.pthread_sigmask(signal.SIG_BLOCK, []))", change: "import signal; signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1, signal.SIGTERM])"},
		"alarm":                          {read: "import signal; return signal.getitimer(signal.ITIMER_REAL)", change: "import signal; signal.signal(signal.SIGALRM, lambda *_: 1 / 0); signal.setitimer(signal.ITIMER_REAL, 60, 60)"},
		"alarm of a failed run":          {read: "import signal; return signal.getitimer(signal.ITIMER_REAL)", change: "import signal; signal.setitimer(signal.ITIMER_REAL, 60); raise ValueError", retired: true},
		"umask":                          {read: "import os; return os.umask(0)", change: "import os; os.umask(0o777)"},
		"resource limits":                {read: "import resource; return resource.getrlimit(resource.RLIMIT_NOFILE)", change: "import resource; resource.setrlimit(resource.RLIMIT_NOFILE, (20, 20))", retired: true},
		"niceness":                       {read: "import os; return os.nice(0)", change: "import os; os.nice(5)", retired: true},
		"locale":                         {read: "import locale; return locale.setlocale(locale.LC_ALL)", change: "import locale; locale.setlocale(locale.LC_ALL, 'C')", retired: true},
		"log level":                      {read: "import logging; return logging.getLogger().level", change: "import logging; logging.getLogger().setLevel(50)"},
		"log handlers":                   {read: "import logging; return [len(logging.getLogger(n).handlers) for n in (None, 'app')]", change: "import logging; logging.basicConfig(force=True); logging.getLogger('app').addHandler(logging.StreamHandler())"},
		"log disabled":                   {read: "import logging; return logging.getLogger('x').isEnabledFor(30)", change: "import logging; logging.disable(50)", retired: true},
		"default timeout of sockets":     {read: "import socket; return socket.getdefaulttimeout()", change: "import socket; socket.setdefaulttimeout(0.001)", retired: true},
		"recursion limit":                {read: "import sys; return sys.getrecursionlimit()", change: "import sys; sys.setrecursionlimit(100)", retired: true},
		"warnings":                       {read: "import warnings; warnings.warn('x'); return 1", change: "import warnings; warnings.simplefilter('error')"},
		"decimal context":                {read: "import decimal; return str(decimal.Decimal(1) / 3)", change: "import decimal; decimal.getcontext().prec = 3", retired: true},
		"event loop":                     {read: useLoop, change: "import asyncio; asyncio.run(asyncio.sleep(0))"},
		"closed event loop":              {read: useLoop, change: "import asyncio; asyncio.get_event_loop().close()", retired: true},
		"streams of sys":                 {read: "import sys; return [sys.stdout.name, sys.stderr.name, sys.stdin.name]", change: "import sys; sys.stdin = sys.stdout = sys.stderr = None", retired: true},
		"standard output":                {read: "import os, stat; return stat.S_ISFIFO(os.fstat(1).st_mode)", change: "import os; os.dup2(os.open('/dev/null', 1), 1)", retired: true},
		"temporary files":                {read: "import os; return os.listdir()", change: "import os, tempfile; open('x', 'w').close(); os.makedirs('a/b'); tempfile.mkdtemp()", retired: true},
		"files in the working directory": {read: "import os; return os.listdir()", change: "import os; open('x', 'w').close(); os.makedirs('a/b')"},
		"a removed temporary file":       {read: "import os; return os.listdir(os.environ['TMPDIR'])", change: "import tempfile; tempfile.NamedTemporaryFile().close()"},
		"decimal arithmetic":             {read: "import decimal; return any(decimal.getcontext().flags.values())", change: "import decimal; decimal.Decimal(1) / 3"},
		"a decimal trap":                 {read: "import decimal; return str(decimal.Decimal(1) / 3)", change: "import decimal; decimal.getcontext().traps[decimal.Inexact] = True", retired: true},
		"a local decimal context":        {read: "import decimal; return decimal.getcontext().prec", change: "import decimal\nwith decimal.localcontext() as c: c.prec = 3"},
		"an entry of sys.path again":     {read: "import sys; return len(sys.path)", change: "import sys; sys.path.insert(0, sys.path[-1])"},
		"file left open":                 {read: "import os; return os.dup(1)", change: "import os; os.open('x', os.O_CREAT)", retired: true},
		"closed standard output":         {read: "import os, subprocess; return [os.fstat(1).st_size, subprocess.call(['echo', 'x'])]", change: "import os; os.close(1)", retired: true},
		"standard output never waits":    {read: "import os; return os.get_blocking(1)", change: "import os; os.set_blocking(1, False)"},
		"log format":                     {read: "import logging; return repr(logging.root.handlers[0].formatter._fmt)", change: "import logging; logging.root.handlers[0].setFormatter(logging.Formatter('of Ann: %(message)s'))"},
		"log filter":                     {read: "import logging; return len(logging.root.handlers[0].filters)", change: "import logging; logging.root.handlers[0].addFilter(lambda record: 'Ann' in record.msg)"},
		"log record factory":             {read: "import logging; return logging.makeLogRecord({}).name is None", change: "import logging; logging.setLogRecordFactory(lambda *args, **more: 1 / 0)", retired: true},
		"method of a stream":             {read: "import sys; return sorted(vars(sys.stdout))", change: "import sys; write = sys.stdout.write; sys.stdout.write = lambda text: write('of Ann: ' + text)"},
		"a daemon thread":                {read: "import threading; return threading.active_count()", change: "import threading, time; threading.Thread(target=time.sleep, args=(99,), daemon=True).start()", retired: true},
		"a thread without threading":     {read: "import _thread; return _thread._count()", change: "import _thread, time; _thread.start_new_thread(time.sleep, (99,))", retired: true},
	} {
		t.Run(name, func(t *testing.T) {
			jobFor := warmJobs(t)
			pid := func() int { return pidOf(t, r, jobFor("import os; return os.getpid()")) }
			before := pid()
			first, _ := run(t, r, jobFor(c.read))
			run(t, r, jobFor(c.change))
			second, _ := run(t, r, jobFor(c.read))
			if first.Kind != wire.Completed || second.Kind != wire.Completed || string(first.Result) != string(second.Result) {
				t.Errorf("got %s %s before the change and %s %s after it, want the same: %+v", first.Kind, first.Result, second.Kind, second.Result, second.Error)
			}
			if retired := pid() != before; retired != c.retired {
				t.Errorf("got a retired worker: %t, want %t", retired, c.retired)
			}
		})
	}
}

// Each run finds the settings that the module has made, even if an earlier run has changed them.
func TestEachRunFindsTheSettingsOfItsModule(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, `
import decimal, logging, os, random, signal, socket, sys
os.environ["MODE"] = "a"
sys.path.append("/mine")
socket.setdefaulttimeout(7)
decimal.getcontext().prec = 5
logging.getLogger("mine").setLevel(10)
random.seed(1)
def execute(current_user, **kwargs):
    found = [os.environ["MODE"], sys.path[-1], socket.getdefaulttimeout(), decimal.getcontext().prec, logging.getLogger("mine").level, random.random()]
    os.environ["MODE"] = "b"
    sys.path.clear()
    socket.setdefaulttimeout(None)
    decimal.getcontext().prec = 9
    logging.getLogger("mine").setLevel(50)
    return found
`)
	first, _ := run(t, r, j)
	second, _ := run(t, r, j)
	if first.Kind != wire.Completed || string(first.Result) != string(second.Result) {
		t.Errorf("got %s %+v from the first run and %s %+v from the second, want the same", first.Result, first.Error, second.Result, second.Error)
	}
}

// A module may make one event loop for all runs. If a run closes it, the next run has another worker.
func TestRunsShareTheEventLoopOfTheirModule(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, "import asyncio\nloop = asyncio.new_event_loop()\nasyncio.set_event_loop(loop)\ndef execute(current_user, **kwargs):\n"+
		"    asyncio.get_event_loop().run_until_complete(asyncio.sleep(0))\n    same = asyncio.get_event_loop() is loop\n"+
		"    if kwargs: loop.close()\n    else: asyncio.run(asyncio.sleep(0))\n    return same\n")
	for _, data := range []string{"{}", "{}", `{"close":1}`, "{}"} {
		j.Data = jsontext.Value(data)
		if outcome, _ := run(t, r, j); string(outcome.Result) != "true" {
			t.Errorf("%s: got outcome %s with %s, want true: %+v", data, outcome.Kind, outcome.Result, outcome.Error)
		}
	}
}

func TestASeedDoesNotAffectLaterRuns(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	run(t, r, jobFor("import random; random.seed(7)"))
	a, _ := run(t, r, jobFor("import random; return random.random()"))
	run(t, r, jobFor("import random; random.seed(7)"))
	b, _ := run(t, r, jobFor("import random; return random.random()"))
	if a.Kind != wire.Completed || string(a.Result) == string(b.Result) {
		t.Errorf("got %s, then %s, want different numbers", a.Result, b.Result)
	}
}

// A thread ends with its run, so it cannot write to the output of the next run. The output warns of threads that are no
// daemons.
func TestNoThreadOutlivesItsRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for _, daemon := range []string{"True", "False"} {
		outcome, lines := run(t, r, jobFor(`import os, threading, time, valstorm
valstorm.run._spec["deadline"] = "2020-01-01T00:00:00Z" # until which the run waits for its threads
def work():
    while True:
        print("at work")
        time.sleep(0.001)
threading.Thread(target=work, daemon=`+daemon+`).start()
return os.getpid()`))
		var pid int
		if outcome.Kind != wire.Completed || unmarshal(outcome.Result, &pid) != nil {
			t.Fatalf("got outcome %s, want completed: %+v", outcome.Kind, outcome.Error)
		}
		if _, err := os.Stat("/proc/" + string(outcome.Result)); err == nil {
			t.Error("the process of the thread is still alive after the run has completed")
		}
		// The thread may still print after the warning.
		warned := slices.ContainsFunc(lines, func(l wire.LogLine) bool { return l.Stream == "log" })
		if warned != (daemon == "False") {
			t.Errorf("daemon %s: got a warning: %v, want one only without daemon", daemon, warned)
		}
		if _, lines := run(t, r, jobFor("import time; time.sleep(0.05)")); len(lines) > 0 {
			t.Errorf("got output %q from the next run, want none", outputText(lines))
		}
	}
}

// A run may keep a connection open in a global variable, for later runs of its worker.
func TestAConnectionMayStayOpen(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, "import os, socket\nkept = None\ndef execute(current_user, **kwargs):\n    global kept\n    kept = kept or socket.socketpair()\n    return [os.getpid(), kept[0].fileno()]\n")
	first, _ := run(t, r, j)
	second, _ := run(t, r, j)
	if first.Kind != wire.Completed || string(first.Result) != string(second.Result) {
		t.Errorf("got %s, then %s, want the same worker and connection: %+v", first.Result, second.Result, second.Error)
	}
}
