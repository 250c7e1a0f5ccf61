package python

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// filesPerRun is how many open files each run adds to the limit of its loopWorker. The shim has the same number.
const filesPerRun = 4

// loopThreads is how many threads a loopWorker needs for itself, besides that of the loop.
const loopThreads = 2

// errReplaced says that an application was reloaded before a worker of the earlier import could start.
var errReplaced = errors.New("the application was reloaded")

// runOnLoop is Run for an attempt with RunsPerWorker.
func (r *Runtime) runOnLoop(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks) wire.Outcome {
	key, missing := r.keyOf(spec)
	if missing != nil {
		return wire.Outcome{Kind: wire.Failed, Error: missing, Finished: time.Now()}
	}

	// Loading another function would block the loop, so a shared worker only serves other users.
	key.function = spec.Function
	key.revision = revisionOf(spec)
	key.runs = spec.RunsPerWorker
	key.processes += loopThreads
	key.files = allowedFiles(key.files + filesPerRun*key.runs)

	o, err := r.loops.run(ctx, loopKey{workerKey: key}, spec, do)
	switch {
	case r.calls.areClosed() && o.Error != nil && o.Error.Type == errorCrashed:
		return lost(errClosed)
	case err == nil:
		return o
	case ctx.Err() != nil:
		return wire.Outcome{Kind: wire.Canceled, Finished: time.Now()}
	case errors.Is(err, errPreparing):
		return wire.Outcome{Kind: wire.HandedBack, Preparing: true, Finished: time.Now()}
	default:
		return lost(err)
	}
}

func (r *Runtime) startLoopWorker(ctx context.Context, key loopKey) (*worker, error) {
	return r.starter.start(ctx, key.workerKey)
}

// allowedFiles lowers a limit of open files to one that a worker can set.
func allowedFiles(wanted int) int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return wanted
	}
	return int(min(uint64(wanted), limit.Max))
}

// runOnLoop is Run for an attempt with RunsPerWorker. Tasks with the same limits share workers, which take no slots.
func (a *App) runOnLoop(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks) wire.Outcome {
	key := workerKey{level: LevelNone, memory: spec.MemoryLimit, runs: spec.RunsPerWorker}

	for g := a.workers.generation(); g.has(spec); g = a.workers.generation() {
		o, err := a.loops.run(ctx, loopKey{key, g}, spec, do)
		if err == nil {
			a.workers.noteFailure(g, &o)
			return o
		}
		if !errors.Is(err, errReplaced) {
			break
		}
	}
	return handedBack()
}

func (a *App) startLoopWorker(ctx context.Context, key loopKey) (*worker, error) {
	g := a.workers.join()
	if g != key.generation {
		g.workers.Done()
		return nil, errReplaced
	}

	w, err := g.startWorker(ctx, a.cfg, key.workerKey, g.workers.Done)
	if err != nil {
		a.noteFailedStart(ctx, err)
	}
	return w, err
}
