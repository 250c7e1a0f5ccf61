package python_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

const setupImports = "import asyncio, contextvars, decimal, functools, logging, os, signal, socket, sys, tempfile\nv = contextvars.ContextVar('v', default=0)\n"

// A run that does its setup only once must find that setup in each later run.
func TestNoSetupIsUndoneWhileAGlobalRemembersIt(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for name, c := range map[string]struct{ kind, setup, check string }{
		"a variable":                   {"", "os.environ['MODE'] = 'a'", "'MODE' in os.environ"},
		"a temporary file":             {"", "tempfile.mkdtemp()", "os.listdir(tempfile.gettempdir())"},
		"a file":                       {"", "open('key', 'w').close()", "os.path.exists('key')"},
		"the working directory":        {"", "os.chdir('/')", "os.getcwd() == '/'"},
		"rounding":                     {"", "decimal.getcontext().prec = 3", "decimal.getcontext().prec == 3"},
		"a new decimal context":        {"", "decimal.setcontext(decimal.Context(prec=3))", "decimal.getcontext().prec == 3"},
		"a context variable":           {"", "v.set(1)", "v.get()"},
		"a context variable of a task": {"async ", "v.set(1)", "v.get()"},
		"a log handler":                {"", "logging.getLogger('a').addHandler(logging.StreamHandler())", "logging.getLogger('a').handlers"},
		"a signal handler":             {"", "signal.signal(signal.SIGALRM, print)", "signal.getsignal(signal.SIGALRM) is print"},
		"sys.path":                     {"", "sys.path.append('/more')", "'/more' in sys.path"},
		"a task":                       {"async ", "asyncio.create_task(asyncio.sleep(999))", "len(asyncio.all_tasks()) > 1"},
		"a task factory":               {"async ", "asyncio.get_running_loop().set_task_factory(None)", "not asyncio.get_running_loop().get_task_factory()"},
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, setupImports+"ready = False\n"+c.kind+execute("global ready\nif not ready: "+c.setup+"\nready = True\nreturn bool("+c.check+")"))
			wantRun(t, r, j, "true", wire.ColdFirst)
			wantRun(t, r, j, "true", wire.ColdSetup)
		})
	}
}

func TestOrdinaryRunsStayWarmWhileTheirGlobalsChange(t *testing.T) {
	t.Parallel()
	j := job(t, setupImports+"runs = 0\nbusy = contextvars.ContextVar('busy')\n"+execute(`global runs
runs += 1
tempfile.NamedTemporaryFile().close()
decimal.Decimal(1) / 3
busy.set(True), busy.set(False), v.set(1), v.set(0)
asyncio.run(asyncio.wait_for(asyncio.to_thread(int), 999))
return runs`))

	r := borrow(t)
	wantRun(t, r, j, "1", wire.ColdFirst)
	wantRun(t, r, j, "2", "")
}

