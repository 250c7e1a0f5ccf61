package python_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// sender is a library that starts a thread at its first use. Like Sentry, it also wraps Thread.start.
const sender = `import functools, queue, threading
start = threading.Thread.start
threading.Thread.start = lambda self: start(self)
jobs = queue.Queue()
def work():
    while True:
        try: jobs.get()()
        except RuntimeError as error: print(error)
        jobs.task_done()
@functools.cache
def begin(): threading.Thread(target=work, daemon=True).start()
def send(*call, **options):
    begin()
    jobs.put(functools.partial(*call, **options))
    jobs.join()
`

// opaqueSender waits for its jobs in a way that Belfry cannot tell from other waits.
var opaqueSender = strings.Replace(sender, "        try:", "        with jobs.not_empty: jobs.not_empty.wait_for(lambda: jobs.queue)\n        try:", 1)

func TestStepsWorkInAGlobalPoolInEachRun(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	const send = "import time\ndone = []\nlib.send(lambda: done.append(step('a', abs, -1)))\n" +
		"while not lib.jobs.not_empty._waiters: time.sleep(0.001) # until the thread waits again\nreturn done[0]"
	for name, c := range map[string]struct {
		lib, body string
		cold      wire.ColdReason
	}{
		"of Python":               {"import concurrent.futures as f\npool = f.ThreadPoolExecutor(1)", "return lib.pool.submit(step, 'a', abs, -1).result()", ""},
		"of a library":            {sender, send, ""},
		"that Belfry cannot read": {opaqueSender, send, wire.ColdLeftovers},
	} {
		t.Run(name, func(t *testing.T) {
			code := library(t, c.lib) + "import lib\n" + execute(c.body)
			for _, cold := range []wire.ColdReason{wire.ColdFirst, c.cold} {
				if got := coldReason(newLasting(t, r, code).want("completed 1")); got != cold {
					t.Errorf("got the cold start %q, want %q", got, cold)
				}
			}
		})
	}
}

func TestLeakedThreadsLeaveRoomForLaterRuns(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	j := job(t, library(t, sender)+"import lib, threading\n"+execute("for _ in range(5): lib.begin.__wrapped__()\nreturn threading.active_count()"))
	j.ProcessLimit = 64

	wantRun(t, r, j, "6", wire.ColdFirst)
	wantRun(t, r, j, "11", "")
	wantRun(t, r, j, "16", "")
	wantRun(t, r, j, "6", wire.ColdLeftovers)
}

func TestABackgroundThreadBelongsToNoLaterRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	log, logger := logged.New()
	r := open(t, python.Config{Sandbox: python.LevelProcess, Logger: logger, Secrets: map[string]string{"TOKEN": "hunter2"}})
	j := job(t, library(t, opaqueSender)+"import lib, valstorm\n"+execute(`lib.send(print, 'hunter2', end='')
print('own')
lib.send(print)
if kwargs: lib.send(valstorm.schedule, 'f', after=1)`))
	j.Env = []string{"TOKEN"}

	first := wantRun(t, r, j, "null", wire.ColdFirst)
	second := wantRun(t, r, j.with(`{"schedule":true}`), "null", "")

	if !strings.Contains(first, "***") || second != "stdout|own\n" {
		t.Errorf("got the outputs %q and %q, want the thread's text only in the first", first, second)
	}
	wait.Until(t, "the executor's log has the thread's output", func() bool {
		return len(log.With("printed=***")) == 1 && len(log.With("the run that started this code has ended")) == 1
	})
}

func TestWhichThreadsKeepTheWorkerWarm(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	const pool = "from concurrent.futures import ThreadPoolExecutor\npool = ThreadPoolExecutor(1)\n"
	const listener = "import logging.handlers as h, logging, queue\nrecords = queue.Queue()\nlogging.root.handlers = [h.QueueHandler(records)]\n" +
		"h.QueueListener(records, logging.StreamHandler(sys.stdout)).start()\n"

	for name, c := range map[string]struct {
		top, body string
		cold      wire.ColdReason
	}{
		"an idle pool":       {pool, "pool.submit(print, 'work').result()", ""},
		"a writer of logs":   {listener, "logging.info('work')", ""},
		"a busy pool":        {pool, "pool.submit(lambda: [time.sleep(0.05), print('work')])", ""},
		"the function's own": {"", "print('work')\nthreading.Thread(target=time.sleep, args=(999,), daemon=True).start()", wire.ColdLeftovers},
		"a library's that runs the function's code": {
			"", "print('work')\ne = threading.Event()\nlib.begin()\nlib.jobs.put(lambda: [e.set(), time.sleep(999)])\ne.wait()", wire.ColdLeftovers},
		"too many of a library": {"", "print('work')\nfor _ in range(50): lib.begin.__wrapped__()", wire.ColdLeftovers},
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, library(t, sender)+"import lib, threading, time\n"+c.top+execute(c.body))
			for _, cold := range []wire.ColdReason{wire.ColdFirst, c.cold} {
				if output := wantRun(t, r, j, "null", cold); output != "stdout|work\n" {
					t.Errorf("got the output %q", output)
				}
			}
		})
	}
}

func TestARunWaitsForItsOwnThreadsAndJobs(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Sandbox: python.LevelProcess})

	// Only a run that is under way can use a step.
	const top = "import concurrent.futures as f, threading, time, valstorm\n" +
		"def work():\n    time.sleep(0.05)\n    print(valstorm.step('s', str, 'work'))\n"
	const heartbeat = "def beat():\n    if not ends.is_set(): threading.Timer(0.01, beat).start()\n" +
		"ends = threading.Event()\nthreading._register_atexit(ends.set)\nbeat()\n"

	for name, c := range map[string]struct{ top, body string }{
		"a thread":                   {"", "threading.Thread(target=work).start()"},
		"a job that starts a thread": {"", "f.ThreadPoolExecutor().submit(threading.Thread(target=work, daemon=False).start)"},
		"a job of a process pool":    {"pool = f.ProcessPoolExecutor(1)\n", "pool.submit(time.sleep, 0.05)\npool.submit(print, 'work', flush=True)"},
		"a process, but no manager":  {"import multiprocessing as m\n", "global manager\nmanager = m.Manager()\nm.Process(target=os.system, args=['sleep 0.05; echo work']).start()\nimport atexit\natexit.register(os._exit, 0)"},
		"none of the top level":      {heartbeat, "work()"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLasting(t, r, top+c.top+execute(c.body))
			l.TimeoutMS = 0 // so a wait for the wrong thread hangs

			if got := l.finish(); got != "work | completed null" {
				t.Error(got)
			}
		})
	}
}

func TestAWaitKeepsAWorkerWithABackgroundThread(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	l := newLasting(t, r, library(t, sender)+"import lib\n"+execute("lib.send(int)\nfirst = step('pid', os.getpid)\nsleep(1)\nreturn first == os.getpid()"))
	if got := l.finish(); got != "waiting sleep | completed true" {
		t.Error(got)
	}
}

// gevent's monkey patch replaces get_ident, and gives the main thread its new number.
func TestTheMainThreadWaitsUnderAnotherNumber(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	tellSteps(t, map[string]stepStory{"patched": {
		"import threading\nthreading._active[1] = threading.current_thread()\nthreading.get_ident = lambda: 1\n" + execute("sleep(1)"),
		"waiting sleep | completed null",
	}})
}
