package effects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// inTasks returns the body of a function that runs an async main, which may use aio and Fail.
func inTasks(main string) string {
	return "import asyncio\nfrom valstorm import aio, Fail\n" + strings.TrimSpace(main) + "\nreturn asyncio.run(main())"
}

func (n *node) rerunWithSteps(run api.Run) api.Run {
	n.t.Helper()
	return n.awaitEnd(ask[api.Meta](n, "run.retry", fields{"id": run.ID, "keep_steps": true}).ID)
}

func (n *node) wantNotesInAnyOrder(want ...string) {
	n.t.Helper()
	got := slices.Sorted(slices.Values(n.notes()))
	if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		n.t.Errorf("the journal has %q, want %q", got, want)
	}
}

func numbered(format string, count int) (all []string) {
	for n := range count {
		all = append(all, fmt.Sprintf(format, n))
	}
	return all
}

func TestAFailedStepRepeatsNoOtherStep(t *testing.T) {
	setting.Long(t)
	t.Parallel()

	const charges = `
async def check(k):
    await asyncio.sleep(k / 200)
    if k == 2 and not flag("up"):
        raise ConnectionError if n else Fail("the card has expired")
async def charge(k):
    note(f"charged {k}")
    await asyncio.sleep(0.1)
async def one(k, gate):
    async with gate:
        await aio.step(f"check {k}", check, k)
        await aio.step(f"charge {k}", charge, k)
`
	for name, body := range map[string]string{
		"gather": inTasks(charges + `
async def main():
    gate = asyncio.Semaphore(12)
    await asyncio.gather(*(one(k, gate) for k in range(12)))`),
		"a semaphore": inTasks(charges + `
async def main():
    gate = asyncio.Semaphore(3)
    await asyncio.gather(*(one(k, gate) for k in range(12)))`),
		"threads": inTasks(charges + `
async def main():
    def in_thread(k):
        valstorm.step(f"check {k}", check, k)
        valstorm.step(f"charge {k}", charge, k)
    await asyncio.gather(*(asyncio.to_thread(in_thread, k) for k in range(12)))`),
	} {
		for _, isRetried := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, retried %t", name, isRetried), func(t *testing.T) {
				t.Parallel()
				n := startNode(t)
				n.function("bill", body, fields{"retry": fields{"max_attempts": 3, "backoff": "10ms"}})

				failed := n.awaitEnd(n.item("bill", isRetried))
				if failed.Error == nil || failed.Error.Type != "StepFailed" {
					t.Fatalf("the run is %s with %+v, want StepFailed", failed.Status, failed.Error)
				}

				n.setFlag("up")
				if rerun := n.rerunWithSteps(failed); rerun.Status != api.Completed {
					t.Errorf("the rerun is %s with %+v", rerun.Status, rerun.Error)
				}
				n.wantNotesInAnyOrder(numbered("charged %d", 12)...)
			})
		}
	}
}

func TestEachOfManyFailedStepsHasItsOwnTries(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("bill", inTasks(`
async def charge(k):
    note(f"charged {k}")
    await asyncio.sleep(0.01)
    raise ConnectionError if k else Fail("the card has expired")
async def main():
    return len(await asyncio.gather(*(aio.step(f"charge {k}", charge, k) for k in range(50)), return_exceptions=True))`),
		fields{"retry": fields{"max_attempts": 2, "backoff": "10ms"}})

	run := n.awaitEnd(n.item("bill", nil))
	if string(run.Result) != "50" || len(run.Steps) != 50 {
		t.Errorf("the run has the result %s, %d steps and the error %+v", run.Result, len(run.Steps), run.Error)
	}

	all := numbered("charged %d", 50)
	n.wantNotesInAnyOrder(append(all, all[1:]...)...)
}

func TestARerunKeepsACanceledStepOnlyIfTheCodeHasHandledIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("buy", inTasks(`
async def quote():
    note(f"{n}: asked")
    await asyncio.sleep(0 if flag("up") else 600)
    return 19
def ship():
    assert flag("up")
async def main():
    try:
        price = await asyncio.wait_for(aio.step("quote", quote), 600 if flag("up") else 0.01)
    except asyncio.TimeoutError:
        if n == "unhandled":
            raise
        price = 50
    await asyncio.gather(aio.step("order", note, f"{n}: ordered at {price}"), aio.step("ship", ship))
    return price`), fields{"retry": fields{"max_attempts": 2, "backoff": "10ms"}})

	handled := n.awaitEnd(n.item("buy", "handled"))
	unhandled := n.awaitEnd(n.item("buy", "unhandled"))
	if len(handled.Steps) != 3 || handled.Steps[0].Status != api.Canceled {
		t.Errorf("the steps are %+v, want a canceled one and two more", handled.Steps)
	}

	n.setFlag("up")
	if got := string(n.rerunWithSteps(handled).Result) + " " + string(n.rerunWithSteps(unhandled).Result); got != "50 19" {
		t.Errorf("the reruns return %s", got)
	}
	n.wantNotesInAnyOrder("handled: asked", "handled: ordered at 50", "unhandled: asked", "unhandled: asked", "unhandled: asked", "unhandled: ordered at 19")
}

