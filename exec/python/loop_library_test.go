package python_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

// loopLibraries imitates what Sentry, uvloop, anyio and Django do to a worker.
const loopLibraries = `
import contextvars, functools, queue, types
from concurrent.futures import ThreadPoolExecutor

def start_as_sentry(start):
    def patched(thread):
        run = getattr(thread.run, "__func__", thread.run)
        thread.run = functools.partial(run, thread)
        start(thread)
    return patched

# An application has patched Thread.start before its worker does.
for cell in threading.Thread.start.__closure__:
    cell.cell_contents = start_as_sentry(cell.cell_contents)

if sys.version_info < (3, 14):
    class PolicyOfUvloop(asyncio.events.BaseDefaultEventLoopPolicy): pass
    asyncio.set_event_loop_policy(PolicyOfUvloop())

class WorkerThread(threading.Thread):
    __module__ = "anyio._backends._asyncio"
    queue = queue.Queue()

    def run(self):
        context, job, args = self.queue.get()
        context.run(job, *args)

def spin(text):
    try:
        print(text)
        while True: time.sleep(0.001)
    finally:
        print("has ended")

def use_django():
    pool = ThreadPoolExecutor(1)
    fake = types.SimpleNamespace
    sys.modules["django.db"] = fake(connections=[])
    sys.modules["django.conf"] = fake(settings=fake(configured=True))
    sys.modules["asgiref.sync"] = fake(SyncToAsync=fake(single_thread_executor=pool))
    return pool
`

func TestLibrariesOnALoop(t *testing.T) {
	t.Parallel()
	runtime := open(t, python.Config{})

	for name, check := range map[string]func(*testLoop){
		"a thread works although Sentry wraps it": func(l *testLoop) {
			l.start("t = threading.Thread(target=MARKS.add, args=[1])\nt.start()\nt.join()\nreturn len(MARKS)").wantResult("1")
		},
		"a program starts although uvloop is installed": func(l *testLoop) {
			l.start("return await (await asyncio.create_subprocess_exec('true')).wait()").wantResult("0")
		},
		"a timeout spares a daemon thread without code of the function": func(l *testLoop) {
			pid := l.pid()
			l.timeOut("threading.Thread(target=queue.Queue().get, daemon=True).start()\nprint('waits')")
			l.start("return os.getpid()").wantResult(pid)
		},
		"a timeout stops a job in an older thread of anyio": func(l *testLoop) {
			l.spec.KillAfterMS = time.Hour.Milliseconds()
			l.start("WorkerThread().start()").want(wire.Completed)

			r := l.timeOut("WorkerThread.queue.put_nowait((contextvars.copy_context(), spin, ['waits']))")
			wantAll(l.t, r.output(), "has ended")
		},
		"a slow query of Django delays no run without queries": func(l *testLoop) {
			slow := l.begin("global QUERY\nQUERY = threading.Event()\njob = use_django().submit(QUERY.wait)\nprint('waits')\nawait asyncio.wrap_future(job)")
			l.start("return 1").wantResult("1")

			l.start("QUERY.set()").want(wire.Completed)
			slow.want(wire.Completed)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newTestLoop(t, runtime)
			l.spec.Code += loopLibraries
			check(l)
		})
	}
}

// timeOut lets a run time out once its body has printed "waits".
func (l *testLoop) timeOut(body string) *loopRun {
	l.t.Helper()
	r := l.begin(body + "\nawait until('never')")
	r.stop(python.ErrTimeout)
	r.want(wire.TimedOut)
	return r
}
