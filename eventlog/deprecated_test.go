package eventlog_test

import (
	"errors"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestReadJournalReadsBackToTheFirstStep(t *testing.T) {
	step := func(number int, prev uint64, name string) eventlog.Event {
		return itemEvent(uint64(number+1), prev, &eventlog.StepEnded{Number: number, RunStep: eventlog.RunStep{Name: name}})
	}
	log := store(t,
		samples()[:1], // in place of the item's creation, which ReadJournal does not need
		[]eventlog.Event{step(1, 1, "a")},
		[]eventlog.Event{step(2, 2, "b"), step(3, 2, "c")},
	)

	for seq, want := range map[uint64]string{0: "", 2: "a", 3: "abc"} {
		journal, err := eventlog.ReadJournal(t.Context(), log, itemID, seq)
		got := ""
		for _, step := range journal.Steps {
			got += step.Name
		}
		if err != nil || got != want {
			t.Errorf("up to commit %d: got the steps %q, %v, want %q", seq, got, err, want)
		}
	}

	if _, err := eventlog.ReadJournal(t.Context(), log, itemID, 1); !errors.Is(err, eventlog.ErrDamaged) {
		t.Errorf("a commit without the item: got %v, want ErrDamaged", err)
	}
}
