package effects_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// Few calls with much data take the same way as many.
func TestRerunsOfALargeFanOutRepeatOnlyItsFailedCalls(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	n.function("echo", `
assert n < 10 or flag(f"up {n}"), "down"
return [note(n), 100_000 * "r"]`)
	n.function("all", `
results = valstorm.call_each("echo", [{"n": n} for n in (0, 1)])
valstorm.step("beside them", lambda: 100_000 * "s")
results += valstorm.call_each("echo", [{"n": n} for n in (2, 3)])
assert flag("up 10") or not flag("broken")
try:
    results += valstorm.call_each("echo", [{"n": n, "pad": 100_000 * "d"} for n in (4, 5, 5, 10, 6, 11)])
except valstorm.CallsFailed as failed:
    raise ValueError([e.message if e else r[0] for r, e in zip(failed.results, failed.errors)])
return [n for n, text in results if len(text) == 100_000]`)

	run := n.awaitEnd(n.item("all", nil))
	n.wantFailure(run, "[4, 5, 5, 'down', 6, 'down']")
	if run.Steps[0].Result == nil || run.Steps[2].FanOut.Calls != 2 {
		t.Error("only the first call_each fits the run's record, and must show its result")
	}

	n.setFlag("broken") // this rerun ends before it comes to its kept calls
	run = n.rerunWithSteps(run)

	n.setFlag("up 10")
	run = n.rerunWithSteps(run)
	n.wantFailure(run, "[4, 5, 5, 10, 6, 'down']")

	n.setFlag("up 11")
	n.wantResult(n.rerun(run.ID), "[0,1,2,3,4,5,5,10,6,11]")
	n.wantNotesInAnyOrder(strings.Fields("0 1 2 3 4 5 5 10 6 11")...)

	for list, refusal := range map[string]string{
		`[{}] * 10_001`:                       "one step may have 10000",
		`[{}] * 1100 + [{"current_user": 1}]`: "call 1100: ",
		`[{}, {"n": 500_000 * "d"}]`:          "the data of a call is",
	} {
		name := fmt.Sprint("refused", len(list))
		n.function(name, `valstorm.call_each("echo", `+list+`)`)
		run := n.awaitEnd(n.item(name, nil))
		n.wantFailure(run, refusal)
		if calls := ask[api.Page[api.Run]](n, "run.list", fields{"called_by": run.ID}).Records; len(calls) > 0 {
			t.Errorf("%s has started calls", list)
		}
	}
	n.wantNoSite()
}

func (n *node) wantFailure(run api.Run, message string) {
	n.t.Helper()
	if run.Error == nil || !strings.Contains(run.Error.Message, message) {
		n.t.Fatalf("the run is %s with the error %+v, want %q", run.Status, run.Error, message)
	}
}

func TestALargeFanOutKeepsSecretsThroughARekey(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.do("secret.set", fields{"name": "SITE", "value": siteFirst})
	n.function("link", `return [os.environ["SITE"], 100_000 * "r"]`, withSite())
	n.function("mail", `
results = valstorm.call_each("link", [{}] * 4)
assert flag("up")
for url, _ in results:
    print(note(url))`)
	failed := n.awaitEnd(n.item("mail", nil))

	old, err := os.ReadFile(n.secretsKeyPath())
	n.must(err)
	next := n.belfry("cluster", "key", "--secrets")
	n.must(os.WriteFile(n.secretsKeyPath(), fmt.Append(nil, next, string(old)), 0o600))
	n.belfry("secret", "rekey")
	n.restoreWithKey(next)

	n.setFlag("up")
	rerun := n.rerunWithSteps(failed)
	n.wantNotesInAnyOrder(siteFirst, siteFirst, siteFirst, siteFirst)
	n.wantNoSite(rerun.ID)
}

func TestACanceledFanOutOfTenThousandContinuesInItsRerun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("echo", `
if n % 1000 == 999 and not flag("up"):
    valstorm.wait_for("never")
return [note(n), kwargs["text"]]`)
	n.function("all", `
rows = [{"n": n, "text": 1024 * "x"} for n in range(10_000)]
return valstorm.call_each("echo", rows) == [list(row.values()) for row in rows]`)

	run := n.item("all", nil)
	for left := 9010; left > 0; left -= 1000 { // each wait has its own deadline
		n.awaitRun(run, "advances", func(r api.Run) bool { return r.Waiting != nil && r.Waiting.CallsLeft <= left })
	}
	n.do("run.cancel", fields{"id": run})

	n.setFlag("up")
	n.wantResult(n.rerun(run), "true")
	n.wantNotesInAnyOrder(numbered("%d", 10_000)...)
	n.checkLog()
}

func TestARerunKeepsThousandsOfScheduledItems(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("mail", "pass")
	n.function("all", `
note(hash(tuple(valstorm.schedule("mail", name=str(n), after="1d") for n in range(2100))))
assert flag("up")`)
	failed := n.awaitEnd(n.item("all", nil))

	n.setFlag("up")
	n.wantResult(n.rerun(failed.ID), "null")
	if notes := n.notes(); len(notes) != 2 || notes[0] != notes[1] {
		t.Errorf("the ids of the items have the hashes %q", notes)
	}
}
