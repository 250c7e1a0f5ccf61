package standalone

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
)

// joinWarnAfter is how long Start waits for a node before it logs a warning. After that it waits on.
const joinWarnAfter = 10 * time.Second

// Process is one executor.
type Process struct {
	cfg   Config
	life  *lifecycle.Life
	undo  []func(context.Context) error // Stop calls them in reverse order
	ready string                        // see Ready

	readiness readiness

	appSlots int // Config.Executor.Slots without its default
}

// New makes a process. It does nothing until Start.
func New(cfg Config) (*Process, error) {
	appSlots := cfg.Executor.Slots
	cfg = cfg.WithDefaults()
	cfg.Executor.Variables = exec.NewVariables(cfg.Python.Env, cfg.Python.Secrets, cfg.ReadVariables, cfg.Logger)
	return &Process{cfg: cfg, life: lifecycle.New(), appSlots: appSlots}, cfg.Validate()
}

// Start finds Python, connects, and returns once a node has asked for the state of the executor.
// It waits for the node until ctx ends. After an error, call Stop to clean up.
func (p *Process) Start(ctx context.Context) error {
	// 1. Find problems of this machine before connecting.
	p.readiness.refuse("the executor is starting Python, or importing its application")
	if err := p.serveHealth(ctx); err != nil {
		return err
	}

	credentials, err := login(p.cfg)
	if err != nil {
		return err
	}
	runtime, offer, err := p.startRuntime(ctx)
	if err != nil {
		return err
	}

	// 2. Connect. The node may start later.
	p.readiness.refuse("the executor waits for a node")
	nc, err := connect(ctx, p.cfg, credentials)
	if err != nil {
		return err
	}
	p.onStop(func(context.Context) error { nc.Close(); return nil })

	// 3. Start the executor. From here on, it can get runs.
	executor, err := exec.New(p.cfg.Executor, nc, runtime)
	if err != nil {
		return err
	}
	if err := executor.Start(ctx); err != nil {
		return err
	}
	p.onStop(executor.Stop)
	if err := join(ctx, executor, p.cfg); err != nil {
		return err
	}
	p.readiness.follow(executor.Ready)

	cfg := p.cfg.Executor
	p.ready = fmt.Sprintf("name=%s %s python=%s nats=%s", cfg.Name, offer, runtime.Version(), credential.ShownAddresses(nc.ConnectedUrl()))

	// 4. End if another executor takes the name. This can happen after a node has restarted, if the other executor's
	// heartbeat reaches it first.
	p.life.Go(func(ctx context.Context) {
		select {
		case <-executor.NameTaken():
			p.life.End(nameTaken(cfg.Name))
		case <-ctx.Done():
		}
	})
	return nil
}

func (p *Process) onStop(undo func(context.Context) error) { p.undo = append(p.undo, undo) }

// join waits until a node has asked for the state of the executor.
func join(ctx context.Context, executor *exec.Executor, cfg Config) error {
	warn := time.NewTimer(joinWarnAfter)
	defer warn.Stop()
	for {
		select {
		case <-executor.Joined():
			return nil
		case <-executor.NameTaken():
			return nameTaken(cfg.Executor.Name)
		case <-warn.C:
			cfg.Logger.Warn("no node gives this executor runs yet: see that a node runs, and what its log says", "executor", cfg.Executor.Name)
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func nameTaken(name string) error {
	return fmt.Errorf("another executor named %s is alive: choose another name with --name, or stop that one", name)
}

// Reload rereads the variables and retires the warm workers, without interrupting a run. It logs its outcome. After an
// error nothing has changed. Any goroutine may call it, also during Start.
func (p *Process) Reload() error { return p.cfg.Executor.Variables.Reload() }

// Ready returns the text of the line "ready …". Call it after Start.
func (p *Process) Ready() string { return p.ready }

// Done is closed when the process has ended: by itself, or by Stop.
func (p *Process) Done() <-chan struct{} { return p.life.Done() }

// Err returns why the process ended by itself. It is nil before that, and after Stop.
func (p *Process) Err() error { return p.life.Err() }

// Stop stops everything that Start has started. Runs have the grace of the executor's Config to end.
// Stop may be called twice.
func (p *Process) Stop(ctx context.Context) error {
	p.readiness.refuse("the executor is stopping")
	p.life.Stop()

	var all error
	for i := len(p.undo) - 1; i >= 0; i-- {
		all = errors.Join(all, p.undo[i](ctx))
	}
	p.undo = nil
	return all
}
