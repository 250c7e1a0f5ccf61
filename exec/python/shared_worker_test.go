package python_test

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

const sharedApp = `import decimal, functools, logging, os, valstorm
runs = []
valstorm.before_run(lambda: runs.append(1))
names = set()
os.environ['APP'] = 'imported'
def set_level(level): logging.getLogger('app').setLevel(level)
@functools.cache
def set_level_once(): set_level(30)
@functools.cache
def add_handler_once(): logging.getLogger('app').addHandler(logging.StreamHandler())
@functools.cache
def round_once(): decimal.getcontext().prec = 2
`

// sharedJob returns an attempt of a shared function. All of them have the module app.
func sharedJob(t *testing.T, name, user, code string) *testRun {
	j := withFiles(t, code, map[string]string{"app.py": sharedApp})
	j.Shared = true
	j.Function = "fun_" + name
	j.FunctionName = name
	j.UserID = user
	j.User = jsontext.Value(fmt.Sprintf(`{"id":%q}`, user))
	return j
}

func TestSharedFunctionsHaveTheirOwnModulesAndCommonImports(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	code := "import app, pickle, valstorm\nown = []\nvalstorm.before_run(lambda: own.append(1))\nclass Order: pass\n" +
		execute("pickle.dumps(Order())\nprint(valstorm.run.function)\nreturn [current_user.id, len(own), len(app.runs)]")

	inEachLevel(t, func(t *testing.T, r *python.Runtime) {
		wantRun(t, r, sharedJob(t, "a b", "ann", code), `["ann",1,1]`, wire.ColdFirst)
		wantRun(t, r, sharedJob(t, "a-b", "bob", code), `["bob",1,2]`, wire.ColdFirst)
		if output := wantRun(t, r, sharedJob(t, "a b", "cem", code), `["cem",2,3]`, ""); output != "stdout|a b\n" {
			t.Errorf("got the output %q", output)
		}

		spawns := "import multiprocessing as m\ndef own(): return 7\n" + execute("with m.get_context('spawn').Pool(1) as p: return p.apply(own)")
		wantRun(t, r, sharedJob(t, "c", "ann", spawns), "7", wire.ColdFirst)
	})
}

func TestTheTopLevelOfASharedFunctionChangesNoOther(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	const imports = "import decimal, logging, os, time\n"
	report := execute("logging.info('billed')\nreturn [time.localtime(0).tm_hour, str(decimal.Decimal(2) / 3)[:5], logging.getLogger('app').level]")
	const top = "logging.basicConfig(level=logging.WARNING)\nos.environ['TZ'] = 'XXX-5'\ntime.tzset()\ndecimal.getcontext().prec = 2\n" +
		"import app\napp.set_level(10)\n"
	type function struct{ name, code, result, output string }
	plain := function{"plain", imports + report, `[0,"0.666",0]`, "log|INFO root: billed\n"}
	special := function{"special", imports + top + report, `[5,"0.67",10]`, ""}

	for _, order := range [][]function{{plain, special}, {special, plain}} {
		r.ForgetWorkers()
		for _, warm := range []bool{false, true} {
			for _, f := range order {
				o, lines := run(t, r, sharedJob(t, f.name, "ann", f.code))
				if string(o.Result) != f.result || outputText(lines) != f.output || (o.ColdStart == nil) != warm {
					t.Errorf("%s, with %s first: got %s, the output %q and the cold start %q: %+v", f.name, order[0].name, o.Result, outputText(lines), coldReason(o), o.Error)
				}
			}
		}
	}
}

func TestASharedFunctionThatRegistersItselfStaysWarm(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for _, cold := range []wire.ColdReason{wire.ColdFirst, ""} {
		for _, name := range []string{"a", "b"} {
			code := "import app\napp.names.add(__name__)\n" + execute("open('report', 'x').close()")
			j := sharedJob(t, name, "ann", code)
			j.Files = withFiles(t, code, map[string]string{"app.py": "names = set()"}).Files
			wantRun(t, r, j, "null", cold)
		}
	}
}

// The module sets itself up only for the first function.
func TestTheSetupOfAModuleAppliesToAllSharedFunctions(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	code := "import app, logging, os\napp.set_level_once()\n" + execute("return [os.getenv('APP'), logging.getLogger('app').level]")

	for _, name := range []string{"a", "b"} {
		wantRun(t, r, sharedJob(t, name, "ann", code), `["imported",30]`, wire.ColdFirst)
	}
}

// The worker cannot tell who has set the rounding, nor which later function relies on it.
func TestRoundingThatAFileRemembersGetsAWorkerOfItsOwn(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	third := execute("return str(decimal.Decimal(1) / 3)[:5]")
	plain := sharedJob(t, "plain", "ann", "import app, decimal\n"+third)
	a := sharedJob(t, "a", "ann", "import app, decimal\napp.round_once()\n"+third)
	b := sharedJob(t, "b", "ann", a.Code)
	results := map[*testRun]string{plain: `"0.333"`, a: `"0.33"`, b: `"0.33"`}

	for round := range 3 {
		for _, j := range []*testRun{plain, a, b} {
			o, lines := run(t, r, j)
			if reason := coldReason(o); reason == wire.ColdBusy || reason == wire.ColdFailure {
				t.Errorf("%s, round %d: got the cold start %q", j.FunctionName, round, reason)
			}
			if output := outputText(lines); strings.Contains(output, "changed the decimal context") != (round == 0 && j != plain) {
				t.Errorf("%s, round %d: got the output %q", j.FunctionName, round, output)
			}
			if string(o.Result) != results[j] || round == 2 && o.ColdStart != nil {
				t.Errorf("%s, round %d: got %s and the cold start %q: %+v", j.FunctionName, round, o.Result, coldReason(o), o.Error)
			}
		}
	}
}

