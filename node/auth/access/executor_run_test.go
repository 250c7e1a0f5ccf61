package access

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestAViewerSeesNoArgumentsOrKeysOfTheRunsOfAnExecutor(t *testing.T) {
	charge := eventlog.Ref{Name: "shop.charge"}
	answer := api.Executors{Executors: []api.Executor{{Runs: []api.ExecutorRun{
		{ID: "task", Name: "5e0c", Title: "shop.charge(card=4111)", Function: charge, Progress: &eventlog.Progress{Done: 1, Note: "card 4111"}},
		{ID: "keyed", Name: "card/4111", Title: "card/4111", Function: charge},
	}}}}

	shown, err := WithoutContents(answer, func(id string) (string, bool) { return "shop.charge", id == "keyed" })
	if err != nil {
		t.Fatal(err)
	}

	for _, run := range shown.(*api.Executors).Executors[0].Runs {
		if run.Title != "shop.charge" || run.Name == "card/4111" || run.Progress != nil && run.Progress.Note != "" {
			t.Errorf("a viewer sees %+v", run)
		}
	}
}
