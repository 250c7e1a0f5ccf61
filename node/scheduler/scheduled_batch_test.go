package scheduler_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

func TestARunSchedulesABatchUpToItsFirstRefusal(t *testing.T) {
	withRun(t, func(h *harness, client *scheduleClient, _ *executor, r wire.Run) {
		storedOf := func(items ...wire.Item) (ids []string) {
			batch := wire.Item{Operation: wire.OperationScheduleMany, RequestID: "r", Data: api.JSON(map[string]any{"items": items})}

			var response struct {
				Results []wire.CallbackResult `json:"results"`
			}
			if err := json.Unmarshal(client.schedule(r, "local", batch).Answer.Response.Body, &response); err != nil {
				h.t.Fatal(err)
			}

			for _, result := range response.Results {
				ids = append(ids, result.ID)
			}
			return ids
		}

		a := scheduledItem("a", "1h")
		b := scheduledItem("b", "1h")
		unknown := wire.Item{Name: "unknown", Function: jsontext.Value(`"nobody"`), After: "1h", Try: 1}

		before := len(h.commits())
		first := storedOf(a, b)
		if commits := len(h.commits()) - before; len(first) != 2 || commits != 1 {
			h.t.Fatalf("got %v in %d commits, want two items in one", first, commits)
		}
		if alone := client.schedule(r, "local", b).Answer.ID; alone != first[1] {
			h.t.Errorf("b alone is %s, want %s", alone, first[1])
		}

		client.schedule(r, "local", unknown)
		before = len(h.commits())
		for what, last := range map[string]wire.Item{
			"an unknown function": unknown, "an invalid item": scheduledItem("soon", "soon"), "the name of its function": scheduledItem("hello", "1h"),
		} {
			if got := storedOf(a, b, last, scheduledItem("later", "1h")); !slices.Equal(got, first) {
				h.t.Errorf("with %s: got %v, want %v", what, got, first)
			}
		}
		if commits := len(h.commits()) - before; commits != 0 {
			h.t.Errorf("%d further commits were stored, want none", commits)
		}
	})
}
