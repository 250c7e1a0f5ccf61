package python_test

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// keptJobs is warmJobs with keep_worker. The bodies share their globals. It has started the worker.
func keptJobs(t *testing.T) func(body string) (wire.Outcome, string) {
	r := borrow(t)
	j := job(t, "import asyncio, os, sys, threading, valstorm\n"+
		"def execute(current_user, body):\n"+
		"    exec(body, globals())\n"+
		"    return globals().pop('result', None)\n")
	j.KeepWorker = true
	j.Schedule = (&fakeLeader{}).schedule

	do := func(body string) (wire.Outcome, string) {
		quoted, err := jsontext.AppendQuote(nil, body)
		if err != nil {
			t.Fatal(err)
		}

		j.Data = fmt.Appendf(nil, `{"body":%s}`, quoted)
		outcome, lines := run(t, r, j)
		return outcome, outputText(lines)
	}
	do("")
	return do
}

// wantWarm checks that a run had no cold start, and its result.
func wantWarm(t *testing.T, o wire.Outcome, result string) {
	t.Helper()
	if o.ColdStart != nil || string(o.Result) != result {
		t.Errorf("got %s, the error %+v and the cold start %+v, want %s from a warm worker", o.Result, o.Error, o.ColdStart, result)
	}
}

func TestAKeptWorkerSurvivesExceptionsAndReportsEach(t *testing.T) {
	t.Parallel()
	do := keptJobs(t)
	do("sys.excepthook = lambda kind, *_: print('hook', kind.__name__)")

	for raised, hook := range map[string]string{
		"ValueError()": "hook ValueError", "valstorm.Retry(after=1)": "hook Retry", "valstorm.Fail('no')": "hook Fail",
		"valstorm.Snooze(after=1)": "", "SystemExit(3)": "",
	} {
		o, output := do("valstorm.after_run(lambda: print('after'))\nraise " + raised)
		if o.Kind != wire.Failed || o.ColdStart != nil {
			t.Errorf("%s: got %s and the cold start %+v, want a failure in a warm worker", raised, o.Kind, o.ColdStart)
		}
		if !strings.Contains(output, "after") || !strings.Contains(output, hook) || strings.Count(output, "hook") != min(len(hook), 1) {
			t.Errorf("%s: got the output %q, want that of after_run, and %q", raised, output, hook)
		}
	}

	o, _ := do("result = 1")
	wantWarm(t, o, "1")
}

func TestAKeptWorkerUndoesNothing(t *testing.T) {
	t.Parallel()
	do := keptJobs(t)

	for name, c := range map[string]struct{ change, check string }{
		"a variable":          {"os.environ['A'] = 'b'", "os.environ['A'] == 'b'"},
		"a file":              {"file = open('left', 'w')", "os.path.samefile('left', file.fileno())"},
		"the rounding":        {"import decimal; decimal.getcontext().prec = 5", "decimal.getcontext().prec == 5"},
		"a context variable":  {"import contextvars; var = contextvars.ContextVar('v'); var.set(1)", "var.get() == 1"},
		"a log handler":       {"import logging; logging.getLogger('a').addHandler(logging.StreamHandler())", "logging.getLogger('a').hasHandlers() and len(logging.getLogger('a').handlers) == 1"},
		"a stream":            {"import io; sys.stderr = stream = io.StringIO()", "sys.stderr is stream"},
		"a thread":            {"thread = threading.Thread(target=threading.Event().wait, daemon=True); thread.start()", "thread.is_alive()"},
		"a child":             {"import subprocess; child = subprocess.Popen(['sleep', '1000'])", "child.poll() is None"},
		"a child that ended":  {"import subprocess; ended = subprocess.Popen(['false']); os.waitid(os.P_PID, ended.pid, os.WEXITED | os.WNOWAIT)", "ended.wait() == 1"},
		"a task and its loop": {"async def start():\n  global task\n  task = asyncio.create_task(asyncio.sleep(1000))\n  task.get_loop().set_exception_handler(print)\nresult = start()", "not task.done() and task.get_loop().get_exception_handler() is print"},
	} {
		t.Run(name, func(t *testing.T) {
			o, _ := do(c.change)
			wantWarm(t, o, "null")

			o, _ = do("result = " + c.check)
			wantWarm(t, o, "true")
		})
	}
}

// Otherwise it would print into another user's run, or schedule as that user.
func TestWorkThatOutlivesAKeptRunBelongsToNoRun(t *testing.T) {
	t.Parallel()
	do := keptJobs(t)
	do(`from concurrent.futures import ThreadPoolExecutor
pool, go, refused = ThreadPoolExecutor(1), threading.Event(), []
def late():
    go.wait()
    print("late")
    try:
        valstorm.schedule("f", after=1)
    except RuntimeError:
        refused.append(True)
thread = threading.Thread(target=late)
thread.start()
job = pool.submit(late)`)

	o, output := do("go.set(); thread.join(); job.result(); pool.submit(print, 'in time').result(); result = refused")
	wantWarm(t, o, "[true,true]")
	if strings.Contains(output, "late") || !strings.Contains(output, "in time") {
		t.Errorf("got the output %q, want only that of the run's own job", output)
	}
}

