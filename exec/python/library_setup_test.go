package python_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// A module that execute imports sets itself up only once. Later runs must still find what it has set up.
func TestTheSecondRunSeesWhatTheFirstSaw(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	const imports = "import contextvars, functools, logging, os, sys, tempfile, time, warnings\n"
	const zone = "os.environ['TZ'] = 'XXX-5'; time.tzset()"
	const handler = "logging.getLogger('lib').addHandler(logging.StreamHandler())"
	const once = "@functools.cache\ndef setup(): "

	for name, c := range map[string]struct {
		lib, body, want string
		cold            wire.ColdReason
	}{
		"an import sets a variable":                   {zone, "import lib\nreturn time.localtime(0).tm_hour", "5", ""},
		"an import adds a log handler":                {handler, "import lib\nreturn len(logging.getLogger('lib').handlers)", "1", ""},
		"an import filters warnings":                  {"warnings.simplefilter('error')", "import lib\nreturn warnings.filters[0][0]", `"error"`, ""},
		"an import makes a directory":                 {"cache = tempfile.mkdtemp()", "import lib\nreturn os.listdir(lib.cache)", "[]", ""},
		"an import sets a context variable":           {"v = contextvars.ContextVar('v'); v.set(1)", "import lib\nreturn lib.v.get()", "1", ""},
		"an import changes the rounding":              {"import decimal; decimal.getcontext().prec = 2", "import decimal, lib\nreturn str(decimal.Decimal(1) / 3)", `"0.33"`, ""},
		"an import replaces the rounding":             {"import decimal as d; d.setcontext(d.Context(prec=2))", "import decimal, lib\nreturn str(decimal.Decimal(1) / 3)", `"0.33"`, ""},
		"an import sets the umask":                    {"os.umask(7)", "import lib\nreturn os.umask(7)", "7", ""},
		"the run extends sys.path only for an import": {"", "sys.path.append('/more')\nimport lib\nreturn sys.path.pop()", `"/more"`, ""},
		"a library sets a log level once":             {once + "logging.getLogger('lib').setLevel(10)", "import lib\nlib.setup()\nreturn logging.getLogger('lib').level", "10", wire.ColdSetup},
		"a library makes a temporary file once":       {once + "return tempfile.mkdtemp()", "import lib\nreturn os.listdir(lib.setup())", "[]", wire.ColdSetup},
		"a library makes a cache at home once":        {once + "os.mkdir('.cache')", "import lib\nlib.setup()\nreturn os.listdir('.cache')", "[]", wire.ColdSetup},
		"an import keeps a file to read":              {"font = open(__file__)", "import lib\nreturn lib.font.closed", "false", ""},
		"an import keeps a lock":                      {"import fcntl; f = open(__file__); fcntl.flock(f, fcntl.LOCK_EX)", "import lib", "null", wire.ColdLeftovers},
		"the run's later changes do not stay": {
			zone, "import lib\nfound = os.getenv('CUSTOMER')\nos.environ['CUSTOMER'] = 'ann'\nreturn found", "null", wire.ColdSetup},
		"the run extends sys.path for an import": {"", "if 'lib' not in sys.modules: sys.path.append('/more')\nimport lib\nreturn sys.path[-1]", `"/more"`, ""},
		"the run sets a variable for an import": {
			"", "if 'lib' not in sys.modules: os.environ['MODE'] = 'a'\nimport lib\nreturn os.getenv('MODE')", `"a"`, wire.ColdSetup},
		"the run and an import change the same": {handler, handler + "\nimport lib\nreturn len(logging.getLogger('lib').handlers)", "2", wire.ColdSetup},
		"a library sets a variable once":        {once + zone, "import lib\nlib.setup()\nreturn time.localtime(0).tm_hour", "5", wire.ColdSetup},
		"a library adds a log handler once":     {once + handler, "import lib\nlib.setup()\nreturn len(logging.getLogger('lib').handlers)", "1", wire.ColdSetup},
		"an import registers a hook":            {"import valstorm; valstorm.after_run(int)", "import lib", "null", ""},
		"a library registers a hook":            {"import valstorm\ndef audit(): valstorm.after_run(lambda: 0)", "import lib\nlib.audit()", "null", wire.ColdSetup},
		"a library sets sys.excepthook once":    {once + "sys.excepthook = lambda *_: 0", "import lib\nlib.setup()\nreturn sys.excepthook.__module__", `"lib"`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, library(t, imports+c.lib)+imports+execute(c.body))
			for _, cold := range []wire.ColdReason{wire.ColdFirst, c.cold, c.cold} {
				wantRun(t, r, j, c.want, cold)
			}
		})
	}
}

func TestTheImportOfASubmoduleKeepsItsSetup(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := withFiles(t, "import app, socket\n"+execute("import app.setup\nreturn socket.getdefaulttimeout()"),
		map[string]string{"app/__init__.py": "", "app/setup.py": "import socket\nsocket.setdefaulttimeout(7)\n"})

	wantRun(t, r, j, "7.0", wire.ColdFirst)
	wantRun(t, r, j, "7.0", "")
}

func TestACPlusPlusLibraryWithoutStreamsDoesNotCrash(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	j := job(t, execute("import contextlib, ctypes\nwith contextlib.suppress(OSError): ctypes.CDLL('libstdc++.so.6')"))
	wantRun(t, borrow(t), j, "null", wire.ColdFirst)
}

func TestChildrenOfMultiprocessingKnowTheirRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	for method := range strings.FieldsSeq("fork spawn forkserver") {
		j := job(t, "import multiprocessing, valstorm\ndef which(): return valstorm.run.id\n"+
			execute("with multiprocessing.get_context('"+method+"').Pool(1) as pool: return pool.apply(which)"))
		wantRun(t, r, j, `"run_1"`, wire.ColdFirst)
	}
}
