package scheduler

import (
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// SecretKeys returns the ids of this node's keys, and of those that the stored secrets need. Both may be a second old. It
// waits for neither the state nor the disk, so heartbeats can call it.
func (s *Scheduler) SecretKeys() (own, needed []string) {
	if ids := s.dispatcher.neededKeys.Load(); ids != nil {
		needed = *ids
	}
	return s.cfg.SecretsKey.LastIDs(), needed
}

// checkSecretKeys reads secrets.key once a second while a key is missing.
func (d *dispatcher) checkSecretKeys() {
	needed := keysInUse(d.decider.state)
	if slices.ContainsFunc(needed, d.cfg.SecretsKey.Misses) {
		_, _ = d.cfg.SecretsKey.Read() // cluster.status reports the error
	}
	d.neededKeys.Store(&needed)
}

// keysInUse returns the ids of the keys that the stored secrets need.
func keysInUse(state *projection.State) (ids []string) {
	for _, secret := range state.Secrets() {
		if !slices.Contains(ids, secret.Spec.KeyID) {
			ids = append(ids, secret.Spec.KeyID)
		}
	}
	return ids
}

// unreadableSecret returns the name of a function's secret that neither this node can decrypt nor an executor has in its
// own files, or "".
func (x *executors) unreadableSecret(e *executor, f *projection.Function) string {
	for _, name := range x.decider.state.EnvNames(f.Env) {
		secret := x.decider.state.Secret(name)
		if secret != nil && x.cfg.SecretsKey.Misses(secret.Spec.KeyID) && !slices.Contains(e.variables, name) {
			return name
		}
	}
	return ""
}

// withoutSecrets returns the executors at which a due job would miss a stored secret.
func (x *executors) withoutSecrets(due *projection.Due) (without []*executor) {
	f := functionOfDue(x.decider.state, due)
	for _, e := range x.byName {
		if f != nil && x.unreadableSecret(e, f) != "" {
			without = append(without, e)
		}
	}
	return without
}

// HeldBySecrets says why the runs of a function wait if no executor can get its secrets. Otherwise it is nil. f may be nil.
func (l Live) HeldBySecrets(f *projection.Function) (held *api.Held) {
	x := l.dispatcher.executors
	for _, e := range x.byName {
		if f == nil || !x.serves(e, f.Pool) || e.draining || time.Since(e.seen) >= x.cfg.lostAfter() {
			continue
		}

		name := x.unreadableSecret(e, f)
		if name == "" {
			return nil
		}
		held = &api.Held{Reason: api.HeldSecretsKey, Error: fmt.Sprintf("node %s cannot decrypt the secret %s", x.cfg.Node, name)}
	}
	return held
}