func TestRetriesAndRerunsRepeatAStepWhoseTimeoutTheCodeHasRaised(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("load", `async def fetch():
    note("fetch")
    await asyncio.sleep(0 if flag("up") else 600)
    return 7
`+inTasks(`
async def main():
    try:
        return await asyncio.wait_for(aio.step("fetch", fetch), 600 if flag("up") else 0.01)
    except asyncio.TimeoutError:
        await aio.step("alert", note, "alert")
        await aio.step(f"log {valstorm.run.attempt}", int)
        raise`), fields{"retry": fields{"max_attempts": 3, "backoff": "10ms"}})

	run := n.item("load", nil)
	n.wantError(run, "TimeoutError")
	n.wantNotes("fetch", "alert", "fetch", "fetch")

	n.setFlag("up")
	n.wantResult(n.rerun(run), "7")
	n.wantNotes("fetch", "alert", "fetch", "fetch", "fetch")
	n.checkLog()
}

func TestTheStepsOfOtherThreadsGiveAFailingStepNoFurtherTries(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("bill", `
from concurrent.futures import ThreadPoolExecutor
def charge(k):
    note(f"charged {k}")
    time.sleep(0.02)
    assert k != 1
with ThreadPoolExecutor(3) as pool:
    list(pool.map(lambda k: valstorm.step(f"charge {k}", charge, k), range(20)))`, fields{"retry": fields{"max_attempts": 3, "backoff": "10ms"}})

	n.awaitEnd(n.item("bill", nil))
	if tries := len(slices.DeleteFunc(n.notes(), func(note string) bool { return note != "charged 1" })); tries != 3 {
		t.Errorf("the step had %d tries", tries)
	}
}

func TestAConcurrentStepHasItsOwnTriesAndGetsNewCode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)

	// The step a fails in the first two attempts, and b in the third.
	const body = `
async def charge(name):
    assert note(name) == "fixed"
async def main():
    name = "a" if valstorm.run.attempt < 3 else "b"
    if valstorm.run.attempt == 3:
        note("deploy")
        await_flag("deployed")
    await asyncio.gather(aio.step(name, charge, %s))`
	n.function("bill", inTasks(fmt.Sprintf(body, "name")), fields{"retry": fields{"max_attempts": 3, "backoff": "10ms"}})
	id := n.item("bill", nil)

	wait.Until(t, "the third attempt", func() bool { return slices.Contains(n.notes(), "deploy") })
	n.do("function.update", fields{"id": "bill", "code": n.code(inTasks(fmt.Sprintf(body, `"fixed"`)))})
	n.setFlag("deployed")

	n.wantResult(id, "null")
	n.wantNotes("a", "a", "deploy", "b", "fixed")
}

func TestARerunRepeatsAFailureAmongFuturesUnlessTheCodeHasCaughtIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("bill", `
from concurrent.futures import ThreadPoolExecutor
def charge(k):
    assert k == 0 or flag("up")
with ThreadPoolExecutor(1) as pool:
    charges = [pool.submit(valstorm.step, f"charge {k}", charge, k) for k in range(2)]
errors = []
for k, future in enumerate(charges):
    try:
        valstorm.step(f"save {k}", str, future.result())
    except valstorm.StepFailed if n else () as error:
        errors.append(error)
        if n == "wrapped":
            raise RuntimeError from error
        if n == "reraised":
            valstorm.step("refund", note, n)
            raise
if errors:
    valstorm.step("refund", note, n)
    raise errors[0]`)

	want := map[string]api.Status{"": api.Completed, "wrapped": api.Completed, "reraised": api.Failed, "collected": api.Failed}
	failed := map[string]api.Run{}
	for how := range want {
		failed[how] = n.awaitEnd(n.item("bill", how))
	}

	n.setFlag("up")
	for how, run := range failed {
		rerun := n.rerunWithSteps(run)
		if rerun.Status != want[how] || rerun.Error != nil && rerun.Error.Type != "StepFailed" {
			t.Errorf("%q: the rerun is %s with %+v", how, rerun.Status, rerun.Error)
		}
	}
}

func TestChoicesLeaveARunAllItsSteps(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("many", `
from concurrent.futures import ThreadPoolExecutor
with ThreadPoolExecutor() as pool:
    size = sum(len(pool.submit(valstorm.step, f"s{k}", "x".__mul__, 250).result(600)) for k in range(999))
valstorm.step("last", lambda: 1 / flag("up"))
return size`)

	failed := n.awaitEnd(n.item("many", nil))
	n.setFlag("up")
	if run := n.rerunWithSteps(failed); string(run.Result) != "249750" || len(run.Steps) != api.RunStepsMax {
		t.Errorf("the rerun has the result %s, %d steps and the error %+v", run.Result, len(run.Steps), run.Error)
	}
}
