package service

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/memlog"
)

// withoutRestatedSteps stores commits as early releases did, which could end a run without restating its steps.
type withoutRestatedSteps struct{ eventlog.Log }

func (l withoutRestatedSteps) Append(ctx context.Context, node string, after uint64, id string, body []byte) error {
	var events []jsontext.Value
	if err := json.Unmarshal(body, &events); err != nil {
		return err
	}

	events = slices.DeleteFunc(events, func(event jsontext.Value) bool {
		decoded, _ := eventlog.Decode(slices.Concat([]byte("["), event, []byte("]")))
		restated, ok := decoded[0].Data.(*eventlog.HistoryRestated)
		return ok && restated.Kind == eventlog.RestatedStep
	})

	body, err := json.Marshal(events)
	if err != nil {
		return err
	}
	return l.Log.Append(ctx, node, after, id, body)
}

func TestABulkRerunCountsRunsWhoseStepsAreGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		c.startOn("former", withoutRestatedSteps{c.log})
		c.start("a", memlog.Faults{})
		c.heartbeat()
		c.createFunction()

		r := &byHand{testCluster: c, id: c.must("a", "function.run", "", `{"id":"hello"}`)}
		r.claim()
		_ = r.store(1)
		r.mark()
		r.raise(eventlog.Error{Type: "KeyError"})
		r.cut()
		c.elect("a")

		r.tell(`run.retry {"id":"$r","keep_steps":true} => not_found keep_steps`)
		r.tell(`run.retry_many {"ids":["$r"],"keep_steps":true} => {"matched":0,"steps_gone":1}`)
	})
}
