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

// finish sends a request that starts a run, and returns the run's id after its end.
func (n *node) finish(operation string, request fields) string {
	n.t.Helper()
	return n.awaitEnd(ask[api.Run](n, operation, request).ID).ID
}

// wantPattern compares the notes with a letter for each, where equal notes have the same letter.
func (n *node) wantPattern(want string) {
	n.t.Helper()

	var seen []string
	var got strings.Builder
	for _, note := range n.notes() {
		if !slices.Contains(seen, note) {
			seen = append(seen, note)
		}
		got.WriteRune('a' + rune(slices.Index(seen, note)))
	}

	if got.String() != strings.ReplaceAll(want, " ", "") {
		n.t.Errorf("the notes have the pattern %s, want %s: %q", &got, want, seen)
	}
}

func TestAnItemKeepsItsWorkIDInRetriesAndReruns(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("pay", "note(valstorm.run.work_id)\nraise valstorm.Retry(after=0)", fields{"retry": fields{"max_attempts": 2}})

	first := n.awaitEnd(n.item("pay", 1, fields{"key": "k"})).ID
	rerun := n.finish("run.retry", fields{"id": first})
	n.finish("run.retry", fields{"id": rerun, "data": fields{"n": 2}})
	n.awaitEnd(n.item("pay", 1, fields{"key": "k"}))

	n.wantPattern("aa aa aa bb")
}

func TestADueTimeKeepsItsWorkIDInBackfills(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("pay", "note(n)\nnote(valstorm.run.work_id)")
	n.do("automation.create", fields{"name": "a", "steps": []fields{{"name": "s", "function": "pay", "data": fields{"n": "{{ run.work_id }}"}}}})
	n.do("trigger.create", fields{"name": "t", "automation": "a", "cron_schedule": "0 3 1-2 6 *"})

	for round := range 2 {
		wait.Until(t, "the backfill starts", func() bool {
			_, err := try[any](n, "trigger.backfill", fields{"id": "t", "from": "2025-06-01", "to": "2025-06-02", "repeat": true})
			return err == nil
		})
		wait.Until(t, "both days have run", func() bool { return len(n.notes()) == 4*(round+1) })
	}

	newest := n.awaitEnd(ask[api.Page[api.Run]](n, "run.list", fields{"trigger": "t"}).Records[0].ID)
	n.finish("run.retry", fields{"id": newest.ID, "repeat": true})
	n.finish("trigger.run", fields{"id": "t"})
	n.finish("trigger.run", fields{"id": "t"})

	n.wantPattern("abcd abcd cd ef gh")
}

func TestEachCallHasAWorkIDThatARerunOfItsCallerRepeats(t *testing.T) {
	setting.Long(t)
	t.Parallel()

	for name, padding := range map[string]int{"in a list": 0, "in rows": 200_000} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startNode(t)
			n.function("pay", "return valstorm.run.work_id")
			n.function("all", fmt.Sprintf(`calls = [{"n": one, "padding": "x" * %d} for one in n]
for id in valstorm.call_each("pay", calls) + valstorm.call_each("pay", calls[-1:]):
    note(id)`, padding))

			first := n.awaitEnd(n.item("all", []int{1, 2, 2, 3})).ID
			n.finish("run.retry", fields{"id": first, "data": fields{"n": []int{2, 4, 2, 3}}, "repeat": true})
			n.awaitEnd(n.item("all", []int{1}))

			n.wantPattern("abcde bfcde gh")
		})
	}
}

func TestAFailedCallKeepsItsWorkID(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("pay", `raise ValueError(note(valstorm.run.work_id))`)
	n.function("order", `valstorm.call("pay", name=str(flag("renamed")))`)

	order := n.awaitEnd(n.item("order", nil)).ID
	call := ask[api.Page[api.Run]](n, "run.list", fields{"function": "pay"}).Records[0].ID
	n.finish("run.retry", fields{"id": call})
	n.setFlag("renamed")
	n.finish("run.retry", fields{"id": order, "keep_steps": true})

	n.wantPattern("aaa")
}
