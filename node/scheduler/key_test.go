package scheduler_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

func keyedItem(name, after, again string) wire.Item {
	item := scheduledItem(name, after)
	item.Key, item.Again = "k", again
	return item
}

func TestARunSchedulesAnItemWithAKey(t *testing.T) {
	withRun(t, func(h *harness, client *scheduleClient, _ *executor, r wire.Run) {
		ask := func(name, after, again string) wire.CallbackResult {
			return client.schedule(r, "local", keyedItem(name, after, again)).Answer
		}
		first := ask("one", "1d", "")
		if kept := ask("two", "2d", "keep"); first.ID == "" || kept != first {
			t.Errorf("keep answers %+v, want %+v", kept, first)
		}
		if refused := ask("two", "2d", ""); refused.Error == nil || refused.Error.Code != string(api.AlreadyExists) {
			t.Errorf("other content gets %+v, want already_exists", refused)
		}
		next := ask("two", "2d", "replace")
		if again := ask("two", "2d", "replace"); next.ID == first.ID || again != next {
			t.Errorf("replace answers %+v, and repeated %+v; want the same new item", next, again)
		}
		if old, now := h.job(first.ID), h.job(next.ID); old.Status != projection.Canceled || now.Status != projection.Queued || now.Key != "k" {
			t.Errorf("the items are %+v and %+v, want a canceled one, and a queued one with the key", old, now)
		}
	})
}

// Each run schedules the next one at once, so that starts while its predecessors still run.
func TestARunPassesItsKeyOnToItsSuccessor(t *testing.T) {
	withRun(t, func(h *harness, client *scheduleClient, e *executor, r wire.Run) {
		item := keyedItem("next", "0s", "")
		for _, want := range []string{"k", "k~2", "k~3"} {
			answer := client.schedule(r, "local", item).Answer
			if answer.Error != nil {
				h.t.Fatalf("the item %s is refused: %+v", want, answer.Error)
			}
			job := h.job(answer.ID)
			if job.Key != want {
				t.Errorf("the item has the key %q, want %q", job.Key, want)
			}
			r = e.runs()[job.RunID()][0]
			item.Key = r.Key // valstorm.run.key
		}
		replace := h.newItem("other", "hello", time.Hour, func(i *api.ItemInput) { i.Key, i.Again = new("k"), new("replace") })
		if err := decide(h.t, h.Scheduler, replace); !api.Is(err, api.IllegalTransition) {
			t.Errorf("a replace of what is Processing gets %v, want illegal_transition", err)
		}
	})
}
