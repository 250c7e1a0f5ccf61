package python_test

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// gated has a run that lasts until the file gate exists.
const gated = `
def at_gate():
    on("waits")
    while not os.path.exists("gate"):
        time.sleep(0.01)
`

// begin starts a run that calls at_gate, and returns when it waits there.
func (a *testApp) begin(text string) <-chan wire.Outcome {
	ended := make(chan wire.Outcome, 1)
	go func() {
		outcome, _ := a.run(evaluation(text))
		ended <- outcome
	}()

	wait.Until(a.t, "the run waits", func() bool { return strings.Contains(a.read("journal"), "waits") })
	return ended
}

func (a *testApp) pid(text string) int {
	a.t.Helper()
	pid, err := strconv.Atoi(a.value(text))
	if err != nil {
		a.t.Fatal(err)
	}
	return pid
}

const startSleeper = `subprocess.Popen(["sleep", "600"]).pid`

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
	if strings.Contains(text, appSecret) {
		t.Errorf("the secret is in:\n%s", text)
	}
}

func TestATaskRunsInTheProcessThatItsImportHasSetUp(t *testing.T) {
	t.Parallel()
	a := startApp(t, 0, `
import asyncio, logging, resource, tempfile
RUN, STDOUT, FILES = asyncio.run, sys.stdout, resource.getrlimit(resource.RLIMIT_NOFILE)
log = logging.getLogger("shop")
log.addHandler(logging.FileHandler("shop.log"))
print("imported with", os.environ["PASSWORD"])

def on(event):
    print(event, "with", os.environ["PASSWORD"])

DESCRIPTION = {"warnings": ["first: a", "second: b"], "tasks": [
    {"name": "evaluate"}, *({"name": "shop.%070d" % n, "settings": {"pool": "mail"}} for n in range(2000))]}
`)

	a.check(
		fmt.Sprintf("os.getuid() == %d", os.Getuid()),
		fmt.Sprintf("os.path.samefile('.', %q)", a.dir),
		fmt.Sprintf("os.path.samefile(tempfile.gettempdir(), %q)", os.TempDir()),
		fmt.Sprintf("os.getenv('HOME', '') == %q", os.Getenv("HOME")),
		"'BELFRY_TOKEN' not in os.environ",
		"resource.getrlimit(resource.RLIMIT_NOFILE) == FILES",
		"asyncio.run is RUN",
	)

	_, output := a.run(evaluation(`log.info("logged"), STDOUT.write("kept " + os.environ["PASSWORD"]), os.system("echo program")`))
	wantAll(t, output, "log|INFO shop: logged", "stdout|kept ***", "stdout|program")
	wantAll(t, a.read("shop.log"), "logged")

	if a.Slots() != runtime.NumCPU() {
		t.Errorf("got %d slots, want one for each processor", a.Slots())
	}

	a.Close()
	wantAll(t, a.read("log"), "imported with ***", "start_worker with ***", "stop_worker with ***", "stop with ***",
		"tasks=2001 pools=default", "first: a", "second: b", "pools=mail")
}

