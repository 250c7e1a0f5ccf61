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

	keepWorker       bool
	runs             int // that share a loopWorker; 0 for other workers
	sources          wire.Files
	lock             string
	memory           int64
	level            Level
	processes, files int
	fileSize         int64
	env              string // the entries of env, separated by NUL
	variables        *variables
	stored           storedSecrets
	plain            storedSecrets // stored variables, which are never masked
}

// withoutStored returns what stays the same when a secret or a variable gets a new value.
func (k workerKey) withoutStored() workerKey {
	k.stored = ""
	k.plain = ""
	return k
}

// keyOf returns the key of the workers that can serve a run. The error says what this executor is missing for the run.
func (r *Runtime) keyOf(spec *wire.RunSpec) (workerKey, *wire.Error) {
	level, err := r.sandboxes.levelFor(spec.Sandbox)
	if err != nil {
		return workerKey{}, &wire.Error{Type: errorSandbox, Message: err.Error()}
	}

	names := slices.Clone(spec.Env)
	slices.Sort(names)

	vars := r.pool.variables.Load()
	stored, plain, missing := vars.storedFor(names, spec.Secrets)
	if missing != nil {
		return workerKey{}, missing
	}

	key := workerKey{
		keepWorker: spec.KeepWorker,
		sources:    spec.Files, lock: spec.Lock, memory: spec.MemoryLimit, level: level, fileSize: spec.FileSizeLimit,
		processes: cmp.Or(spec.ProcessLimit, processesStandard), files: cmp.Or(spec.FileLimit, filesStandard),
		env: strings.Join(names, "\x00"), variables: vars, stored: stored, plain: plain,
	}

	if !spec.Shared {
		key.function = spec.Function
		key.revision = revisionOf(spec)
		key.user = spec.UserID
	}
	return key, nil
}
