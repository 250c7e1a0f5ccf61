package python

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// errorInternal is for stored code, which only a faulty leader sends here.
const errorInternal = "Internal"

var errOnlyTasks = errors.New("this executor runs only the tasks of its application: start one without --app for stored code")

// Check refuses all code.
func (a *App) Check(context.Context, wire.Check) (wire.Checked, error) {
	return wire.Checked{}, errOnlyTasks
}

// Run executes one attempt of a task; see exec.Runtime. The timeout begins once a worker is ready.
//
// An attempt that no worker has got is handed back, since a lost one may not be repeated. That includes one that the leader
// has claimed for the code before a reload.
func (a *App) Run(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks) wire.Outcome {
	if spec.Task == "" || spec.Code != "" || spec.Files != "" || spec.Lock != "" {
		o := failed(errorInternal, errOnlyTasks.Error())
		o.Finished = time.Now()
		return o
	}

	if !a.calls.begin() {
		return handedBack()
	}
	defer a.calls.open.Done()

	if spec.RunsPerWorker > 0 {
		return a.runOnLoop(ctx, spec, do)
	}

	a.workers.runs.Add(1)
	defer a.workers.runs.Add(-1)

	for began := time.Now(); ; {
		w, found := a.workerFor(ctx, spec)
		if !found {
			return handedBack()
		}

		if spec.MayRedeliver && !w.generation.parent.hello.App.redelivers(spec.Task) {
			spec = new(*spec)
			spec.MayRedeliver = false
		}

		c := newCall(ctx, spec, do)
		c.began = began
		o, err := a.serve(w, &c)
		c.end()
		if err == nil {
			return o
		}
		a.cfg.Logger.Warn("an idle Python worker ended: the next run starts another", "function", spec.Function, "run", spec.Run)
	}
}

func handedBack() wire.Outcome { return wire.Outcome{Kind: wire.HandedBack, Finished: time.Now()} }

// workerFor returns a worker whose import has the task.
func (a *App) workerFor(ctx context.Context, spec *wire.RunSpec) (_ appWorker, found bool) {
	for {
		w, err := a.workers.take(ctx)
		switch {
		case err != nil:
			a.noteFailedStart(ctx, err)
			return w, false
		case !w.generation.has(spec):
			a.workers.put(w)
			return w, false
		case w.runs > 0 && spec.MemoryLimit > 0 && memoryOf(w.proc.id()) > spec.MemoryLimit/2: // earlier runs have left that
			w.exit()
			a.workers.discard(w, wire.ColdRecycled)
		default:
			return w, true
		}
	}
}

// noteFailedStart withdraws the tasks, unless the parent has died or the worker is no longer wanted.
func (a *App) noteFailedStart(ctx context.Context, err error) {
	if errors.Is(err, errParent) || ctx.Err() != nil {
		return
	}

	a.cfg.Logger.Error("cannot start a worker of the application, so its runs wait: see what it has printed", "error", err)
	a.pause()
}

// serve executes a call, and releases its worker. After an error, the attempt has not begun.
func (a *App) serve(w appWorker, c *call) (wire.Outcome, error) {
	w.key.memory = c.spec.MemoryLimit
	endLimit := w.watchdog.limitMemory(c.spec.MemoryLimit)
	a.memory.runBegins(w.worker)

	o, state, err := w.serve(c, math.MaxInt, a.sentry) // the worker counts its runs itself
	o.Redeliver = c.spec.MayRedeliver && isCrash(&o)

	a.memory.runEnds(w.worker)
	endLimit()

	if state == workerGone && err == nil {
		w.proc.killOrphans()
	}
	a.workers.noteFailure(w.generation, &o)

	if state == workerIdle && w.watchdog.exceeded.Load() == nil {
		a.workers.put(w)
	} else {
		a.workers.discard(w, cmp.Or(w.retiredFor, wire.ColdFailure))
	}
	return o, err
}

// isCrash knows the CRASHES of shim/valstorm/_attempt.py.
func isCrash(o *wire.Outcome) bool {
	return o.Error != nil && !o.Recorded && slices.Contains([]string{errorCrashed, errorMemory, errorProcesses}, o.Error.Type)
}
