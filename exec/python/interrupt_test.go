package python_test

import (
	"context"
	"encoding/json/jsontext"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The sum holds the GIL, and checks for no signal.
func TestATimeoutInsideCShowsWhereTheCodeHung(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Secrets: map[string]string{"KEY": "hunter2_hunter2"}})
	j := job(t, `import threading
def hunter2_hunter2():
    return sum(range(10 ** 13))
def helper(begun):
    with begun:
        begun.notify()
        begun.wait()
def execute(current_user, **kwargs):
    if kwargs:
        with (begun := threading.Condition()):
            threading.Thread(target=helper, args=[begun]).start()
            begun.wait()
        hunter2_hunter2()
`)
	j.Env = []string{"KEY"}
	j.KillAfterMS = 100
	completed(t, r, j, new(any)) // starts the worker, so that the timeout counts for the code alone

	j.Data = jsontext.Value(`{"hang":true}`)
	j.TimeoutMS = 2000
	outcome, lines := run(t, r, j)

	want := `Traceback (most recent call last):
  File "<function send mail v1>", line 13, in execute
  File "<function send mail v1>", line 3, in ***

Another thread (most recent call last):
  File "<function send mail v1>", line 7, in helper
`
	if outcome.Kind != wire.TimedOut || outcome.Stopped != wire.StoppedKilled || !strings.HasPrefix(outcome.Error.Traceback, want) || len(lines) > 0 {
		t.Errorf("got %s, %s, %+v and the output %q, want a killed run with the traceback\n%s", outcome.Kind, outcome.Stopped, outcome.Error, outputText(lines), want)
	}
}

func TestATimeoutShowsWhereTheCodeWasWhenItGotTheException(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const top = `import asyncio, time, valstorm
async def fetch():
    await asyncio.sleep(1000)
def query():
    time.sleep(1000)
def execute(current_user, hang=False):
    if not hang: return
    `
	for name, c := range map[string]struct{ body, want string }{
		"an async execute":   {"return fetch()", "line 3, in fetch"},
		"asyncio.run":        {"asyncio.run(fetch())", "line 3, in fetch"},
		"an async step":      {"valstorm.step('a', fetch)", "line 3, in fetch"},
		"an async generator": {"async def pages(): yield await fetch()\n    async def read(): return [p async for p in pages()]\n    return read()", "line 3, in fetch"},
		"a step in a thread": {"return valstorm.aio.step('a', query)", "line 5, in query"},
		"code that catches":  {"try: query()\n    except valstorm.TimedOut: return 1", "line 5, in query"},
		"cleanup that hangs": {"try: query()\n    finally: time.sleep(1000)", "line 5, in query"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLasting(t, borrow(t), "")
			l.Code = top + c.body
			l.attempt(t.Context()) // starts the worker, so that the timeout counts for the code alone

			l.Data = jsontext.Value(`{"hang":true}`)
			l.TimeoutMS = 1000
			outcome, _ := l.attempt(t.Context())

			if outcome.Kind != wire.TimedOut || !strings.Contains(outcome.Error.Traceback, c.want) {
				t.Errorf("got %s and %+v, want a timeout in %s", outcome.Kind, outcome.Error, c.want)
			}
		})
	}
}

// cancelOnceBegun runs a body inside a try with this finally. It cancels the run when that has begun.
func cancelOnceBegun(t *testing.T, finally string, do exec.Callbacks) (outcome wire.Outcome, output []string) {
	t.Helper()
	j := job(t, execute("import time, valstorm\ntry:\n    print('begun')\n    time.sleep(1000)\nfinally:\n    "+finally))
	j.KillAfterMS = 2 * wait.Timeout.Milliseconds()
	return cancelAtOutput(t, j, do)
}

// cancelAtOutput cancels a run when it has printed a line.
func cancelAtOutput(t *testing.T, j *testRun, do exec.Callbacks) (outcome wire.Outcome, output []string) {
	t.Helper()
	r := open(t, python.Config{StopMax: 1})

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	do.Log = func(line wire.LogLine) {
		output = append(output, line.Text)
		cancel()
	}

	outcome = r.Run(ctx, &j.RunSpec, do)
	return outcome, output
}

func TestCodeMayCleanUpAndScheduleUntilKillAfter(t *testing.T) {
	t.Parallel()
	schedule := func(ctx context.Context, _ wire.Item) (wire.CallbackResult, error) {
		return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-01T12:00:00.000Z"}, ctx.Err()
	}

	outcome, output := cancelOnceBegun(t, "time.sleep(0.1); valstorm.schedule('f', after=1); print('cleaned up')", exec.Callbacks{Schedule: schedule})
	if outcome.Kind != wire.Canceled || outcome.Stopped != wire.StoppedAsked || len(output) != 2 {
		t.Errorf("got %s, %s and the output %q, want a canceled run that has cleaned up", outcome.Kind, outcome.Stopped, output)
	}
}

// Python drops an exception that leaves a finalizer, and libraries catch all exceptions while they set themselves up.
func TestACancelThatWasSwallowedStillEndsTheRun(t *testing.T) {
	t.Parallel()
	const top = `import time, valstorm, weakref
def hang(*ignored):
    print("hangs")
    while True: time.sleep(0.01)
def swallow():
    try: hang()
    except BaseException: pass
class Plain: pass
class Slow: __del__ = hang
`
	const begins = "\ndef execute(current_user):\n    print('begins')\n"
	const continues = "\n    for _ in range(1000): time.sleep(0.01)\n    print('ends')\n"

	for name, code := range map[string]string{
		"by the top level":        "swallow()\nvalstorm.before_run(lambda: print('hook'))" + begins,
		"by a hook":               "valstorm.before_run(swallow)" + begins,
		"by __del__":              "def execute(current_user):\n    Slow()" + continues,
		"by a weakref's callback": "def execute(current_user):\n    kept = weakref.ref(Plain(), hang)" + continues,
		"by __del__, twice":       "def execute(current_user):\n    Slow()\n    Slow()" + continues,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j := job(t, top+code)
			j.KillAfterMS = 2 * wait.Timeout.Milliseconds()

			outcome, output := cancelAtOutput(t, j, exec.Callbacks{})
			if got := slices.Compact(output); outcome.Kind != wire.Canceled || !slices.Equal(got, []string{"hangs"}) {
				t.Errorf("got %s and the output %q, want a canceled run that has only hung", outcome.Kind, got)
			}
		})
	}
}

func TestAStoppingExecutorDoesNotWaitForKillAfter(t *testing.T) {
	t.Parallel()
	over := make(chan struct{})
	close(over)

	outcome, _ := cancelOnceBegun(t, "time.sleep(10)", exec.Callbacks{GraceOver: over})
	if outcome.Stopped != wire.StoppedKilled {
		t.Errorf("got %s, %s, want a killed run", outcome.Kind, outcome.Stopped)
	}
}
