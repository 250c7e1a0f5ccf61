package scheduler

import (
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/internal/secretkey"
	"github.com/belfryhq/belfry/projection"
)

// Secret returns the value of a stored secret, or "" if there is none with this name. The error says that this node cannot
// decrypt it, and what to do. Do not call it within Read or Look: there, State.Secret(name) tells whether a secret exists.
func (s *Scheduler) Secret(name string) (string, error) {
	var secret *projection.Secret
	err := s.Look(func(st *projection.State) { secret = st.Secret(name) })
	if secret == nil {
		return "", err
	}
	return s.cfg.decrypt(secret)
}

// SecretsKey returns Config.SecretsKey.
func (s *Scheduler) SecretsKey() *secretkey.Ring { return s.cfg.SecretsKey }

// UnreadableSecrets lists the secrets whose key is not in this node's file now.
func (s *Scheduler) UnreadableSecrets() (secrets []*projection.Secret, _ error) {
	if err := s.Look(func(st *projection.State) { secrets = st.Secrets() }); err != nil {
		return nil, err
	}

	keys, _ := s.cfg.SecretsKey.Read() // without keys, all are unreadable
	ids := secretkey.IDs(keys)
	return slices.DeleteFunc(secrets, func(secret *projection.Secret) bool { return slices.Contains(ids, secret.Spec.KeyID) }), nil
}

func (c *Config) decrypt(secret *projection.Secret) (string, error) {
	value, err := c.SecretsKey.Decrypt(secret.Name, secret.Spec)
	if err != nil {
		return "", fmt.Errorf("node %s cannot decrypt the secret %s, because %w: copy the right secrets.key to that node, or set the secret again", c.Node, secret.Name, err)
	}
	return value, nil
}

// secretsFor returns the stored secrets among the variables of a function. One that cannot be decrypted is no error yet,
// because the executor's own files may have that name.
func (t *attempts) secretsFor(f *projection.Function) (secrets []wire.Secret) {
	for _, name := range f.Env {
		stored := t.decider.state.Secret(name)
		if stored == nil {
			continue
		}

		value, err := t.cfg.decrypt(stored)
		secret := wire.Secret{Name: name, Value: value}
		if err != nil {
			secret.Error = err.Error()
		}
		secrets = append(secrets, secret)
	}
	return secrets
}

// hasOutdatedSecrets says that a secret of an attempt was set or deleted after its claim. It is false until the claim is stored.
func (t *attempts) hasOutdatedSecrets(a *attempt) bool {
	state := t.decider.state

	f := a.function
	if f == nil { // a former leader has made the claim
		f = state.FunctionByRef(a.target, true)
	}
	return f != nil && a.claimSeq != 0 && slices.ContainsFunc(f.Env, func(name string) bool { return state.SecretChanged(name) > a.claimSeq })
}

func usesSecrets(state *projection.State, f *projection.Function) bool {
	return slices.ContainsFunc(f.Env, func(name string) bool { return state.Secret(name) != nil })
}
