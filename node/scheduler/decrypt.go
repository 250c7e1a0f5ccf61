package scheduler

import (
	"cmp"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// decrypt gives an attempt its true values. It returns false if it has ended the attempt instead. again is as for send.
func (t *attempts) decrypt(a *attempt, spec *wire.RunSpec, again bool) bool {
	job := t.decider.state.Job(a.job)

	failure := t.cfg.decryptData(spec)
	if failure == nil {
		failure = t.unmaskSteps(job, spec)
	}
	if failure == nil {
		failure = t.cfg.decryptSignals(spec.Steps)
	}
	if failure == nil {
		return true
	}

	key := t.cfg.missingKey(t.decider.state, job)
	if key == "" {
		t.end(a, command.EndedFailed, command.Reported{FunctionVersion: a.function.Version, Final: true, Error: *failure})
		return false
	}

	t.executors.awaitKey(key)
	a.recalled = true
	if !again {
		t.end(a, command.EndedHandedBack, command.Reported{Unstarted: true})
		return false
	}

	// Only the executor knows whether an earlier copy has begun.
	spec.Recalled = true
	spec.Data = []byte("{}")
	spec.DataSecrets = nil
	spec.Steps = nil
	return true
}

// decryptData leaves the failure of a handler masked. It has only text for people, into which code could copy a reference.
func (c *Config) decryptData(spec *wire.RunSpec) *eventlog.Error {
	spec.Failure = encrypted.Mask(spec.Failure)

	data, secrets, err := secretkey.DecryptData(spec.Data, c.SecretsKey)
	if err != nil {
		return c.unreadableData("the data", err)
	}

	spec.Data = data
	spec.DataSecrets = secrets
	return nil
}

// decryptSignals decrypts the data of the signals that a run has taken. In other results, a reference is only text.
func (c *Config) decryptSignals(steps []wire.Step) *eventlog.Error {
	for n := range steps {
		step := &steps[n]

		signal, isEncrypted := encryptedSignal(eventlog.StepKind(step.Kind), step.Result)
		if !isEncrypted {
			continue
		}

		data, secrets, err := secretkey.DecryptData(signal.Data, c.SecretsKey)
		if err != nil {
			return c.unreadableData(fmt.Sprintf("the signal %q", signal.Name), err)
		}

		signal.Data = data
		step.Result, _ = json.Marshal(signal) // it was read from JSON
		step.Secrets = append(step.Secrets, secrets...)
	}
	return nil
}

// encryptedSignal returns the signal in the result of a step, if its data has references.
func encryptedSignal(kind eventlog.StepKind, result []byte) (signal projection.Signal, ok bool) {
	if kind != eventlog.StepWaitFor || !encrypted.In(result) {
		return signal, false
	}

	err := json.Unmarshal(result, &signal)
	return signal, err == nil && encrypted.In(signal.Data)
}

func (c *Config) unreadableData(what string, err error) *eventlog.Error {
	why := fmt.Sprintf("node %s cannot decrypt it, because %v", c.Node, err)
	if errors.Is(err, secretkey.ErrLost) {
		why = "only its masked form is stored, because a node or an executor was of an earlier release"
	}
	return &eventlog.Error{Type: errorSecretUnreadable, Message: what + " contains a secret, and " + why + ": send the work again with its true data"}
}

// missingKey returns the id of a key that the next attempt of a job needs and this node has not found, or "".
func (c *Config) missingKey(state *projection.State, job *projection.Job) (id string) {
	inData := func(data []byte) {
		for _, value := range encrypted.Values(data) {
			if value.KeyID != "" && c.SecretsKey.Misses(value.KeyID) {
				id = value.KeyID
			}
		}
	}

	steps := state.Steps(job)
	for _, step := range steps {
		if signal, isEncrypted := encryptedSignal(step.Kind, step.Result); isEncrypted {
			inData(signal.Data)
		}
	}
	if state.FunctionOf(job) == nil { // an automation passes references on, except in maskSignal
		return id
	}

	inData(job.Live.Data)
	if calls := job.Progress().Calls; calls != nil {
		id = cmp.Or(id, c.missingKeyOf(calls.Masks))
	}

	for _, step := range steps {
		id = cmp.Or(id, c.missingKeyOf(step.Masks))
	}
	return id
}

func (c *Config) missingKeyOf(masks eventlog.Masks) string {
	n := slices.IndexFunc(masks, func(m eventlog.Mask) bool { return m.KeyID != "" && c.SecretsKey.Misses(m.KeyID) })
	if n < 0 {
		return ""
	}
	return masks[n].KeyID
}
