package python_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestSnooze(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for _, c := range []struct {
		arguments, error string
		afterMS          int64
		holds            wire.Snooze
	}{
		{`after=30`, "Snooze: the code asks to come back later", 30_000, wire.SnoozeGroup},
		{`"429", after="2m", hold="limit"`, "Snooze: 429", 120_000, wire.SnoozeLimit},
		{`"not ready", hold=None`, "Snooze: not ready", 0, wire.SnoozeRun},
		{`30`, "TypeError: the first argument of Snooze is a message: write Snooze(after=30)", 0, ""},
		{`hold="function"`, `ValueError: hold must be "group", "limit" or None, not 'function'`, 0, ""},
		{`"429", after="120, 120"`, "Snooze: 429 (after='120, 120' is no delay, so the backoff counts)", 0, wire.SnoozeGroup},
		{`"429", after=""`, "Snooze: 429 (after='' is no delay, so the backoff counts)", 0, wire.SnoozeGroup},
		{`after=[1]`, `TypeError: after must be a timedelta, seconds or a duration such as "90s", not list`, 0, ""},
	} {
		j := jobFor("import valstorm\nraise valstorm.Snooze(" + c.arguments + ")")
		j.Attempt, j.MaxAttempts = 1, 1
		o, _ := run(t, r, j)
		if o.Kind != wire.Failed || o.Final || o.Error.Type+": "+o.Error.Message != c.error || o.RetryAfterMS != c.afterMS || o.Snooze != c.holds {
			t.Errorf("got %+v with %+v, want %+v", o, o.Error, c)
		}
	}
}

func TestSnoozeInSteps(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := openForSteps(t)
	const code = `import asyncio
def busy(): raise valstorm.Snooze(after=5)
def broken(): raise KeyError()
async def after(turns, end):
    for _ in range(turns): await asyncio.sleep(0)
    end()
async def both(a, b): await asyncio.gather(valstorm.aio.step("a", after, 1, a), valstorm.aio.step("b", after, 3, b))
`
	for _, c := range []struct{ name, line, want string }{
		{"in a step", `step("a", busy)`, "failed Snooze in a"},
		{"in a thread", `import concurrent.futures as f; f.ThreadPoolExecutor().submit(step, "a", busy).result()`, "failed Snooze in a"},
		{"in a task", `return both(busy, int)`, "failed Snooze in a"},
		{"a later failure counts", `return both(busy, broken)`, "failed KeyError in b"},
		{"after a failure it is no try", `return both(broken, busy)`, "failed KeyError in a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newLasting(t, r, code+c.line)
			l.tries = 2

			o := l.want(c.want)
			if snoozed := strings.Contains(c.want, "Snooze"); (o.Snooze == wire.SnoozeGroup) != snoozed || o.RetryAfterMS != 5000 || len(o.Steps) != 1 {
				t.Errorf("got %+v", o)
			}
		})
	}
}