func TestHowATaskEnds(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, "KEPT = []")

	for name, c := range map[string]struct {
		text      string
		change    func(*wire.RunSpec)
		kind      wire.OutcomeKind
		errorType string
		newWorker bool
	}{
		"another task and user": {text: "1", change: func(s *wire.RunSpec) { s.Function, s.UserID = "fun_2", "ada" }, kind: wire.Completed},
		"an exception":          {text: "1 / 0", kind: wire.Failed, errorType: "ZeroDivisionError"},
		"a service's signal":    {text: "[os.kill(pid, n) for pid in (os.getpid(), os.getppid()) for n in (1, 2, 15)]", kind: wire.Completed},
		"sys.exit":              {text: "sys.exit(0)", kind: wire.Failed, errorType: "WorkerCrashed", newWorker: true},
		"a crash":               {text: "os._exit(0)", kind: wire.Failed, errorType: "WorkerCrashed", newWorker: true},
		"a timeout": {
			text: "time.sleep(600)", change: func(s *wire.RunSpec) { s.TimeoutMS = 50 },
			kind: wire.TimedOut, errorType: "Timeout", newWorker: true,
		},
		"a memory limit": {
			text: "b'x' * (48 << 20), time.sleep(600)", change: func(s *wire.RunSpec) { s.MemoryLimit = 32 << 20 },
			kind: wire.Failed, errorType: "MemoryLimitExceeded", newWorker: true,
		},
		"stored code":      {change: func(s *wire.RunSpec) { s.Task, s.Code = "", getpid }, kind: wire.Failed, errorType: "Internal"},
		"a task with code": {change: func(s *wire.RunSpec) { s.Code = getpid }, kind: wire.Failed, errorType: "Internal"},
		"an unlisted task": {change: func(s *wire.RunSpec) { s.Task = "os.getpid" }, kind: wire.HandedBack},
	} {
		before := a.pid("os.getpid()")
		spec := evaluation(c.text)
		if c.change != nil {
			c.change(spec)
		}

		got, _ := a.run(spec)
		if got.Kind != c.kind || got.Error != nil && got.Error.Type != c.errorType {
			t.Errorf("%s: got %s, %+v, want %s %s", name, got.Kind, got.Error, c.kind, c.errorType)
		}
		if isNew := a.pid("os.getpid()") != before; isNew != c.newWorker {
			t.Errorf("%s: got a new worker: %t, want %t", name, isNew, c.newWorker)
		}
	}

	if _, err := a.Check(t.Context(), wire.Check{Code: getpid}); err == nil {
		t.Error("the application has checked code")
	}

	failure, _ := a.run(evaluation("int(os.environ['PASSWORD'])"))
	wantAll(t, failure.Error.Traceback, "return eval(text)", "***")

	a.value("KEPT.append(b'x' * (48 << 20))")
	limited := evaluation("len(KEPT)")
	limited.MemoryLimit = 32 << 20
	if got, _ := a.run(limited); string(got.Result) != "0" {
		t.Errorf("got %s, %+v, want a limited run in a worker without the memory of others", got.Result, got.Error)
	}

	sleeperEnds := watchExit(t, a.pid(startSleeper))
	a.run(evaluation("os._exit(0)"))
	if !sleeperEnds() {
		t.Error("the program of a crashed worker continues")
	}
}

