package python_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/wait"
)

// loopSource has a function whose runs each execute their own body.
const loopSource = `
import asyncio, logging, os, socket, subprocess, sys, threading, time, valstorm
MARKS = set()

async def until(mark):
    while mark not in MARKS:
        await asyncio.sleep(0.01)

async def execute(current_user=None, **kwargs):
    scope = {}
    exec(compile("async def body():\n " + kwargs["body"].replace("\n", "\n "), "body.py", "exec"), globals(), scope)
    return await scope["body"]()
`

// testLoop starts runs with RunsPerWorker.
type testLoop struct {
	t       *testing.T
	runtime exec.Runtime
	spec    wire.RunSpec // of the next run
	do      exec.Callbacks
	runs    int
}

func newTestLoop(t *testing.T, runtime exec.Runtime) *testLoop {
	spec := job(t, loopSource).RunSpec
	spec.RunsPerWorker = 10
	spec.TimeoutMS = 0
	return &testLoop{t: t, runtime: runtime, spec: spec}
}

type loopRun struct {
	t       *testing.T
	id      string
	stop    context.CancelCauseFunc
	ended   chan struct{}
	outcome wire.Outcome

	mu    sync.Mutex
	lines []wire.LogLine
}

func (l *testLoop) start(body string) *loopRun {
	l.runs++
	spec := l.spec
	spec.Run = fmt.Sprint("run_", l.runs)
	spec.Data, _ = json.Marshal(map[string]string{"body": body})

	ctx, stop := context.WithCancelCause(l.t.Context())
	r := &loopRun{t: l.t, id: spec.Run, stop: stop, ended: make(chan struct{})}
	do := l.do
	do.Log = func(line wire.LogLine) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.lines = append(r.lines, line)
	}

	go func() {
		defer close(r.ended)
		r.outcome = l.runtime.Run(ctx, &spec, do)
	}()
	return r
}

// begin starts a run, and returns when it has printed "waits".
func (l *testLoop) begin(body string) *loopRun {
	l.t.Helper()
	r := l.start(body)
	r.awaitOutput("stdout|waits")
	return r
}

// gated begins a run that executes its body once open was called. That also works in a retired worker.
func (l *testLoop) gated(body string) (_ *loopRun, open func()) {
	l.t.Helper()
	gate := make(chan struct{})
	var asked atomic.Bool
	l.do.Schedule = func(ctx context.Context, _ wire.Item) (wire.CallbackResult, error) {
		asked.Store(true)
		select {
		case <-gate:
			return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-01T12:00:00Z"}, nil
		case <-ctx.Done():
			return wire.CallbackResult{}, ctx.Err()
		}
	}

	r := l.begin("print('waits')\nawait valstorm.aio.schedule('gate', after=0)\n" + body)
	wait.Until(l.t, "the run waits at its gate", asked.Load) // after a stop, the question would count as cleanup
	return r, func() { close(gate) }
}

func (l *testLoop) pid() string {
	l.t.Helper()
	return string(l.start("return os.getpid()").want(wire.Completed).Result)
}

func (r *loopRun) output() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return outputText(r.lines)
}

func (r *loopRun) awaitOutput(text string) {
	r.t.Helper()
	wait.Until(r.t, "the run prints "+text, func() bool { return strings.Contains(r.output(), text) })
}

func (r *loopRun) want(kind wire.OutcomeKind) wire.Outcome {
	r.t.Helper()
	select {
	case <-r.ended:
	case <-time.After(wait.Timeout):
		r.t.Fatalf("%s does not end:\n%s", r.id, r.output())
	}

	if r.outcome.Kind != kind {
		r.t.Fatalf("%s: got %s, want %s: %+v\n%s", r.id, r.outcome.Kind, kind, r.outcome.Error, r.output())
	}
	return r.outcome
}