// Otherwise they would continue in the next async run.
func TestAKeptWorkerEndsTheTasksThatARunGivesUp(t *testing.T) {
	t.Parallel()
	do := keptJobs(t)
	do(`ended = []
async def work():
    try:
        await asyncio.sleep(1000)
    finally:
        await asyncio.sleep(0.01)
        ended.append(1)
async def start(then):
    global task
    task = asyncio.create_task(work())
    await asyncio.sleep(0)
    then()
async def bad():
    await asyncio.sleep(0)
    1 / 0
async def serve():
    await go.wait()
    await asyncio.create_task(work())
async def first():
    global go, server
    go, server = asyncio.Event(), asyncio.create_task(serve())
result = first()`)

	do("async def fail():\n    go.set()\n    tasks = [asyncio.create_task(work()), asyncio.wait_for(work(), 1000), bad()]\n" +
		"    await asyncio.sleep(0)\n    await asyncio.gather(*tasks)\nresult = fail()")
	o, _ := do("result = [ended, server.done()]")
	wantWarm(t, o, "[[1,1],false]")

	do("result = start(lambda: task.cancel())")
	o, _ = do("result = task.cancelled() or sys.version_info < (3, 11)")
	wantWarm(t, o, "true")
}

// The code would not start that task again.
func TestAKeptWorkerEndsIfALaterRunMayMissACanceledTask(t *testing.T) {
	t.Parallel()
	do := keptJobs(t)
	const code = `async def work(): await asyncio.sleep(1000)
async def use(): await kept
async def bad():
    await asyncio.sleep(0)
    1 / 0
async def fail():
    global kept
    %s
result = fail()`

	for _, body := range []string{
		"kept = asyncio.create_task(work()); await bad()",
		"asyncio.create_task(work()); await bad()",
		"asyncio.gather(work(), work()); await bad()",
		"kept = asyncio.create_task(work()); await asyncio.gather(kept, bad())",
		"kept = asyncio.create_task(work()); await asyncio.gather(use(), bad())",
		"kept = asyncio.Future(); await asyncio.gather(use(), bad())",
	} {
		do(fmt.Sprintf(code, body))
		if o, _ := do(""); coldReason(o) != wire.ColdLeftovers {
			t.Errorf("%s: the next run has the cold start %+v, want leftovers", body, o.ColdStart)
		}
	}
}

func TestThreadsOfTheTopLevelServeEachKeptRunButNotTwoUsersAtOnce(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, `import queue, threading, time, valstorm
from multiprocessing.pool import ThreadPool
pool, jobs, go = ThreadPool(1), queue.Queue(), threading.Event()
def work(text):
    print(text)
    valstorm.schedule("f", after=1, name=text)
def serve():
    while True:
        jobs.get()()
        jobs.task_done()
threading.Thread(target=serve, daemon=True).start()
def execute(current_user, do):
    if do == "leave":
        return jobs.put(lambda: (go.wait(), print("late")))
    if do == "release":
        go.set()
    else:
        pool.apply(work, ["pool"])
        jobs.put(lambda: work("queue"))
    jobs.join()
    while not jobs.not_empty._waiters:
        time.sleep(0.001)
`)
	j.KeepWorker = true
	j.Shared = true
	j.MemoryLimit += 2 // so that no other test has left a worker with this key
	j.Schedule = (&fakeLeader{}).schedule

	for n, c := range []struct{ user, do string }{{"ann", "work"}, {"ann", "work"}, {"bob", "work"}, {"bob", "leave"}, {"ann", "release"}, {"ann", "work"}} {
		j.User = fmt.Appendf(nil, `{"id":%q}`, c.user)
		j.Data = fmt.Appendf(nil, `{"do":%q}`, c.do)
		o, lines := run(t, r, j)

		output := outputText(lines)
		served := strings.Contains(output, "pool") && strings.Contains(output, "queue")
		if o.Kind != wire.Completed || n > 0 && o.ColdStart != nil || served != (c.do == "work") || strings.Contains(output, "late") {
			t.Fatalf("run %d: got %s, %+v, the cold start %+v and the output %q", n, o.Kind, o.Error, o.ColdStart, output)
		}
	}
}

