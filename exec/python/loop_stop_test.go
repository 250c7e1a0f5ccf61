package python_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

func isDead(pid string) bool {
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	return err != nil || strings.Contains(string(stat), ") Z ")
}

func TestATimeoutOnALoopStopsOnlyItsRun(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	l.spec.KillAfterMS = time.Hour.Milliseconds()
	other, open := l.gated("return os.getpid()")

	r := l.begin("print('waits')\ntry: await until('never')\nfinally: print(await asyncio.sleep(0.05, 'cleaned'))")
	r.stop(python.ErrTimeout)
	o := r.want(wire.TimedOut)
	wantAll(t, o.Stopped+o.Error.Traceback+r.output(), "asked", `"body.py", line 3`, "cleaned")
	pid := l.pid()

	asking, _ := l.gated("")
	asking.stop(nil)
	asking.want(wire.Canceled)

	l.spec.TimeoutMS = 1
	l.start("await until('never')").want(wire.TimedOut)

	open()
	other.wantResult(pid)
}

func TestARunOnALoopDoesNotBeginAfterATimeoutInTheTopLevel(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	l.spec.KillAfterMS = time.Hour.Milliseconds()
	l.spec.Code += `
import select
print("waits")
select.select(valstorm._host.current.enqueuer._channel._fds[:1], [], [])  # until the stop has arrived
threading.Thread.run = lambda thread, run=threading.Thread.run: time.sleep(0.2) or run(thread)  # as on a busy machine
`

	r := l.begin("print('begins')")
	r.stop(python.ErrTimeout)
	r.want(wire.TimedOut)

	if strings.Contains(r.output(), "begins") {
		t.Error("the function has begun")
	}
}

func TestNothingOfARunOnALoopWorksAfterItsTimeout(t *testing.T) {
	t.Parallel()
	const work = `
def tick():
    if not MARKS: print("waits")
    MARKS.add(len(MARKS))

async def work(swallowed=()):
    while True:
        tick()
        try: await asyncio.sleep(0.001)
        except swallowed: pass

def block():
    while True:
        tick()
        time.sleep(0.001)

PIPE = open(os.devnull)
`
	runtime := open(t, python.Config{StopMax: time.Minute})

	for name, body := range map[string]string{
		"it swallows CancelledError": "await work(asyncio.CancelledError)",
		"its task":                   "task = asyncio.create_task(work(asyncio.CancelledError))\nawait until('never')",
		"its job in a thread":        "await asyncio.to_thread(block)",
		"it blocks the loop":         "block()",
		"its daemon thread":          "threading.Thread(target=lambda: [time.sleep(0.01) or tick() for _ in range(30)], daemon=True).start()\nawait until('never')",
		"it swallows everything":     "await work(BaseException)",
		"the child of its program": `global PIPE
program = subprocess.Popen("sleep 600 & echo; wait", shell=True, stdout=subprocess.PIPE)
PIPE = program.stdout
PIPE.readline()
await work()`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newTestLoop(t, runtime)
			l.spec.Code += work
			l.spec.KillAfterMS = 50
			witness, open := l.gated("before = len(MARKS)\nPIPE.read()\nawait asyncio.sleep(0.05)\nreturn len(MARKS) - before")

			r := l.begin(body)
			r.stop(python.ErrTimeout)
			r.want(wire.TimedOut)

			open()
			witness.wantResult("0")
		})
	}
}

func TestALoopIsKilledForWorkThatCannotBeStopped(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, open(t, python.Config{StopMax: 10 * time.Millisecond}))
	other, _ := l.gated("")
	pid := l.pid()

	r := l.begin("threading.Thread(target=time.sleep, args=[600]).start()\nprint('waits')\nawait until('never')")
	r.stop(python.ErrTimeout)
	if o := r.want(wire.TimedOut); o.Stopped != wire.StoppedKilled || !isDead(pid) {
		t.Errorf("the timeout is reported as %q, want the worker killed before", o.Stopped)
	}
	wantAll(t, other.want(wire.Lost).Error.Message, r.id+" did not end")
}

func TestALoopGetsNoKillAfterOnceTheGraceIsOver(t *testing.T) {
	t.Parallel()
	graceOver := make(chan struct{})
	l := newTestLoop(t, borrow(t))
	l.spec.KillAfterMS = time.Hour.Milliseconds()
	l.do.GraceOver = graceOver

	r := l.begin("print('waits')\ntry: await until('never')\nfinally: await until('never')")
	r.stop(nil)
	close(graceOver)
	r.want(wire.Canceled)
}

func TestABlockedLoopIsReportedWithItsRunAndStack(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	victim := l.begin("print('waits')\nawait until('never')")

	guilty := l.start("import re\nre.match('(a+)+$', 'a' * 99 + 'b')") // it holds the GIL
	guilty.awaitOutput("blocks the event loop")
	guilty.stop(nil)
	guilty.want(wire.Canceled)
	wantAll(t, guilty.output(), "in execute")

	victim.stop(python.ErrTimeout)
	wantAll(t, victim.want(wire.TimedOut).Error.Message, guilty.id+" has blocked")
}
