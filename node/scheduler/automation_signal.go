package scheduler

import (
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
)

// maskSignal gives the result of an automation a mask, if it is a signal with references. In a result, those are only text.
func (t *attempts) maskSignal(a *attempt, what command.Reported) (command.Ending, command.Reported) {
	state := t.decider.state

	actual, secrets, err := secretkey.DecryptData(what.Result, t.cfg.SecretsKey)
	if err != nil {
		if key := t.cfg.missingKey(state, state.Job(a.job)); key != "" {
			t.executors.awaitKey(key)
			return command.EndedHandedBack, command.Reported{Unstarted: true}
		}

		what.Result = nil
		what.Error = *t.cfg.unreadableData("the signal", err)
		return command.EndedFailed, what
	}

	what.Result = encrypted.Mask(what.Result)

	// A key has just decrypted the signal, so none is missing.
	what.Masks, _ = t.decider.masksOf(what.Result, &wire.Unmasked{Result: actual, Secrets: secrets})
	if len(secrets) == 0 { // the text has only looked like a reference
		what.Masks[0].Secrets = []string{"data"}
	}
	return command.EndedCompleted, what
}
