package service

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// failAfterReply lets the run fail before it takes the signal "replied".
func (r *byHand) failAfterReply() {
	r.claim()
	r.sleep("")
	r.must("a", "run.signal", "", `{"id":"`+r.id+`","name":"replied"}`)

	r.claim()
	r.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "ValueError", Message: "no template"}})
}

func TestARerunWarnsOfASignalThatItsRunNeverTook(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.failAfterReply()

		r.wantPart("a", "run.retry", `{"id":"`+r.id+`","restart":true}`, r.id+" never took these signals, and a rerun inherits none: replied;")
	})
}

func TestACautiousBulkRerunLeavesOutARunThatNeverTookASignal(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.failAfterReply()

		r.wantPart("a", "run.retry_many", `{"function":"hello","keep_steps":true,"dry_run":true}`, "replied; if they still apply, send them to the rerun")
		r.tellf(`run.retry_many {"function":"hello","keep_steps":true,"skip_doubtful":true} => {"retried":0,"doubtful":1}`)
		r.tellf(`run.retry_many {"function":"hello","keep_steps":true,"repeat":true} => {"retried":1}`)
	})
}

func TestAFailedRerunDoesNotHideALostSignal(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.failAfterReply()
		rerun := r.must("a", "run.retry", "", `{"id":"`+r.id+`","keep_steps":true}`)
		r.finish(rerun, command.FinishAttempt{Ending: command.EndedFailed})

		r.tellf(`run.retry_many {"function":"hello","keep_steps":true,"skip_doubtful":true} => {"retried":0,"doubtful":1}`)
		r.wantPart("a", "run.retry", `{"id":"`+rerun+`","restart":true}`, r.id+" never took these signals")
	})
}