func (r *loopRun) wantResult(result string) {
	r.t.Helper()
	if got := string(r.want(wire.Completed).Result); got != result {
		r.t.Errorf("%s: got the result %s, want %s", r.id, got, result)
	}
}

func TestRunsOnOneLoopKeepTheirOutputHooksAndItems(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	l.spec.Env = []string{"TOKEN"}
	l.spec.Code += "\n@valstorm.before_run\nasync def before(): print('before', valstorm.run.id)\n"

	var runs []*loopRun
	for _, id := range []string{"run_1", "run_2"} {
		l.do.Schedule = func(context.Context, wire.Item) (wire.CallbackResult, error) {
			return wire.CallbackResult{ID: "of " + id, RunDateTime: "2026-03-01T12:00:00Z"}, nil
		}
		l.do.File = func(context.Context, wire.FileRequest) (wire.CallbackResult, error) {
			return wire.CallbackResult{Error: &wire.CallbackError{Code: "too_large", Message: "file of " + id}}, nil
		}
		runs = append(runs, l.start(`me = valstorm.run.id
valstorm.after_run(lambda: print("after", me))
print(valstorm.schedule("f", after=0).id)
print(me, os.environ["TOKEN"][:5], end="")
MARKS.add(me)
await asyncio.gather(until("run_1"), until("run_2"))
print(os.environ["TOKEN"][5:])
await asyncio.get_running_loop().run_in_executor(None, lambda: logging.info("job %s", valstorm.run.id))
thread = threading.Thread(target=lambda: print("thread", valstorm.run.id))
thread.start()
thread.join()
try: await asyncio.to_thread(valstorm.attach, "a", b"a")
except valstorm.FileError as error: print(error)
await valstorm.aio.schedule("f", after=0)`))
	}

	for n, r := range runs {
		wantAll(t, r.want(wire.Failed).Error.Message, "has scheduled 'f' before")
		wantAll(t, r.output(), "|before "+r.id, "|of "+r.id, "|"+r.id+" ***\n", "log|INFO root: job "+r.id, "|thread "+r.id, "file of "+r.id, "|after "+r.id)
		if strings.Contains(r.output(), runs[1-n].id) {
			t.Errorf("%s has output of another run:\n%s", r.id, r.output())
		}
	}
}

func TestAFailureOnALoopKeepsTheWorker(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	l.spec.Env = []string{"STORED"}
	l.spec.Secrets = []wire.Secret{{Name: "STORED", Value: appSecret}}
	other, open := l.gated("return os.getpid()")

	for body, want := range map[string]string{
		"raise KeyError(os.environ['STORED'])":                       "KeyError false",
		"raise valstorm.Fail":                                        "Fail true",
		"raise asyncio.CancelledError":                               "CancelledError false",
		"return object()":                                            "ResultNotJSON true",
		"valstorm.step('a', print)":                                  "StepsUnavailable true",
		"await valstorm.aio.sleep(1)":                                "StepsUnavailable true",
		"valstorm.schedule('f', after=0, key=os.environ['STORED'])":  "SecretInData true",
		"async def f(): sys.exit(3)\nawait asyncio.create_task(f())": "SystemExit false",
	} {
		o := l.start(body).want(wire.Failed)
		wantAll(t, fmt.Sprintln(o.Error.Type, o.Final, o.Error), want)
	}
	l.start("return os.environ['STORED']").wantResult(`"***"`)

	l.start(`global REST, KEPT
REST, KEPT = (asyncio.create_task(until("never")) for _ in "ab")
await asyncio.gather(REST, asyncio.to_thread(int, "x"))`).want(wire.Failed)
	l.start("return REST.done(), KEPT.done()").wantResult("[true,false]")

	open()
	other.wantResult(l.pid())
}

