package intake

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
	"strconv"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// Scheduled encrypts an item of valstorm.schedule in a run.
func (in *Intake) Scheduled(run string, item *command.ItemRequest) error {
	to := Target{Function: partsOf[api.RefInput](item.Function).IDOrName, Caller: run}

	data, err := in.Arguments(to, item.Data)
	if err != nil {
		return err
	}
	item.Data = data

	secrets := in.maskFor(data)
	if masked := secrets.Text(encrypted.MaskString(item.Name)); masked != item.Name {
		item.Identity, err = in.identityOf(run, item.Name, secrets)
		item.Name = masked
	}
	if err != nil {
		return err
	}
	return refuseSecret(secrets, "key", item.Key)
}

// identityOf returns what tells a name from others that look the same when they are masked. The log has hashes of it. So a
// value from the run's own data, which may be a short code, appears only as its number there.
func (in *Intake) identityOf(run, name string, secrets secretmask.Mask) (string, error) {
	var data jsontext.Value
	err := in.look(func(state *projection.State) {
		if job := state.Run(run); job != nil && job.Live != nil {
			data = job.Live.Data
		}
	})
	if err != nil {
		return "", err
	}

	_, inherited, err := secretkey.DecryptData(data, in.keeper.Ring)
	if err != nil {
		return "", ErrNoKey
	}

	return secrets.Replace(name, func(part string, _ []secretmask.Place) string {
		n := slices.IndexFunc(inherited, func(secret wire.Secret) bool { return secret.Value == part })
		if n < 0 {
			return part
		}
		return "\x01" + strconv.Itoa(n) + "\x01"
	}), nil
}

// Calls encrypts the data of the calls in which a run waits.
func (in *Intake) Calls(run string, wait *wire.Wait) error {
	to := Target{Function: wait.Function, Caller: run}

	// A rerun may keep a call from before its value was a secret. The log has that data already, and the work of the call would
	// be repeated with other data.
	kept := sync.OnceValue(func() map[string]bool { return in.keptMarks(run) })

	for n := range wait.Calls {
		data, err := in.Arguments(to, wait.Calls[n].Data)
		if err != nil {
			return err
		}
		if !bytes.Equal(data, wait.Calls[n].Data) && !isKeptInPlain(kept(), wait.Calls[n].Data) {
			wait.Calls[n].Data = data
		}
	}

	// Readers of the log could test guesses with these. Staged calls are not at hand, so they count as confidential if they may be.
	if wait.Staged > 0 {
		if _, err := in.confidentialParts(to, jsontext.Value("{}")); err != nil {
			return err
		}
	}
	if f := in.functions[to]; in.foundConfidential || f != nil && len(f.Confidential) > 0 {
		wait.Fingerprint = 0
		wait.Checksums = nil
	}
	return nil
}

// keptMarks returns the marks of the calls that a run keeps from the run that it repeats.
func (in *Intake) keptMarks(run string) map[string]bool {
	marks := map[string]bool{}
	_ = in.look(func(state *projection.State) { // without them, all data is encrypted
		job := state.JobOf(run)
		if job == nil {
			return
		}

		for _, calls := range job.Progress().KeptCalls {
			for _, call := range calls.List {
				marks[call.Kept] = true
			}
		}
	})
	return marks
}

func isKeptInPlain(marks map[string]bool, data jsontext.Value) bool {
	if len(marks) == 0 {
		return false
	}

	stored, err := eventlog.NormalizeJSON(data)
	return err == nil && !encrypted.In(stored) && marks[eventlog.Call{Data: stored}.Mark()]
}