func TestWarningFiltersKeepNoSharedFunctionsApart(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	code := "import app, warnings\napp.names.add(__name__)\nwarnings.filterwarnings('ignore')\n" + getpid
	first := pidOf(t, r, sharedJob(t, "a", "ann", code))

	if pidOf(t, r, sharedJob(t, "b", "ann", code)) != first {
		t.Error("the functions have different workers")
	}
}

// Each run changes a global of app, through its hook.
func TestSetupsOfKnownOriginShareAWorker(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	code := "import app, decimal\ndecimal.getcontext().prec = 2\n" + getpid
	first := pidOf(t, r, sharedJob(t, "a", "ann", "import app\napp.add_handler_once()\n"+getpid))

	if pidOf(t, r, sharedJob(t, "b", "ann", code)) != first {
		t.Error("the functions have different workers")
	}
}

// app will not set the level again for the second function.
func TestALevelThatAFileRemembersEndsASharedWorker(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	code := "import app, logging\n" + execute("app.set_level_once()\nreturn logging.getLogger('app').level")

	wantRun(t, r, sharedJob(t, "a", "ann", code), "30", wire.ColdFirst)
	wantRun(t, r, sharedJob(t, "b", "ann", code), "30", wire.ColdSetup)
}

func TestWhatKeepsSharedFunctionsApart(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Env: map[string]string{"A": "1", "B": "2"}})
	first := sharedJob(t, "first", "ann", getpid)
	first.Env = []string{"A", "B"}
	pid := pidOf(t, r, first)

	for name, c := range map[string]struct {
		change func(*testRun)
		shares bool
	}{
		"timeout":            {func(j *testRun) { j.TimeoutMS++ }, true},
		"order of variables": {func(j *testRun) { j.Env = []string{"B", "A"} }, true},
		"variables":          {func(j *testRun) { j.Env = []string{"A"} }, false},
		"files":              {func(j *testRun) { j.Files = "" }, false},
		"memory":             {func(j *testRun) { j.MemoryLimit++ }, false},
		"isolation":          {func(j *testRun) { j.Shared = false }, false},
	} {
		j := *first
		j.Function = name
		c.change(&j)
		if shares := pidOf(t, r, &j) == pid; shares != c.shares {
			t.Errorf("another %s: the worker is shared: %t, want %t", name, shares, c.shares)
		}
	}
}

func TestASharedWorkerHasOneVersionOfAFunction(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	version := func(n int) *testRun {
		j := sharedJob(t, "a", "ann", fmt.Sprintf("import app\napp.names.add(%d)\n", n)+execute("return list(app.names)"))
		j.Version = n
		return j
	}

	wantRun(t, r, version(1), "[1]", wire.ColdFirst)
	wantRun(t, r, version(2), "[2]", wire.ColdChanged)
	wantRun(t, r, version(1), "[1]", wire.ColdBusy) // a run that has waited
	wantRun(t, r, version(2), "[2]", "")
}

func TestAFunctionThatCannotLoadBesideAnotherGetsANewWorker(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	code := "import app\nassert not app.names, 'duplicate metric'\napp.names.add('sent')\n" + execute("return 1")

	wantRun(t, r, sharedJob(t, "a", "ann", code), "1", wire.ColdFirst)
	if output := wantRun(t, r, sharedJob(t, "b", "ann", code), "1", wire.ColdFailure); !strings.Contains(output, "duplicate metric") {
		t.Errorf("got the output %q, want a warning", output)
	}
	failed(t, r, sharedJob(t, "c", "ann", "1 / 0\n"+getpid), "ZeroDivisionError")
}

func TestAHalfFullSharedWorkerTakesNoFurtherFunction(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	worker := func(name string) int {
		j := sharedJob(t, name, "ann", "model = b'x' * (80 << 20)\n"+getpid)
		j.MemoryLimit = 128 << 20
		return pidOf(t, r, j)
	}

	if worker("a") == worker("b") {
		t.Error("one worker has loaded more than its limit")
	}
}

func TestTheSeedOfASharedFunctionIsItsOwn(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	draw := func(name, top string) (n float64) {
		completed(t, r, sharedJob(t, name, "ann", "import random\n"+top+execute("return random.random()")), &n)
		return n
	}

	seeded := draw("a", "random.seed(1)\n")
	token := draw("b", "")
	if draw("a", "random.seed(1)\n") != seeded || draw("b", "") == token {
		t.Error("want the same number only from the function with the seed")
	}
}

func TestEachRunOfASharedWorkerHasItsOwnTimeout(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	quick := sharedJob(t, "quick", "ann", execute("return 1"))
	slow := sharedJob(t, "slow", "bob", execute("import time; time.sleep(999)"))
	slow.TimeoutMS = 100

	wantRun(t, r, quick, "1", wire.ColdFirst)
	if o, _ := run(t, r, slow); o.Kind != wire.TimedOut || o.Error.Message != "no result within 100ms" {
		t.Errorf("got %s: %+v", o.Kind, o.Error)
	}
	wantRun(t, r, quick, "1", wire.ColdFailure)
}