func TestWhereCodeMayRememberItsSetup(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	for name, c := range map[string]struct {
		first string // defines first(), which is true once
		cold  wire.ColdReason
	}{
		"a set":                {"seen = set()\ndef first(): return not seen and not seen.add(1)", wire.ColdSetup},
		"a nested dict":        {"s = {'a': {'new': True}}\ndef first(): return s['a'].pop('new', False)", wire.ColdSetup},
		"a cache":              {"@functools.cache\ndef once(): pass\ndef first(): return once() or not once.cache_info().hits", wire.ColdSetup},
		"a class":              {"class S: n = 0\ndef first():\n S.n += 1\n return S.n == 1", wire.ColdSetup},
		"an object":            {"class S: n = 0\ns = S()\ndef first():\n s.n += 1\n return s.n == 1", wire.ColdSetup},
		"a default argument":   {"def first(new=[True]): return new and new.pop()", wire.ColdSetup},
		"a closure":            {"def make():\n new = [True]\n return lambda: new and new.pop()\nfirst = make()", wire.ColdSetup},
		"a thread's local":     {"import threading\ns = threading.local()\ndef first(): return not vars(s) and vars(s).setdefault('a', [1])", wire.ColdSetup},
		"a library's object":   {"import argparse\ns = argparse.Namespace(cert=None)\ndef first():\n old, s.cert = s.cert, 'key'\n return not old", wire.ColdSetup},
		"a flag on a logger":   {"log = logging.getLogger('a')\ndef first(): return not hasattr(log, 'set') and not setattr(log, 'set', True)", wire.ColdSetup},
		"a level is no flag":   {"log = logging.getLogger('a')\ndef first(): return not log.setLevel(10)", ""},
		"vars is no change":    {"class S:\n def __init__(self): self.n = 1\ns = S()\ndef first(): return vars(s)", ""},
		"a container's cache":  {"import collections\ns = collections.Counter()\ndef first(): return vars(s).setdefault('memo', [1])", ""},
		"combined flags":       {"import enum\nclass P(enum.Flag): A = 1; B = 2\ndef first(): return P.A | P.B", ""},
		"nowhere":              {"table = list(range(999))\nclass S: pass\ns = S()\ndef first(): return s and table", ""},
		"only in the file":     {"def first(): return not os.path.exists('key')", ""},
		"a logger is no state": {"log = logging.getLogger('a')\ndef first(): return not log.debug('x')", ""},
	} {
		t.Run(name, func(t *testing.T) {
			const body = "if first(): open('key', 'w').close()\nreturn os.path.exists('key')"
			inFile := withFiles(t, "import os\n"+execute("from state import first\n"+body), map[string]string{"state.py": setupImports + c.first})
			inFile.Function += "_file"

			for _, j := range []*testRun{job(t, setupImports+c.first+"\n"+execute(body)), inFile} {
				wantRun(t, r, j, "true", wire.ColdFirst)
				wantRun(t, r, j, "true", c.cold)
			}
		})
	}
}

func TestImportingAModuleOfAPackageChangesNoGlobal(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	code := "import shop\n" + execute("from shop import prices\nopen('report', 'x').close()")
	j := withFiles(t, code, map[string]string{"shop/__init__.py": "", "shop/prices.py": ""})

	wantRun(t, r, j, "null", wire.ColdFirst)
	wantRun(t, r, j, "null", "")
}

func TestSetupsThatKeepTheirWorker(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for name, body := range map[string]string{
		"a log level and a global":  "if not seen: log.setLevel(10)\nseen.add(1)\nreturn log.level == 10",
		"a lazy log file":           "if not log.handlers: log.addHandler(logging.FileHandler('log'))\nlog.error('x')\nreturn os.path.getsize('log') == 2",
		"a variable with its value": "os.environ['PATH'] = os.environ['PATH']\nreturn True",
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, setupImports+"seen = set()\nlog = logging.getLogger('a')\n"+execute(body))
			for _, cold := range []wire.ColdReason{wire.ColdFirst, "", ""} {
				wantRun(t, r, j, "true", cold)
			}
		})
	}
}

func TestARunNamesTheChangeThatEndsItsWorker(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for change, want := range map[string]string{
		"os.environ['MODE'] = 'a'":                  "the variable 'MODE':",
		"open('report.csv', 'w').close()":           "the file 'report.csv', and also a global:",
		"os.mkdir(tempfile.gettempdir() + '/a')":    "the temporary file 'a':",
		"v.set(1); logging.root.setLevel(50)":       "the context variable 'v', the logger 'root', and also a global:",
		"sys.setrecursionlimit(999); sys.stdin = 0": "sys.stdin, the result of sys.getrecursionlimit():",
		"socket.setdefaulttimeout(1)":               "the default timeout of sockets:",
		"for name in 'abcde': os.mkdir(name)":       "the file 'a', the file 'b', the file 'c' and 2 more,",
	} {
		t.Run(change, func(t *testing.T) {
			j := job(t, setupImports+"seen = set()\n"+execute("seen.add(1)\n"+change))
			output := wantRun(t, r, j, "null", wire.ColdFirst)
			if !strings.Contains(output, "this run changed "+want) || strings.Count(output, "\n") != 1 {
				t.Errorf("got the output %q, want one line with %q", output, want)
			}
		})
	}
}
