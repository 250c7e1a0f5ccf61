package projection_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestAQueuedSuccessorKeepsItsRunOpenAfterARestart(t *testing.T) {
	const run, item, trigger = "run_0000000000000001", "sci_0000000000000002", "trg_0000000000000003"
	successor := &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{RunDateTime: 1 << 42, Function: eventlog.Ref{ID: "f"}}}
	successor.PartOf = &eventlog.PartOf{Run: run, Trigger: trigger}

	s := newStored(t)
	wantOpen := func(want ...string) {
		t.Helper()
		s.save()
		s.restart()

		if got := s.OpenRuns(trigger); !slices.Equal(got, want) {
			t.Errorf("the open runs are %v, want %v", got, want)
		}
	}

	s.add(event(eventlog.EntityItem, item, 1, 1, successor))
	wantOpen(run)

	s.add(event(eventlog.EntityItem, item, 2, 1, &eventlog.Canceled{}))
	wantOpen()
}
