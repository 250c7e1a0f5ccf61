package service

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

func TestARerunWarnsOfASignalThatItsRunNeverTook(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.sleep("")
		r.must("a", "run.signal", "", `{"id":"`+r.id+`","name":"replied"}`)
		r.claim()
		r.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "OSError", Message: "down"}})

		r.wantPart("a", "run.retry", `{"id":"`+r.id+`"}`, "the earlier run never took these signals, and a rerun inherits none: replied;")
	})
}
