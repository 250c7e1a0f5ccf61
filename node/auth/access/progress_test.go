package access_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
)

func TestOnlyTheNoteOfProgressIsContent(t *testing.T) {
	run := &api.Run{Progress: &eventlog.Progress{Done: 1, Total: 2, Note: "ann@example.com"}}
	answer, err := access.WithoutContents(run, func(string) (string, bool) { return "", false })
	if err != nil {
		t.Fatal(err)
	}

	shown := answer.(*api.Run)
	if *shown.Progress != (eventlog.Progress{Done: 1, Total: 2}) || !slices.Contains(shown.Hidden, "progress.note") {
		t.Errorf("got %v and the hidden fields %v, want the numbers without the note", shown.Progress, shown.Hidden)
	}
}
