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

func TestARerunThatKeepsStepsInheritsTheSignalsThatItsRunNeverTook(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.failAfterReply()

		first := r.must("a", "run.retry", "", `{"id":"`+r.id+`","keep_steps":true}`)
		r.tellf(`run.get {"id":%q} => {"signals":["replied"]}`, first)
		r.finish(first, command.FinishAttempt{Ending: command.EndedFailed})

		r.tellf(`run.retry_many {"function":"hello","keep_steps":true,"dry_run":true} => {"matched":1,"doubts":null}`)
		second := &byHand{testCluster: r.testCluster, id: r.must("a", "run.retry", "", `{"id":"`+first+`","keep_steps":true}`)}
		second.waitFor("reply", "replied")
		second.tell(`run.get {"id":"$r"} => {"signals":null,"steps":[{},{"result":{"name":"replied","user":"admin"}}]}`)
	})
}

func TestARerunOfARunWithoutStepsInheritsItsEarlySignal(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.tell(`run.signal {"id":"$r","name":"paid"}`)
		r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "E"}})

		r.tell(`run.retry {"id":"$r"} => {"signals":["paid"],"note":null}`)
	})
}

func TestARerunThatBeginsAgainOrHasOtherDataInheritsNoSignal(t *testing.T) {
	for _, fields := range []string{`"restart":true`, `"keep_steps":true,"data":{"amount":8000}`} {
		withRunByHand(t, func(r *byHand) {
			r.failAfterReply()

			r.tell(`run.retry {"id":"$r",` + fields + `} => {"signals":null,"note":"` + r.id + ` never took these signals…"}`)
		})
	}
}

func TestARerunDoesNotGetTheSignalsOfASuccessor(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.withKey("k")
		r.schedule("k")
		r.tell(`run.signal {"key":"k","name":"done"}`)
		r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "E"}})

		r.tell(`run.retry {"id":"$r","keep_steps":true} => {"signals":null}`)
	})
}

func TestABulkRerunLeavesOutARunWhoseSignalWouldBeLost(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.failAfterReply()
		r.tellf(`run.retry_many {"function":"hello","restart":true} => {"retried":0,"doubtful":1}`)

		rerun := r.must("a", "run.retry", "", `{"id":"`+r.id+`","restart":true}`)
		r.finish(rerun, command.FinishAttempt{Ending: command.EndedFailed})

		r.wantPart("a", "run.retry_many", `{"function":"hello","keep_steps":true}`, r.id+`","reason":"never took these signals`)
	})
}

func TestABackfillThatKeepsStepsInheritsTheSignals(t *testing.T) {
	for _, request := range []string{backfillPlain, backfillMissing} {
		withDueRun(t, func(r *byHand) {
			r.failAfterReply()

			continued := r.backfills(request)
			continued.tell(`run.get {"id":"$r"} => {"signals":["replied"]}`)

			continued.raises()
			r.tell(`run.retry_many {"function":"hello","keep_steps":true,"dry_run":true} => {"matched":1,"doubts":null}`)
		})
	}
}
