package python

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// checker keeps workers between the checks of a deploy, so that they parse shared files once.
type checker struct {
	limit   time.Duration // see checkMax
	idleFor time.Duration // see checkerIdle

	busy  chan struct{}         // holds a value while a check is in progress, and guards the rest
	idle  map[bool]*checkWorker // by Check.Locked: a worker cannot get the executor's packages back
	timer *time.Timer           // calls stop
}

// checkWorker is a worker that never executes code.
type checkWorker struct {
	worker *worker
	files  wire.Files // of its last check
}

func newChecker() *checker {
	return &checker{limit: checkMax, idleFor: checkerIdle, busy: make(chan struct{}, 1), idle: map[bool]*checkWorker{}}
}

// keep lets a worker wait for the next check.
func (k *checker) keep(locked bool, w *checkWorker) {
	k.idle[locked] = w

	if k.timer != nil {
		k.timer.Stop()
	}
	k.timer = time.AfterFunc(k.idleFor, k.stop)
}

// stop ends the workers, after the check in progress.
func (k *checker) stop() {
	k.busy <- struct{}{}
	defer func() { <-k.busy }()

	for _, w := range k.idle {
		w.worker.proc.stop()
	}
	clear(k.idle)
}

// Check parses code in a process that serves no runs, without executing it. Only one check is in progress at a time.
func (r *Runtime) Check(ctx context.Context, c wire.Check) (wire.Checked, error) {
	if len(c.Code) > wire.CodeBytesMax {
		return flaw(fmt.Sprintf("the code has %d bytes; %d are allowed: move data out of it", len(c.Code), wire.CodeBytesMax)), nil
	}
	if !r.calls.begin() {
		return wire.Checked{}, errClosed
	}
	defer r.calls.open.Done()
	select {
	case r.checker.busy <- struct{}{}:
		defer func() { <-r.checker.busy }()
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		return wire.Checked{}, context.Cause(ctx)
	}

	checked, err := r.checkOnce(ctx, c)
	if errors.Is(err, errStale) {
		return r.checkOnce(ctx, c)
	}
	return checked, err
}

// workerForCheck takes the idle worker, or starts one.
func (r *Runtime) workerForCheck(ctx context.Context, locked bool) (*checkWorker, error) {
	// The key names no variable, so the worker gets none. They only tell of a reload.
	key := workerKey{level: r.sandboxes.level, processes: processesStandard, files: filesStandard, variables: r.pool.variables.Load()}

	if idle := r.checker.idle[locked]; idle != nil {
		delete(r.checker.idle, locked)
		if idle.worker.key == key {
			return idle, nil
		}
		idle.worker.proc.stop()
	}

	w, err := r.starter.start(ctx, key)
	return &checkWorker{worker: w}, err
}

// ask sends a check, and waits for the answer.
func (w *checkWorker) ask(ctx context.Context, c wire.Check) (response, error) {
	same := w.worker.runs > 0 && c.Files == w.files
	w.worker.runs++
	w.files = c.Files
	if same {
		c.Files = ""
	}

	_ = w.worker.send(request{Check: &c, SameFiles: same}) // if the worker is gone, await returns a better error
	return w.worker.await(ctx, new(steps))
}

// checkOnce returns errStale if earlier checks of the worker may have changed the verdict. The next call gets a new worker.
func (r *Runtime) checkOnce(ctx context.Context, c wire.Check) (wire.Checked, error) {
	taken, err := r.workerForCheck(ctx, c.Locked)
	if err != nil {
		return wire.Checked{}, err
	}
	w := taken.worker
	reused := w.runs > 0

	limited, unwatch := w.watchProcessor(ctx, r.checker.limit)
	defer unwatch()
	defer context.AfterFunc(limited, w.proc.kill)()
	answer, err := taken.ask(limited, c)

	// The files that the worker has parsed earlier count for the limit, too. They took at most all its time.
	_, used, _ := statOf(w.proc.id())
	mayExceed := reused && used > r.checker.limit
	if err == nil && answer.Checked != nil && !mayExceed {
		r.checker.keep(c.Locked, taken)
		answer.Checked.Python = r.python
		return *answer.Checked, nil
	}

	defer w.proc.stop()
	switch {
	case ctx.Err() != nil:
		return wire.Checked{}, context.Cause(ctx)
	case limited.Err() != nil:
		return flaw(fmt.Sprintf("Python's parser needs more than %s of processor time for the code: make it simpler", r.checker.limit)), nil
	case reused:
		return wire.Checked{}, errStale
	case errors.Is(err, errStart):
		return wire.Checked{}, err
	}
	how, killed := w.proc.exit()
	switch {
	case r.calls.areClosed():
		return wire.Checked{}, errClosed
	case killed || !w.ready: // not because of the code: a crash of the parser does not end with SIGKILL
		return wire.Checked{}, errors.New("the parser was killed while it read the code: try again")
	}
	return flaw("Python's parser crashed on the code (" + how + "): make it simpler; it may be nested too deeply"), nil
}

func flaw(message string) wire.Checked {
	return wire.Checked{Error: &wire.CodeError{Message: message}}
}
