package projection

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Secret is the encrypted value of an environment variable.
type Secret = Definition[eventlog.EncryptedValue]

// Secret finds a secret by its name; nil if there is none. Its value never changes: updates replace it.
func (s *State) Secret(name string) *Secret {
	secret, _ := s.Named(eventlog.EntitySecret, name).(*Secret)
	return secret
}

// Secrets lists all secrets by name.
func (s *State) Secrets() (all []*Secret) {
	for _, r := range s.definitions[eventlog.EntitySecret].byID.inMemory() {
		all = append(all, r.(*Secret))
	}

	slices.SortFunc(all, func(a, b *Secret) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// SecretChanged returns the last commit that has set or deleted a secret; 0 if none has.
func (s *State) SecretChanged(name string) uint64 {
	if secret := s.Secret(name); secret != nil {
		return secret.Seq
	}
	return s.Deletion(eventlog.EntitySecret, eventlog.PrefixSecret+name).Seq
}

// SecretChanges grows with each change of a secret or of its key in this State, as FunctionChanges does.
func (s *State) SecretChanges() uint64 {
	return s.definitions[eventlog.EntitySecret].changes + s.local.Rekeyed
}

// SecretKeys returns the ids of the keys that the stored secrets need.
func (s *State) SecretKeys() (ids []string) {
	for _, secret := range s.Secrets() {
		if !slices.Contains(ids, secret.Spec.KeyID) {
			ids = append(ids, secret.Spec.KeyID)
		}
	}
	return ids
}

// SecretUsers are the records that name a secret, newest first.
type SecretUsers struct{ Functions, Hooks []eventlog.Ref }

// SecretUsers returns the users of each name, whether or not a secret has it. A pattern uses the secrets and
// variables that it matches.
func (s *State) SecretUsers() map[string]SecretUsers {
	byName := map[string]SecretUsers{}
	earlier := s.EarlierEnv()

	for _, r := range s.Records(eventlog.EntityFunction) {
		f := r.(*Function)
		for _, name := range s.EnvNames(withOptionalEnv(f.Env, earlier[f.ID])) {
			users := byName[name]
			users.Functions = append(users.Functions, eventlog.Ref{ID: f.ID, Name: f.Name})
			byName[name] = users
		}
	}

	for _, r := range s.Records(eventlog.EntityHook) {
		if h := r.(*Hook); h.Spec.Secret != "" {
			users := byName[h.Spec.Secret]
			users.Hooks = append(users.Hooks, eventlog.Ref{ID: h.ID, Name: h.Name})
			byName[h.Spec.Secret] = users
		}
	}
	return byName
}
