package python_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

func TestATaskWithKeepWorkerSurvivesAWaitThatSkipsNoCleanup(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, `
import asyncio, valstorm
DESCRIPTION = {"tasks": [{"name": "evaluate", "settings": {"keep_worker": True}}]}
kept = []

@valstorm.lifespan
async def shared():
    try: yield
    finally: pass

def plain(): valstorm.sleep(1)
async def awaited(): await valstorm.aio.sleep(1)

def in_finally():
    try: plain()
    finally: on("cleanup")

async def beside_task():
    kept.append(asyncio.create_task(asyncio.sleep(600)))
    await awaited()
`)

	for job, want := range map[string]bool{
		"plain": true, "awaited": true, "in_finally": false, "beside_task": false,
	} {
		before := a.value("os.getpid()")
		outcome, output := a.run(evaluation(job + "()"))

		if stays := a.value("os.getpid()") == before; outcome.Kind != wire.Waiting || stays != want {
			t.Errorf("%s is %s, and its worker stays: %t; want waiting and %t\n%+v %s", job, outcome.Kind, stays, want, outcome.Error, output)
		}
	}

	if strings.Contains(a.read("journal"), "cleanup") {
		t.Error("a wait has run a finally")
	}
}

func TestHooksThatPileUpGetAWarning(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, `
import valstorm
def same(): valstorm.after_run(os.getpid)
def another(): valstorm.after_run(lambda: None)
`)

	for n, job := range []string{"same", "same", "another", "another"} {
		spec := evaluation(job + "()")
		spec.Attempt = n + 1
		_, output := a.run(spec)

		if warns := strings.Contains(output, "registers another after_run hook"); warns != (n == 3) {
			t.Errorf("attempt %d prints %q, want a warning only in the last", n+1, output)
		}
	}
}

func TestTheExceptionOfATaskDoesNotReachTheExcepthook(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, "seen = []\nsys.excepthook = lambda *error: seen.append(error)\n")

	a.run(evaluation("seen.append('same worker') or 1 / 0"))

	a.check("seen == ['same worker']")
}
