package exec

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/wire"
)

// Executor executes runs. Its connection needs only these rights: to publish the subjects
// announce, result, schedule and logs of its name, and to subscribe to the subjects run and exec
// of its name. See exec/wire.
type Executor struct {
	cfg     Config
	bus     Bus
	runtime Runtime

	mu      sync.Mutex // one Start or Stop at a time
	running bool
	session atomic.Pointer[session] // the last one that started
}

// New makes an executor. The caller closes the connection and the runtime, after Stop.
func New(cfg Config, nc *nats.Conn, runtime Runtime) (*Executor, error) {
	return NewOn(cfg, natsBus{nc}, runtime)
}

// NewOn is like New, but works on any Bus.
func NewOn(cfg Config, bus Bus, runtime Runtime) (*Executor, error) {
	cfg = cfg.WithDefaults()
	app, isApp := runtime.(application)
	if isApp {
		cfg.Slots = app.Slots()
		cfg.defaultSlots = 0
	}
	if err := cfg.Validate(); err != nil {
		return nil, err
	}

	if isApp {
		cfg.Pool = wire.AppPool
	}
	return &Executor{cfg: cfg, bus: bus, runtime: runtime}, nil
}

// Start subscribes to the executor's messages as a new incarnation. It returns once the server has
// the subscriptions. It does nothing if the executor runs already. ctx only limits the start.
func (e *Executor) Start(ctx context.Context) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.running {
		return nil
	}
	s, err := start(ctx, e.cfg, e.bus, e.runtime)
	if err != nil {
		return err
	}
	e.running = true
	e.session.Store(s)
	return nil
}

// Stop ends the incarnation:
//
//  1. It takes no more runs, and hands back the queued ones.
//  2. It gives running code Config.Grace to end, then stops it. A run with steps is handed back before its next step.
//  3. It waits up to Config.FlushMax for the last reports to be stored. See also Config.GraceForReports.
//
// When ctx ends, it stops running code at once and skips the last step. It does nothing if the
// executor does not run.
func (e *Executor) Stop(ctx context.Context) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.running {
		return nil
	}
	e.running = false
	return e.session.Load().stop(ctx)
}

// Joined is closed once the leader has asked for the state of this incarnation, and can
// give it runs. Call it after Start.
func (e *Executor) Joined() <-chan struct{} { return e.session.Load().receiver.joined }

// Ready says why this incarnation can take no runs, or returns nil. Busy slots and a reload are no reason. Call it after Start.
func (e *Executor) Ready() error { return e.session.Load().work.ready(time.Now()) }

// NameTaken is closed once it is certain that another live executor has this name. This
// one gets no runs, and should be stopped. Call it after Start.
func (e *Executor) NameTaken() <-chan struct{} { return e.session.Load().receiver.nameTaken }
