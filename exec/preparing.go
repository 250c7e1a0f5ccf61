package exec

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// buildsMax bounds the builds in progress. Each keeps a processor busy for a while.
	buildsMax = 4
	// buildMax bounds one try. The largest packages have some gigabytes.
	buildMax = 30 * time.Minute
	// The pause between two tries doubles from buildPauseFirst to buildPauseMax.
	buildPauseFirst = time.Second
	buildPauseMax   = 30 * time.Second
	// failingAfter is after how long failed tries fail the runs. Until then these wait.
	failingAfter = 10 * time.Minute
	// wantedFor is how long the tries go on after the last attempt that needed the packages. Its function may be gone.
	wantedFor = time.Hour
	// sweepEvery is how often unused environments are removed.
	sweepEvery = 24 * time.Hour

	errorPackages = "PackagesUnavailable"
)

var errBuildTime = errors.New("the installation took more than " + buildMax.String())

// preparations installs packages outside of the slots, so that other functions go on meanwhile. It is safe for concurrent use.
type preparations struct {
	packages Packages // nil if the runtime has none
	log      *slog.Logger
	life     *lifecycle.Life
	changed  func()        // has a heartbeat sent; called without the lock
	places   chan struct{} // holds a value for each try in progress

	mu       sync.Mutex
	byLock   map[string]*preparation
	versions map[codeKey]*preparation
}

// preparation is the work for one lock. It ends with its first success.
type preparation struct {
	wanted  time.Time
	err     string // of the last try
	failing bool
}

// failure is the message of a run that fails for its packages.
func (work *preparation) failure() string {
	message := "the packages cannot be installed: " + work.err
	if wire.IsUnfit(work.err) {
		message += "; give the function a new lock with belfry lock in a project, or else with belfry function update --lock '', then use belfry run retry --keep-steps"
	}
	return message
}

// prepare takes the outcome of an attempt whose packages are missing, and has them installed. It returns the outcome to report.
func (p *preparations) prepare(spec *wire.RunSpec, o wire.Outcome) wire.Outcome {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := codeKey{spec.Function, spec.Version}
	if p.versions[key] == nil && len(p.versions) >= wire.PreparingMax {
		return wire.Outcome{Kind: wire.HandedBack} // the leader backs off
	}
	work := p.byLock[spec.Lock]
	if work == nil {
		work = new(preparation)
		p.byLock[spec.Lock] = work
		lock, log := spec.Lock, p.log.With("function", spec.FunctionName, "version", spec.Version)
		p.life.Go(func(ctx context.Context) { p.install(ctx, log, lock, work) })
	}
	if p.versions[key], work.wanted = work, time.Now(); work.failing {
		return wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: errorPackages, Message: work.failure()}}
	}
	return o
}

// install tries until the packages are there, or no longer wanted.
func (p *preparations) install(ctx context.Context, log *slog.Logger, lock string, work *preparation) {
	log.Info("installing the packages of a function")
	began := time.Now()
	for pause := buildPauseFirst; ; pause = min(2*pause, buildPauseMax) {
		err := p.try(ctx, lock)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			log.Info("the packages of a function are installed", "took", time.Since(began).Round(time.Millisecond))
		} else {
			log.Warn("the packages of a function cannot be installed: trying again", "error", err)
		}
		over := p.note(lock, work, err, time.Since(began) >= failingAfter)
		if p.changed(); over || !sleep(ctx, pause) {
			return
		}
	}
}

func (p *preparations) try(ctx context.Context, lock string) error {
	select {
	case p.places <- struct{}{}:
		defer func() { <-p.places }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, buildMax, errBuildTime)
	defer cancel()
	return p.packages.Build(ctx, lock)
}

// note keeps the result of a try, and says whether it was the last one.
func (p *preparations) note(lock string, work *preparation, err error, failing bool) (over bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil && time.Since(work.wanted) < wantedFor {
		text := err.Error()
		work.err, work.failing = strings.ToValidUTF8(text[:min(len(text), wire.PreparingErrorMax)], ""), failing
		return false
	}
	delete(p.byLock, lock)
	for key, of := range p.versions {
		if of == work {
			delete(p.versions, key)
		}
	}
	return true
}

// list is for a heartbeat.
func (p *preparations) list() (all []wire.Preparing) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for key, work := range p.versions {
		all = append(all, wire.Preparing{Function: key.function, Version: key.version, Error: work.err, Failing: work.failing})
	}
	return all
}

// sweep removes unused environments, at the start and then once a day.
func (p *preparations) sweep(ctx context.Context) {
	for {
		if err := p.packages.Sweep(ctx); err != nil && ctx.Err() == nil {
			p.log.Warn("unused packages cannot be removed", "error", err)
		}
		if !sleep(ctx, sweepEvery) {
			return
		}
	}
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
