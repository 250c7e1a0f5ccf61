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

func TestTheWinnerOfThreadsStaysTheWinnerAfterAWait(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("buy", `
import threading
from concurrent.futures import ThreadPoolExecutor, as_completed
chosen = threading.Event()
def quote(shop):
    if shop != "fast":
        chosen.wait()
    return shop
with ThreadPoolExecutor(4) as pool:
    winner = next(as_completed([pool.submit(valstorm.step, s, quote, s) for s in ("a", "b", "c", "fast")])).result()
    chosen.set()
ordered = valstorm.step("order", str, winner)
valstorm.sleep(0)
return [ordered, winner]`)

	for range 8 {
		if run := n.awaitEnd(n.item("buy", nil)); string(run.Result) != `["fast","fast"]` {
			t.Errorf("got %s, error %+v", run.Result, run.Error)
		}
	}
}

func TestScheduleAnswersAlikeAfterASnooze(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("mail", "pass")
	n.item("mail", nil, fields{"key": "welcome", "after": "1d"})
	n.function("greet", `
try:
    valstorm.schedule("mail", after="1d", key="welcome")
except valstorm.ScheduleRefused as refusal:
    note([refusal.code, valstorm.schedule("mail", after="1d", key="welcome", again="keep")])
await_flag("canceled")
if valstorm.run.attempt == 1:
    raise valstorm.Snooze(after=0.01, hold=None)`)

	run := n.item("greet", nil)
	wait.Until(t, "the first answers", func() bool { return len(n.notes()) == 1 })
	n.do("item.cancel", fields{"key": "welcome"})
	n.setFlag("canceled")
	n.awaitEnd(run)

	if notes := n.notes(); len(notes) != 2 || notes[0] != notes[1] {
		t.Errorf("the attempts got %q", notes)
	}
}

func TestARunThatIsTakenAlongBillsEachCustomerOnce(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	n.function("bill", `
valstorm.step("bill", note, n)
if n % 2 and not flag(f"again {n // 4}"):
    valstorm.wait_for("never")`)
	n.function("all", `valstorm.call_each("bill", [{"n": n} for n in range(4)])`)
	n.do("automation.create", fields{"name": "each", "steps": []fields{{"name": "s", "function": "bill", "each": "4..7", "data": fields{"n": "{{ item }}"}}}})

	for round, run := range []string{n.item("all", nil), ask[api.Run](n, "automation.run", fields{"id": "each"}).ID} {
		n.awaitRun(run, "has two calls left", func(r api.Run) bool { return r.Waiting != nil && r.Waiting.CallsLeft == 2 })
		wait.Until(t, "both wait", func() bool {
			return len(ask[api.Page[api.Run]](n, "run.list", fields{"called_by": run, "waiting": true}).Records) == 2
		})

		n.setFlag(fmt.Sprint("again ", round))
		n.do("run.cancel", fields{"id": run})
		rerun := n.awaitEnd(ask[api.Run](n, "run.retry", fields{"id": run, "keep_steps": true}).ID)
		if rerun.Status != api.Completed {
			t.Errorf("the rerun is %s: %+v", rerun.Status, rerun.Error)
		}
	}

	if billed := fmt.Sprint(slices.Sorted(slices.Values(n.notes()))); billed != "[0 1 2 3 4 5 6 7]" {
		t.Errorf("billed %s", billed)
	}
}

// After the wait, the code comes to its steps in another order, as it may behind a lock. No replay can give the list its first order.
func TestARunWarnsOfTwoOrdersOfItsThreads(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("shop", "return n")
	n.function("buy", `
from concurrent.futures import ThreadPoolExecutor
quotes = []
with ThreadPoolExecutor(1) as pool:
    for shop in "ab" if valstorm.run.attempt == 1 else "ba":
        pool.submit(lambda shop: quotes.append(valstorm.step(shop, str, shop)), shop)
winner = min(quotes) if n == "any order" else quotes[0]
if n == "call":
    ordered = valstorm.call("shop", {"n": winner})
elif n == "closure":
    ordered = valstorm.step("order", lambda: winner)
else:
    ordered = valstorm.step("order", str, winner)
valstorm.sleep(0)
valstorm.step("pay", note, f"{n}: ordered at {ordered}, paid {winner}")`)

	for use, want := range map[string]string{"argument": "argument 1", "closure": "variable winner", "call": "its data", "any order": ""} {
		run := n.awaitEnd(n.item("buy", use))
		output := fmt.Sprint(ask[any](n, "run.logs", fields{"id": run.ID}))

		isWarned := strings.Contains(output, "now gets another value for "+want)
		if run.Status != api.Completed || isWarned != (want != "") {
			t.Errorf("%s: the run is %s with the output %s", use, run.Status, output)
		}
	}
}
