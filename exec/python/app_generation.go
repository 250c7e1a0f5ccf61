package python

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// appLoadMax bounds the import of an application, its start, and that of the worker which a reload tries. Some load large models.
const appLoadMax = 10 * time.Minute

// generation is one import of an application: a parent process with its own copy of the shim.
type generation struct {
	parent    *parent
	dir       string // has the shim
	release   release
	loaded    time.Time // when the import ended
	variables *variables
	secrets   environmentSecrets
	offer     *wire.App
	relays    []*relay

	workers  sync.WaitGroup // added to only while this is the current generation
	replaced chan struct{}  // closed when it no longer is
}

// appFailure is an exception in the parent process. It is zero after a success.
type appFailure struct {
	Error     string `json:"error"`
	Traceback string `json:"traceback"`
}

// appExecutor is what an application learns of its executor at the start.
type appExecutor struct {
	Name  string   `json:"name"`
	Slots int      `json:"slots"`
	Pools []string `json:"pools"` // of AppConfig
}

// appStarted is the response to command.Start.
type appStarted struct {
	appFailure

	Warnings    []string `json:"warnings"`    // about connections that the import has left open
	Unsupported []string `json:"unsupported"` // like appDescription.Warnings
	Pools       []string `json:"pools"`       // to serve too, such as those that Celery's signals have added
}

// loadGeneration imports the application in a new parent process.
func loadGeneration(ctx context.Context, rel release, cfg AppConfig, vars *variables, mixedSecrets bool, log *slog.Logger) (_ *generation, err error) {
	g := &generation{release: rel, variables: vars, secrets: newEnvironmentSecrets(vars.secrets, mixedSecrets, ""), replaced: make(chan struct{})}
	g.dir, err = makeDir("")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			g.close()
		}
	}()

	entry, err := unpackShim(g.dir)
	if err != nil {
		return nil, err
	}

	python := rel.python
	cmd := exec.Command(python, entry, "3", cfg.Module, g.dir)
	cmd.Dir = rel.dir
	cmd.Env = rel.environment(append(vars.appEnvironment(), cfg.Env...))
	cmd.Stdout = &parentOutput{lines: splitter{secrets: g.secrets.mask}, log: log}

	g.parent, err = startParent(ctx, cmd, appLoadMax)
	if err != nil {
		return nil, fmt.Errorf("%s has not loaded the application %s (%s): see its output in the log, and check --python", python, cfg.Module, err.Error())
	}

	hello := g.parent.hello
	if err := hello.checkVersion(python); err != nil {
		return nil, err
	}
	if hello.App == nil {
		remedy := "fix that, or start Belfry in the application's directory with its Python in --python, which now is " + python
		return nil, g.errorOf(hello.Failure, "cannot import the application "+cfg.Module, remedy)
	}

	g.loaded = time.Now()
	g.relays = newRelays(g, log)
	g.offer = hello.App.offer(cfg)
	if err := g.offer.Check(); err != nil {
		return nil, err
	}
	return g, nil
}

// start calls the application's start. Workers can be forked afterwards.
func (g *generation) start(ctx context.Context, executor appExecutor, log *slog.Logger) error {
	g.parent.tell(command{Start: &executor})

	var failure appFailure
	select {
	case answer, answered := <-g.parent.started:
		for _, warning := range answer.Warnings {
			log.Warn("the import of the application has left connections open", "do", g.secrets.mask.Text(warning))
		}
		g.logUnsupported(log, answer.Unsupported)
		g.serve(answer.Pools)

		failure = answer.appFailure
		if !answered {
			failure.Error = "its process has ended"
		}
	case <-time.After(appLoadMax):
		failure.Error = errSilent.Error()
	case <-ctx.Done():
		return context.Cause(ctx)
	}

	if failure.Error != "" {
		return g.errorOf(failure, "cannot start the application "+g.offer.Module, "fix the code that runs when a worker starts")
	}
	return g.offer.Check()
}

// serve adds pools to the offer.
func (g *generation) serve(pools []string) {
	for _, pool := range pools {
		isServed := slices.Contains(g.offer.Pools, pool) || slices.Contains(g.offer.Pools, wire.AllPools)
		if !isServed {
			g.offer.Pools = append(slices.Clip(g.offer.Pools), pool)
		}
	}
}

// tryWorker starts a worker, and lets it exit. That worker takes no slot, since long runs may have all of them.
func (g *generation) tryWorker(ctx context.Context, cfg Config) error {
	ctx, cancel := context.WithTimeoutCause(ctx, appLoadMax, errSilent)
	defer cancel()

	w, err := g.startWorker(ctx, cfg, workerKey{level: LevelNone}, func() {})
	if err != nil {
		failure := appFailure{Error: cmp.Or(context.Cause(ctx), err).Error()}
		return g.errorOf(failure, "cannot start a worker of the application "+g.offer.Module, "fix its lifespan, whose output is in the log, or restart if it needs a port or a lock of the old code")
	}

	w.exit()
	return nil
}

// appError has one line, which the traceback follows.
type appError struct{ line, traceback string }

func (e *appError) Error() string { return strings.TrimSpace(e.line + "\n" + e.traceback) }

// Traceback lets the command line print it on lines of its own.
func (e *appError) Traceback() string { return e.traceback }

func (g *generation) errorOf(f appFailure, what, remedy string) error {
	cause := strings.Join(strings.Fields(g.secrets.mask.ErrorText(f.Error)), " ")
	return &appError{fmt.Sprintf("%s (%s): %s", what, cause, remedy), strings.TrimSpace(g.secrets.mask.ErrorText(f.Traceback))}
}

// has says whether this import has the task of an attempt, in the version that the leader expects.
func (g *generation) has(spec *wire.RunSpec) bool {
	_, found := slices.BinarySearch(g.offer.Tasks, spec.Task)
	return found && (spec.AppDigest == "" || spec.AppDigest == g.offer.Digest)
}

// close kills the workers that are left, and lets the application stop.
func (g *generation) close() {
	if g.parent != nil {
		g.parent.close()
	}
	_ = removeAll(g.dir)
}

// parentOutput logs what the parent process prints.
type parentOutput struct {
	lines splitter
	log   *slog.Logger
}

// Write implements io.Writer.
func (o *parentOutput) Write(text []byte) (int, error) {
	o.lines.write(time.Now(), text, func(line wire.LogLine) {
		if line.Text != "" {
			o.log.Info("the application printed outside of a run", "printed", line.Text)
		}
	})
	return len(text), nil
}