func TestCrashesAndLimitsReplaceAKeptWorker(t *testing.T) {
	t.Parallel()
	do := keptJobs(t)

	for body, want := range map[string]wire.ColdReason{
		"os._exit(1)":       wire.ColdFailure,
		"raise MemoryError": wire.ColdFailure,
		"import signal; signal.raise_signal(signal.SIGUSR1)":                                       wire.ColdFailure,
		"files = [open(os.devnull) for _ in range(220)]":                                           wire.ColdRecycled,
		"for _ in range(50): threading.Thread(target=threading.Event().wait, daemon=True).start()": wire.ColdRecycled,
		"for _ in range(50): os.posix_spawnp('true', ['true'], {})":                                wire.ColdRecycled,
	} {
		do(body)
		if o, _ := do(""); o.ColdStart == nil || o.ColdStart.Reason != want {
			t.Errorf("%s: the next run has the cold start %+v, want %s", body, o.ColdStart, want)
		}
	}
}

func TestKeptFunctionsShareWorkersOnlyWithEachOther(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	pid := func(function string, keep bool) int {
		j := job(t, getpid)
		j.Function += function
		j.Shared = true
		j.KeepWorker = keep
		j.MemoryLimit++ // so that no other test has left a worker with this key
		return pidOf(t, r, j)
	}

	a, b, other := pid("a", true), pid("b", true), pid("c", false)
	if a != b || a == other {
		t.Errorf("kept functions ran in %d and %d, and another one in %d", a, b, other)
	}
}

func TestAWaitReplacesAKeptWorkerOnlyIfItSkipsCleanup(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	const async = "import asyncio\nasync def execute(current_user):\n    "

	for name, c := range map[string]struct {
		code  string
		stays bool
	}{
		"a wait":                   {"sleep(60)", true},
		"a failed step":            {"step('a', lambda: 1 / 0)", true},
		"a step in try and except": {"try:\n    step('a', lambda: 1 / 0)\nexcept (valstorm.StepFailed, Exception):\n    print('noticed')", true},
		"a wait in except":         {"try:\n    1 / 0\nexcept BaseException:\n    sleep(60)", true},
		"a wait after with":        {"with open(os.devnull):\n    pass\nsleep(60)", true},
		"a wait beside a thread":   {"import threading\nthreading.Thread(target=time.sleep, args=[1000], daemon=True).start()\nsleep(60)", true},
		"an async wait":            {async + "await valstorm.aio.sleep(60)", true},
		"finally":                  {"try:\n    sleep(60)\nfinally:\n    print('noticed')", false},
		"with":                     {"with open(os.devnull):\n    step('a', lambda: 1 / 0)", false},
		"with in a caller":         {"def wait():\n    sleep(60)\nwith open(os.devnull):\n    wait()", false},
		"a bare except":            {"try:\n    sleep(60)\nexcept:\n    print('noticed')", false},
		"BaseException by a name":  {"everything = BaseException\ntry:\n    sleep(60)\nexcept everything:\n    print('noticed')", false},
		"finally in a generator":   {"def rows():\n    try:\n        yield\n    finally:\n        print('noticed')\nfor _ in rows():\n    sleep(60)", false},
		"another task": {async + "async def other():\n        try:\n            await asyncio.sleep(1000)\n        finally:\n            print('noticed')\n" +
			"    task = asyncio.create_task(other())\n    await asyncio.sleep(0)\n    await valstorm.aio.sleep(60)", false},
		"a step that outlives the run": {"import threading\nbegun = threading.Event()\n" +
			"threading.Thread(target=step, args=['a', lambda: (begun.set(), time.sleep(1000))], daemon=True).start()\nbegun.wait()", false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLasting(t, r, c.code)
			l.KeepWorker = true
			_, first := l.attempt(t.Context())
			o, second := l.attempt(t.Context())

			if first != second || strings.Contains(first, "noticed") || strings.Contains(first, "Error") != strings.Contains(c.code, "lambda: 1 / 0") {
				t.Errorf("the attempts ended as %q and %q", first, second)
			}
			if stays := o.ColdStart == nil; stays != c.stays {
				t.Errorf("the second attempt has the cold start %+v, want a warm worker: %t", o.ColdStart, c.stays)
			}
		})
	}
}

// The executor must hear of a snooze before the next run begins, because that run may have to wait too.
func TestASnoozeEndsTheSeriesOfAKeptWorker(t *testing.T) {
	r := borrow(t)
	keep := func(q *queue) {
		quick := job(t, seriesCode)
		quick.KeepWorker = true
		for range 20 {
			completed(t, r, quick, new(any))
		}
		for _, run := range q.runs {
			run.spec.KeepWorker = true
		}
	}

	q := inSeriesOf(t, r, 1, keep, "raise ValueError", "raise valstorm.Snooze(after=1)", "")

	q.wantKinds(t, wire.Failed, wire.Failed, wire.Completed)
	if last := q.runs[2]; last.follows || last.outcome.ColdStart != nil {
		t.Errorf("the run after the snooze was in its series: %t; cold start: %+v", last.follows, last.outcome.ColdStart)
	}
}