func TestWorkersAreRecycledAsTheApplicationSays(t *testing.T) {
	t.Parallel()
	a := startApp(t, 0, `
import atexit, resource
atexit.register(on, "atexit")
used = int(open("/proc/self/statm").read().split()[1]) * resource.getpagesize()
DESCRIPTION = {"workers": 1, "runs_per_process": 3, "memory_per_process": used + (24 << 20)}
`)
	if a.Slots() != 1 {
		t.Errorf("got %d slots, want the application's 1", a.Slots())
	}

	sleeper := a.pid("on('1') or " + startSleeper)
	defer syscall.Kill(sleeper, syscall.SIGKILL)

	a.run(evaluation("on('2'), 1 / 0"))
	a.value("on('3')")
	a.value("on('large'), len(b'x' * (48 << 20))")
	a.check(fmt.Sprintf("'sleep' in open('/proc/%d/cmdline').read()", sleeper))
	a.Close()

	want := "start start_worker 1 2 3 stop_worker start_worker large stop_worker start_worker stop_worker stop atexit "
	if got := a.read("journal"); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAReloadImportsTheApplicationAgain(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	a := startApp(t, 1, gated+"VERSION = 1")

	wantAll(t, fmt.Sprint(a.reload("def broken(:")), "cannot import the application worker (SyntaxError", "def broken(:")
	wantAll(t, fmt.Sprint(a.reload("def on(event): 1 / 0")), "cannot start the application worker (ZeroDivisionError")
	a.check("VERSION == 1")

	oldParentEnds := watchExit(t, a.pid("os.getppid()"))
	oldWorker := a.pid("os.getpid()")
	old := a.begin("at_gate() or VERSION")

	// The only slot is busy.
	wantAll(t, fmt.Sprint(a.reload("def on(event): assert event != 'start_worker', os.environ['PASSWORD']")), "cannot start a worker", "AssertionError: ***")
	wantAll(t, fmt.Sprint(a.reload("def on(event): event == 'start_worker' and os._exit(3)")), "cannot start a worker")

	if err := a.reload("VERSION = 2\nTASKS['new'] = evaluate"); err != nil {
		t.Fatal(err)
	}
	if got := a.Tasks().Tasks; !slices.Equal(got, []string{"evaluate", "new"}) {
		t.Errorf("got the tasks %v", got)
	}

	a.write("gate", "")
	a.check(fmt.Sprintf("VERSION == 2 and not os.path.exists('/proc/%d')", oldWorker)) // it has only one slot
	if got := <-old; string(got.Result) != "1" {
		t.Errorf("got %s, %+v, want the run to finish with the old code", got.Result, got.Error)
	}
	if !oldParentEnds() {
		t.Error("the old parent stays")
	}
}

func TestTheDeadParentOfAnApplicationIsReplaced(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	a := startApp(t, 1, gated+"assert not os.path.exists('broken')")
	parent := a.pid("os.getppid()")
	sleeperEnds := watchExit(t, a.pid(startSleeper))
	busy := a.begin("at_gate()")

	a.write("broken", "")
	if err := syscall.Kill(parent, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if got := <-busy; got.Kind != wire.Failed || !sleeperEnds() {
		t.Errorf("got %s, want a failed run whose program has ended", got.Kind)
	}

	wait.Until(t, "the import fails", func() bool { return strings.Contains(a.read("log"), "AssertionError") })
	if got, _ := a.run(evaluation("1")); got.Kind != wire.HandedBack || len(a.Tasks().Tasks) > 0 {
		t.Errorf("got %s and the tasks %v, want a run handed back, and no tasks", got.Kind, a.Tasks().Tasks)
	}

	a.write("worker.py", appSource)
	wait.Until(t, "the tasks are back", func() bool { return len(a.Tasks().Tasks) == 1 })
	a.check("True")
}

// The parent sees the same when the executor is killed: its socket closes.
func TestBusyWorkersEndWithTheirApplication(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, gated)
	shim := strings.Trim(a.value("sys.modules['valstorm'].__file__"), `"`)
	workerEnds := watchExit(t, a.pid("os.getpid()"))
	sleeperEnds := watchExit(t, a.pid(startSleeper))
	a.begin("at_gate()")

	a.Close()

	if !workerEnds() || !sleeperEnds() {
		t.Error("the worker or its program continues")
	}
	if _, err := os.Stat(shim); err == nil || a.read("worker.py") == "" {
		t.Error("want the shim removed, and the application's files kept")
	}
}

func TestARunWaitsIfNoWorkerStarts(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, "def on(event): assert event == 'start' or os.path.exists('fixed'), 'no model'")

	if got, _ := a.run(evaluation("1")); got.Kind != wire.HandedBack {
		t.Errorf("got %s, want the run handed back", got.Kind)
	}
	wantAll(t, a.read("log"), "AssertionError: no model", "cannot start a worker")

	if tasks := a.Tasks().Tasks; len(tasks) > 0 {
		t.Errorf("the executor still offers %v", tasks)
	}

	a.write("fixed", "")
	for len(a.Tasks().Tasks) == 0 {
		<-a.TasksChanged()
	}
	a.check("True")
}

func TestAnImportErrorHasItsTracebackAndARemedy(t *testing.T) {
	t.Parallel()
	a := newTestApp(t)
	a.write("worker.py", "import os\nint(os.environ['PASSWORD'])")

	_, err := python.LoadApp(t.Context(), a.cfg, python.AppConfig{Module: "worker", Dir: a.dir}, "e1", 0)

	line, traceback, _ := strings.Cut(fmt.Sprint(err), "\n")
	wantAll(t, line, "ValueError", "--python")
	wantAll(t, traceback, `worker.py", line 2`)
}
