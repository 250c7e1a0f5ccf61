package python

import (
	"cmp"
	"context"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

// An application that cannot start is tried again after appRetryMin. The pause doubles up to appRetryMax.
const (
	appRetryMin = time.Second
	appRetryMax = 30 * time.Second
)

// trialPatience is how long the worker that a reload tries may take to start, before it counts as waiting for a lock.
const trialPatience = 3 * time.Second

// App is the runtime of an installed application. It runs only the application's tasks, without a sandbox.
type App struct {
	cfg      Config
	app      AppConfig
	releases *releases
	executor string // its name
	workers  *appWorkers
	loops    *loopPool
	memory   *memoryGuard
	sentry   *sentryReports
	calls    calls
	life     *lifecycle.Life // has a goroutine for each generation
	changed  chan struct{}
	paused   atomic.Bool // a worker has failed to start, and none has been ready since
	imports  atomic.Int64

	loading sync.Mutex // one import at a time
}

var _ exec.Runtime = (*App)(nil)

// LoadApp imports an application for the executor with this name. With 0 slots, the application chooses their number, or
// else there is one for each processor, with standby slots.
// Of cfg, only Python, Env, Secrets, MixedSecrets, StopMax, ExitMax and Logger apply.
//
// After an exception, the traceback follows the first line of the error. So it does for Start and Reload.
func LoadApp(ctx context.Context, cfg Config, app AppConfig, executor string, slots int) (*App, error) {
	cfg = cfg.WithDefaults()
	cfg.Logger = cfg.Logger.With("app", app.Module)

	python, err := find(cfg.Python)
	if err != nil {
		return nil, &SettingError{err}
	}

	releases := newReleases(app.Dir, os.Getenv("PWD"), python)
	rel, err := releases.resolve()
	if err != nil {
		return nil, err
	}
	first, err := loadGeneration(ctx, rel, app, &variables{cfg.Env, cfg.Secrets}, cfg.MixedSecrets, cfg.Logger)
	if err != nil {
		return nil, err
	}

	slots = cmp.Or(slots, max(first.parent.hello.App.Workers, 0))
	standby := 0
	if slots == 0 {
		slots = cfg.processors
		standby = standbyFor(slots)
	}

	a := &App{
		cfg: cfg, app: app, releases: releases, executor: executor, life: lifecycle.New(), changed: make(chan struct{}, 1),
	}
	a.workers = newAppWorkers(cfg, slots, standby, first, a.announce)
	a.sentry = newSentryReports(cfg.Logger, a.startReporter)
	a.loops = newLoopPool(cfg, a.sentry, a.startLoopWorker, func() {})
	a.memory = a.loops.memory
	return a, nil
}

// Start runs the application's startup code, which may enqueue tasks. Call it once, before Run and Reload.
func (a *App) Start(ctx context.Context) error {
	g := a.workers.generation()
	if err := a.start(ctx, g); err != nil {
		return err
	}

	a.adopt(g)
	return nil
}

func (a *App) start(ctx context.Context, g *generation) error {
	return g.start(ctx, appExecutor{Name: a.executor, Slots: a.Slots(), Pools: a.app.Pools}, a.cfg.Logger)
}

// Version returns the version of Python.
func (a *App) Version() string { return a.workers.generation().parent.hello.Python }

// Slots returns the most workers that exist at a time, beside those of Standby.
func (a *App) Slots() int { return cap(a.workers.places) }

// Standby returns how many further workers start if there are more calls of Run than slots.
func (a *App) Standby() int { return a.workers.standbyOffer() }

// Tasks returns wire.Heartbeat.App. It has no tasks while workers cannot start, so that runs wait or go elsewhere.
func (a *App) Tasks() *wire.App {
	g := a.workers.generation()

	offer := new(*g.offer)
	if g.parent.isOver() || a.paused.Load() {
		offer = wire.NewApp(g.offer.Module, g.offer.Pools, nil)
	}

	offer.Directory = strings.ToValidUTF8(g.release.dir, "\uFFFD") // JSON refuses other text
	offer.Loaded = g.loaded
	offer.OutboxProblems = g.outboxProblems()
	return offer
}

// TasksChanged gets a value when Tasks or Standby may have changed.
func (a *App) TasksChanged() <-chan struct{} { return a.changed }

// Reload imports the application again, with these values in place of Config.Env and Config.Secrets. It follows the links
// in AppConfig.Dir, and fails unless a worker starts. Runs in progress finish with the old code. After an error nothing
// has changed.
func (a *App) Reload(env, secrets map[string]string) error {
	a.loading.Lock()
	defer a.loading.Unlock()

	rel, err := a.releases.current()
	if err != nil {
		return err
	}
	g, err := a.load(rel, &variables{env, secrets})
	if err != nil {
		return err
	}

	endedIdle, err := a.tryWorker(g)
	if err != nil && endedIdle {
		_, err = a.tryWorker(g)
	}
	if err != nil {
		g.close()
		return err
	}

	a.switchTo(g)
	return nil
}

// tryWorker ends the idle workers if the new one is slow or fails. They may have a port or a lock that its lifespan needs.
func (a *App) tryWorker(g *generation) (endedIdle bool, _ error) {
	outcome := make(chan error, 1)
	go func() { outcome <- g.tryWorker(a.life.Context(), a.cfg) }()

	patience := time.NewTicker(trialPatience)
	defer patience.Stop()

	for {
		select {
		case err := <-outcome:
			if err != nil && !endedIdle {
				endedIdle = a.workers.endIdle()
			}
			return endedIdle, err
		case <-patience.C:
			if !endedIdle { // only once, since each new worker of the old code opens its lifespans again
				endedIdle = a.workers.endIdle()
			}
		}
	}
}

// ReloadWith lets each reload of the variables reload the application. Call it after Start, before the executor joins.
//
// It reloads at once if a link has moved since the first import, because the reload of that deploy has missed this executor.
// A failure counts like that of any reload. If ctx ends meanwhile, the application stops.
func (a *App) ReloadWith(ctx context.Context, variables *exec.Variables) error {
	stop := context.AfterFunc(ctx, func() { a.life.End(context.Cause(ctx)) })
	defer stop()

	variables.OnCheckedReload(a.Reload)
	for a.releases.hasLeft(a.workers.generation().release) {
		if err := variables.Reload(); err != nil {
			break
		}
	}
	return context.Cause(ctx)
}

// load imports and starts a further generation.
func (a *App) load(rel release, vars *variables) (*generation, error) {
	ctx := a.life.Context()
	g, err := loadGeneration(ctx, rel, a.app, vars, a.cfg.MixedSecrets, a.cfg.Logger)
	if err != nil {
		return nil, err
	}

	if err := a.start(ctx, g); err != nil {
		g.close()
		return nil, err
	}
	return g, nil
}

// switchTo replaces the current generation. The caller holds the lock.
func (a *App) switchTo(g *generation) {
	a.workers.replace(g)
	a.loops.reload()
	a.adopt(g)
}

func (a *App) adopt(g *generation) {
	number := a.imports.Add(1)
	g.logLoaded(a.cfg.Logger, number)

	a.life.Go(func(ctx context.Context) { a.supervise(ctx, g) })
	a.announce()
}

func (a *App) announce() {
	select {
	case a.changed <- struct{}{}:
	default:
	}
}

// supervise replaces a generation if its parent dies, and closes it after its last run.
func (a *App) supervise(ctx context.Context, g *generation) {
	defer g.close()

	select {
	case <-g.parent.over:
		a.revive(ctx, g)
	case <-g.replaced:
		stop := context.AfterFunc(ctx, g.close)
		defer stop()
		g.workers.Wait()
	case <-ctx.Done():
	}
}

// revive imports the application until a dead generation has a successor.
func (a *App) revive(ctx context.Context, dead *generation) {
	a.cfg.Logger.Warn("the process that starts the application's workers has ended: starting another", "how", dead.parent.cmd.ProcessState.String())
	a.announce()

	for pause := appRetryMin; !within(pause, ctx.Done()); pause = min(2*pause, appRetryMax) {
		err := a.succeed(dead)
		if err == nil || ctx.Err() != nil {
			return
		}
		a.cfg.Logger.Error("this executor runs no tasks until the application loads again", "error", err)
	}
}

// pause withdraws the tasks until a worker is ready. Otherwise the leader would claim the same runs again and again.
func (a *App) pause() {
	wasPaused := a.paused.Swap(true)
	if wasPaused {
		return
	}

	a.announce()
	a.life.Go(func(ctx context.Context) {
		a.awaitWorker(ctx)
		a.paused.Store(false)
		a.announce()
	})
}

// awaitWorker returns when a worker is ready, or after a reload.
func (a *App) awaitWorker(ctx context.Context) {
	replaced := a.workers.generation().replaced

	for backoff := appRetryMin; ; backoff = min(2*backoff, appRetryMax) {
		select {
		case <-time.After(backoff):
		case <-replaced:
			return
		case <-ctx.Done():
			return
		}

		w, err := a.workers.take(ctx)
		if err == nil {
			a.workers.put(w)
			return
		}
	}
}

// succeed replaces a generation, unless a reload has done so. It keeps the release, since a link may already lead to one
// whose reload has failed, or is still to come.
func (a *App) succeed(g *generation) (err error) {
	a.loading.Lock()
	defer a.loading.Unlock()

	if a.workers.generation() != g {
		return nil
	}

	rel := g.release
	if !rel.exists() {
		rel, err = a.releases.current()
		if err != nil {
			return err
		}
	}

	next, err := a.load(rel, g.variables)
	if err != nil {
		return err
	}

	a.switchTo(next)
	return nil
}

// Close lets the idle workers and the application stop, and kills busy workers. It may be called more than once.
func (a *App) Close() {
	a.calls.close()
	a.sentry.close(a.cfg.ExitMax)
	a.memory.close()
	a.workers.close()
	a.loops.close()
	a.life.Stop()

	a.loading.Lock()
	defer a.loading.Unlock()

	a.workers.generation().close() // it may have had no supervisor yet
	a.calls.open.Wait()
}
