package exec

import (
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/belfryhq/belfry/exec/wire"
)

// ReadVariables reads the variables for functions again. Logs and callers see its error, so that must not quote a value.
type ReadVariables func() (env, secrets map[string]string, err error)

// Variables are the variables for functions, which a reload replaces. They are safe for concurrent use.
type Variables struct {
	read    ReadVariables
	log     *slog.Logger
	current atomic.Pointer[variableValues] // Secret does not wait for a slow file
	names   atomic.Pointer[[]string]       // of the values that the runtime has
	failed  atomic.Bool                    // the last reload has failed

	mu     sync.Mutex // one reload at a time, so that older values never replace newer ones
	apply  func(env, secrets map[string]string) error
	missed bool // a reload came before OnReload
	count  int  // of reloads
}

// announcedNameMax bounds a name in a heartbeat, in bytes. The env of a function has no longer ones.
const announcedNameMax = 128

type variableValues struct{ env, secrets map[string]string }

// names returns the value of wire.Heartbeat.Variables.
func (v *variableValues) names() []string {
	names := slices.AppendSeq([]string{}, maps.Keys(v.env))
	names = slices.AppendSeq(names, maps.Keys(v.secrets))
	names = slices.DeleteFunc(names, func(name string) bool { return len(name) > announcedNameMax || !utf8.ValidString(name) })
	if len(names) > wire.VariablesMax {
		return nil
	}

	slices.Sort(names)
	return names
}

// NewVariables begins with the given values. If read is nil, a reload keeps them.
func NewVariables(env, secrets map[string]string, read ReadVariables, log *slog.Logger) *Variables {
	v := &Variables{read: read, log: log}
	v.current.Store(&variableValues{env, secrets})
	v.names.Store(new(v.current.Load().names()))
	return v
}

// OnReload sets the function that gives a runtime new values and retires its workers. If a reload came while the runtime
// started, OnReload calls apply at once.
func (v *Variables) OnReload(apply func(env, secrets map[string]string)) {
	v.OnCheckedReload(func(env, secrets map[string]string) error {
		apply(env, secrets)
		return nil
	})
}

// OnCheckedReload is OnReload for a runtime that may refuse a reload.
func (v *Variables) OnCheckedReload(apply func(env, secrets map[string]string) error) {
	v.mu.Lock()
	defer v.mu.Unlock()

	v.apply = apply
	if v.missed {
		values := v.current.Load()
		if err := apply(values.env, values.secrets); err != nil {
			v.noteFailure(err)
		}
	}
}

// Secret returns the present value of a secret, or "".
func (v *Variables) Secret(name string) string { return v.current.Load().secrets[name] }

// Reread renews the values for Secret, and leaves the runtime alone. After an error the old values stay.
func (v *Variables) Reread() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.reread()
}

// Reload rereads the values, passes them to the runtime, and logs the outcome. After an error nothing has changed.
func (v *Variables) Reload() error {
	v.mu.Lock()
	defer v.mu.Unlock()

	v.count++
	before := v.current.Load()
	if err := v.rereadAndApply(); err != nil {
		v.current.Store(before)
		v.noteFailure(err)
		return err
	}

	values := v.current.Load()
	v.names.Store(new(values.names()))
	v.failed.Store(false)
	v.log.Info("reloaded", "reload", v.count, "variables", len(values.env)+len(values.secrets))
	return nil
}

func (v *Variables) rereadAndApply() error {
	if err := v.reread(); err != nil {
		return err
	}

	if v.apply == nil {
		v.missed = true
		return nil
	}
	values := v.current.Load()
	return v.apply(values.env, values.secrets)
}

func (v *Variables) noteFailure(err error) {
	v.failed.Store(true)
	v.log.Error("the reload has failed, so the old variables and workers stay: fix the cause, and reload again", "reload", v.count, "error", err)
}

func (v *Variables) reread() error {
	if v.read == nil {
		return nil
	}

	env, secrets, err := v.read()
	if err != nil {
		return err
	}
	v.current.Store(&variableValues{env, secrets})
	return nil
}
