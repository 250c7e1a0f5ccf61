package store_test

import (
	"sync"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// discard has no lock that could hide a race.
type discard struct{}

func (discard) Set(_, _ []byte)         {}
func (discard) Delete([]byte)           {}
func (discard) DeleteRange(_, _ []byte) {}

// A deploy and a dry run copy parts of the state while the store writes a checkpoint. The race detector checks that they
// copy nothing that the writer changes. The tests of projection run without it.
func TestViewsOfTheStateBesideACheckpoint(t *testing.T) {
	state := projection.NewState()
	created := &eventlog.Event{Entity: eventlog.EntityAutomation, Subject: "aut_1", Revision: 1, Data: &eventlog.AutomationCreated{Name: "old"}}
	state.Evolve(created, projection.At{Seq: 1})
	state.Advance(1, "commit")
	checkpoint := state.Checkpoint(1, "commit")

	var writer sync.WaitGroup
	writer.Go(func() {
		if _, err := checkpoint.Write(discard{}); err != nil {
			t.Error(err)
		}
	})

	view := state.Assuming(nil)
	fork := state.Fork()
	fork.Name(eventlog.EntityAutomation, "aut_1", "new")
	writer.Wait()

	if view.Named(eventlog.EntityAutomation, "old") == nil || fork.State().Named(eventlog.EntityAutomation, "new") == nil {
		t.Error("want the old name in the view, and the new one in the fork")
	}
}
