package projection_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// An attempt that is handed back between steps has begun, so the next one is not late for the time of these steps.
func TestLatenessIsThatOfTheFirstAttemptThatBegan(t *testing.T) {
	const id = "sci_0000000000000001"
	s := projection.NewState()
	fold(s, created(id, 2000, "fun_a"),
		event(eventlog.EntityItem, id, 2, 2001, &eventlog.Claimed{RunAttempt: head(id, 1)}),
		event(eventlog.EntityItem, id, 3, 2002, &eventlog.Interrupted{RunAttempt: head(id, 1), Reason: eventlog.InterruptionHandedBack}),
		event(eventlog.EntityItem, id, 4, 2007, &eventlog.Claimed{RunAttempt: head(id, 2)}),
		event(eventlog.EntityItem, id, 5, 9000, &eventlog.StepEnded{RunAttempt: head(id, 2), Number: 1, Version: 1, RunStep: eventlog.RunStep{Name: "a", Finished: 9000}}),
		event(eventlog.EntityItem, id, 6, 9001, &eventlog.Interrupted{RunAttempt: head(id, 2), Reason: eventlog.InterruptionHandedBack}))
	if r := s.Job(id).Live.Run; r.Lateness == nil || *r.Lateness != 7 || r.Losses != 0 {
		t.Errorf("got %+v, want a lateness of 7 ms and no loss", r)
	}
}