func TestALoopRefusesCodeThatItCannotRun(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))

	for code, want := range map[string]string{execute("raise KeyError"): "NotAsync true", "1/0": "ZeroDivisionError false"} {
		l.spec.Code = code
		for _, r := range []*loopRun{l.start(""), l.start("")} {
			o := r.want(wire.Failed)
			wantAll(t, fmt.Sprintln(o.Error.Type, o.Final), want)
		}
	}
}

func TestTheDeathOfALoopLosesItsRunsUnlessOneIsAlone(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	l.spec.MemoryLimit = 48 << 20

	for body, want := range map[string]string{"os._exit(3)": "WorkerCrashed", "x = b'x' * (64 << 20)\nawait until('never')": "MemoryLimitExceeded"} {
		other, _ := l.gated("")
		for _, r := range []*loopRun{other, l.start(body)} {
			if o := r.want(wire.Lost); o.SharedBy != 2 || o.Error.Type != want {
				t.Errorf("got %+v shared by %d, want %s shared by 2", o.Error, o.SharedBy, want)
			}
		}
	}
	wantAll(t, l.start("os._exit(3)").want(wire.Failed).Error.Type, "WorkerCrashed")
}

func TestWhichRunsShareALoop(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{IdleFor: time.Millisecond})

	for name, separate := range map[string]func(*testLoop){
		"a full worker": func(l *testLoop) { l.gated("") },
		"another user":  func(l *testLoop) { l.spec.UserID = "bob" },
		"a new version": func(l *testLoop) { l.spec.Version++ },
		"a draft":       func(l *testLoop) { l.spec.Fresh = true },
		"a reload":      func(*testLoop) { r.Reload(nil, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newTestLoop(t, r)
			l.spec.RunsPerWorker = 2
			first, open := l.gated("return os.getpid()")
			shared := l.pid()

			separate(l)
			next := l.pid()
			if next == shared {
				t.Error("the run has got the same worker")
			}

			open()
			first.wantResult(shared)
			wait.Until(t, "the idle worker ends", func() bool { return isDead(next) })
		})
	}
}

func TestALoopHasFilesForAllItsRuns(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	l.spec.RunsPerWorker = 500
	l.start("return len([os.open(os.devnull, 0) for _ in range(1000)])").wantResult("1000")

	wantAll(t, l.start("while True: os.open(os.devnull, 0)").want(wire.Failed).Error.Message, "file_limit")
	l.start("os.open(os.devnull, 0)").want(wire.Completed)
}

func TestTasksOnALoopTakeNoSlotAndOutlastAReload(t *testing.T) {
	t.Parallel()
	const source = loopSource + `
from valstorm._tasks.lifespan import lifespan
TASKS["execute"] = execute
DESCRIPTION = {"tasks": [{"name": "evaluate"}, {"name": "execute", "is_async": True}]}

@lifespan
async def connect():
    MARKS.add(asyncio.get_running_loop())
    yield
    on("closed%d" % os.getpid())
`
	a := startApp(t, 1, source+"VERSION = 1")
	l := newTestLoop(t, a)
	l.spec.Code = ""
	l.spec.Task = "evaluate"
	wantAll(t, l.start("").want(wire.Failed).Error.Message, "evaluate is not async")

	l.spec.Task = "execute"
	old, open := l.gated("print(os.environ['PASSWORD'])\nreturn VERSION, asyncio.get_running_loop() in MARKS")
	pid := l.pid()
	a.check("os.getpid() != " + pid)
	l.start("together = threading.Barrier(33)\nawait asyncio.gather(*(asyncio.to_thread(together.wait) for _ in range(33)))").want(wire.Completed)

	if err := a.reload(source + "VERSION = 2"); err != nil {
		t.Fatal(err)
	}
	l.start("return VERSION").wantResult("2")

	open()
	old.wantResult("[1,true]")
	wantAll(t, old.output(), "stdout|***")
	wait.Until(t, "the old import stops", func() bool { return strings.Contains(a.read("journal"), "stop ") })
	wantAll(t, a.read("journal"), "closed"+pid)
}
