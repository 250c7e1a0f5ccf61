package projection_test

import (
	"os"
	"reflect"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// goldenEvents returns at least one event of each type.
func goldenEvents(t *testing.T) []eventlog.Event {
	t.Helper()
	commit, err := os.ReadFile("../testing/golden/commit_v1.json")
	if err != nil {
		t.Fatal(err)
	}

	events, err := eventlog.Decode(commit)
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range eventlog.Types() {
		if !slices.ContainsFunc(events, func(e eventlog.Event) bool { return e.Type() == want }) {
			t.Fatalf("the golden commit has no %s", want)
		}
	}
	return events
}

// A stored event has happened, even if no leader would decide it in that state.
func TestEvolveAcceptsEveryEvent(t *testing.T) {
	events := goldenEvents(t)

	t.Run("without its record, and twice", func(t *testing.T) {
		for _, e := range events {
			wantFolded(t, e, e)
		}
	})

	t.Run("with an empty payload", func(t *testing.T) {
		for _, e := range events {
			e.Data = reflect.New(reflect.TypeOf(e.Data).Elem()).Interface().(eventlog.Payload)
			wantFolded(t, e, e)
		}
	})

	t.Run("after creations, ends and deletions", func(t *testing.T) { wantFolded(t, events...) })
}

// wantFolded checks that each event becomes the last one of its record, and that restarts between the events change nothing.
func wantFolded(t *testing.T, events ...eventlog.Event) {
	t.Helper()
	withoutRecords := []eventlog.Entity{eventlog.EntityCluster, eventlog.EntityHistory, eventlog.EntityMessage, eventlog.EntityPartitions}
	running := newStored(t)
	restarted := newStored(t)

	for _, e := range events {
		running.add(&e)
		running.save() // also evicts: the samples reuse step numbers, and only memory would notice that
		restarted.add(&e)
		restarted.restart()

		if got := restarted.SeqOf(&e); got != restarted.Seq() && !slices.Contains(withoutRecords, e.Entity) {
			t.Errorf("after %s in commit %d, its record is at commit %d", e.Type(), restarted.Seq(), got)
		}
		if !reflect.DeepEqual(running.rows, restarted.rows) {
			t.Fatalf("after %s in commit %d, a restarted node has other rows", e.Type(), running.Seq())
		}
	}
}
