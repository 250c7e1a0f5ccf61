package python

import (
	"cmp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/wire"
)

// variables are the values that an executor has for functions. They never change: Reload replaces them as a whole.
type variables struct{ env, secrets map[string]string }

// revision is the code of a function that a worker has loaded.
type revision struct {
	version int
	code    string // a restored stream may have other code with the same version
}

func revisionOf(spec *wire.RunSpec) revision { return revision{spec.Version, spec.Code} }

// workerKey says which runs a worker can serve. Other runs never see what these leave behind in the process.
type workerKey struct {
	// These three are empty for a shared worker.
	function string
	revision revision
	user     string

	sources          wire.Files
	lock             string
	memory           int64
	level            Level
	processes, files int
	fileSize         int64
	env              string // names of variables, separated by NUL
	variables        *variables
}

// keyOf returns the key of the workers that can serve a run. The error says what this executor is missing for the run.
func (r *Runtime) keyOf(spec *wire.RunSpec) (workerKey, *wire.Error) {
	level, err := r.sandboxes.levelFor(spec.Sandbox)
	if err != nil {
		return workerKey{}, &wire.Error{Type: errorSandbox, Message: err.Error()}
	}

	vars := r.pool.variables.Load()
	for _, name := range spec.Env {
		_, plain := vars.env[name]
		if _, secret := vars.secrets[name]; !plain && !secret {
			return workerKey{}, &wire.Error{Type: errorEnv, Message: "the function needs the variable " + name +
				", which this executor does not have: add it to its --env-file, or --secrets-file, then run belfry cluster reload"}
		}
	}

	names := slices.Clone(spec.Env)
	slices.Sort(names)
	key := workerKey{
		sources: spec.Files, lock: spec.Lock, memory: spec.MemoryLimit, level: level, fileSize: spec.FileSizeLimit,
		processes: cmp.Or(spec.ProcessLimit, processesStandard), files: cmp.Or(spec.FileLimit, filesStandard),
		env: strings.Join(names, "\x00"), variables: vars,
	}

	if !spec.Shared {
		key.function = spec.Function
		key.revision = revisionOf(spec)
		key.user = spec.UserID
	}
	return key, nil
}
