package python

import (
	"slices"

	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
)

// recentSecretsMax bounds the secrets of ended runs that a worker still masks, so that its output never becomes slower.
const recentSecretsMax = 32

// unindexedMax is how many inherited secrets are searched one by one. For so few, a new index would cost more than it saves.
const unindexedMax = 16

// mask finds secrets in a text.
type mask = secretmask.Mask

// environmentSecrets are the secrets in the environment of a worker. They never change.
type environmentSecrets struct {
	mask   mask // for output and errors
	guard  mask // the part of mask that the leader encrypts in results and data
	stored mask // the part of guard that is not from the executor's files
}

// newEnvironmentSecrets takes the secrets from the executor's files, and those from the leader. See Config.MixedSecrets.
func newEnvironmentSecrets(ofFiles map[string]string, areMixed bool, stored storedSecrets) (e environmentSecrets) {
	e.mask = secretmask.New(ofFiles)
	for name, value := range stored.all {
		e.mask.AddValue(name, value)
		e.stored.AddGuarded(name, value)
	}

	e.guard = e.stored
	if !areMixed {
		e.guard = e.guard.With(secretmask.NewGuard(ofFiles))
	}

	if !e.mask.None() {
		e.mask = e.mask.With(e.guard).Indexed()
		e.guard = e.guard.Indexed()
	}
	return e
}

// screenFor returns the screen of a run, with the secrets in its data and in its steps.
func (e *environmentSecrets) screenFor(spec *wire.RunSpec, out *output) screen {
	s := screen{
		mask: e.mask, guard: e.guard, names: e.guard, out: out,
		encryptsData: spec.EncryptsData,
	}
	if !spec.EncryptsData { // such a leader may have no key, and would lose the true result
		s.guard = e.stored
	}
	if !spec.EncryptsData || spec.BeganEarlier { // a replay must use the names that its run has stored
		s.names = e.stored
	}

	inherited := slices.Clip(spec.DataSecrets)
	for n := range spec.Steps {
		inherited = append(inherited, spec.Steps[n].Secrets...)
	}
	s.inherit(inherited)

	return s
}

// inherit adds secrets that the leader has decrypted for the run. Its function may not name them, or they may have changed since.
func (s *screen) inherit(secrets []wire.Secret) {
	if len(secrets) == 0 {
		return
	}

	shown, guarded := masksOfInherited(secrets)
	s.mask = s.mask.With(shown)
	s.guard = s.guard.With(guarded)
	s.names = s.names.With(guarded)

	if len(secrets) > unindexedMax {
		s.mask = s.mask.Indexed()
		s.guard = s.guard.Indexed()
	}
}

func masksOfInherited(secrets []wire.Secret) (shown, guarded mask) {
	for _, secret := range secrets {
		shown.AddLines(secret.Name, secret.Value)
		guarded.AddInherited(secret.Name, secret.Value)
	}
	return shown.With(guarded), guarded
}

// recentSecrets are the last secrets that runs of a worker have inherited. The worker may still print them.
type recentSecrets struct {
	secrets []wire.Secret // the newest is last
	cached  *mask
}

func (r *recentSecrets) add(secret wire.Secret) {
	if slices.Contains(r.secrets, secret) {
		return
	}

	r.secrets = append(r.secrets[max(0, len(r.secrets)+1-recentSecretsMax):], secret)
	r.cached = nil
}

// addOfStep adds the secrets in the result of a step, which a global may keep for later runs. Short ones would hide ordinary
// output there.
func (r *recentSecrets) addOfStep(step *wire.Step) {
	for _, secret := range step.Secrets {
		if len(secret.Value) >= secretmask.GuardedBytesMin {
			r.add(secret)
		}
	}
}

func (r *recentSecrets) mask() mask {
	if len(r.secrets) == 0 {
		return mask{}
	}

	if r.cached == nil {
		shown, _ := masksOfInherited(r.secrets)
		r.cached = &shown
	}
	return *r.cached
}

// inherit makes the screen of the worker's next run.
func (w *worker) inherit(spec *wire.RunSpec) {
	w.screen = w.secrets.screenFor(spec, w.proc.pipes.out)
	w.screen.mask = w.screen.mask.With(w.recent.mask())

	for n := range spec.Steps {
		w.recent.addOfStep(&spec.Steps[n])
	}
}
