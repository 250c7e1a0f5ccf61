package sim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service"
)

// stream is the incarnation of the simulated stream.
const stream = "01SIMULATION"

// node is a member of the simulated cluster. Its process may end and be replaced by another one.
type node struct {
	w    *World
	name string
	skew atomic.Int64 // of its clock, in nanoseconds
	// syncDelay is added to the appends of this node. The log has no replicas, so only the leader's disk counts.
	syncDelay delay

	mu       sync.Mutex
	procs    []*process // that run; a newer one replaces the others
	starting *process   // nil if no process is starting
	disk     *disk      // the next process gets what is synced on it
	backups  []*disk    // the disk at each start
}

// process is one process of a node.
type process struct {
	node      *node
	condition *condition
	disk      *disk
	*scheduler.Scheduler
	service     *service.Service
	serves      atomic.Bool // service is set
	stopService sync.Once
	cancelStart context.CancelFunc // ends a start that is under way
	keeper      *leader.Keeper     // sends heartbeats if plan.keepers is set
	leads       chan struct{}      // has room for one: full while the process works as the leader
}

// errCrash ends a process as kill -9 does.
var errCrash = errors.New("crash")

func (n *node) clock() time.Time { return time.Now().Add(time.Duration(n.skew.Load())) }

// process returns the newest running process, nil if there is none.
func (n *node) process() *process {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.procs) == 0 {
		return nil
	}
	return n.procs[len(n.procs)-1]
}

// replaced returns the running processes that a newer one has replaced.
func (n *node) replaced() []*process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.procs[:max(0, len(n.procs)-1)])
}

// startProcess starts a process of the node. It returns nil if that fails.
func (n *node) startProcess() *process {
	w := n.w
	c := w.newCondition(n.name)
	p := &process{node: n, condition: c, disk: n.nextDisk(), leads: make(chan struct{}, 1)}
	log, bus := w.log(n, c), w.net.endpoint(c)
	p.Scheduler = scheduler.New(scheduler.Config{
		Node: n.name, Process: c.name, Version: "sim", Log: log, Stream: stream,
		Bus: bus, Store: p.disk.dir(w.plan.storeMemory), SaveRows: w.plan.saveRows,
		Housekeeping: w.plan.scale, HeartbeatEvery: w.plan.scale, ExecutorTimeout: w.planted.executorTimeout,
		AuditEvery: 8, Enqueue: p.enqueue, Clock: n.clock, Logger: w.logger(n.name),
		CutGrace: w.plan.cutGrace, Purge: func(ctx context.Context, before uint64) error { return w.purge(ctx, c, before) },
	})
	w.raft.join(p, bus)
	ctx, cancel := context.WithDeadline(context.Background(), w.end())
	defer cancel()
	p.cancelStart = cancel
	n.mu.Lock()
	n.starting = p
	n.mu.Unlock()
	err := p.Start(ctx)
	if err == nil {
		err = p.serve(log)
	}
	if err == nil && w.plan.keepers {
		err = p.keeper.Start()
	}
	n.mu.Lock()
	if n.starting == p {
		n.starting = nil
	}
	if err == nil {
		n.procs = append(n.procs, p)
	}
	n.mu.Unlock()
	if err != nil {
		c.kill()
		p.Stop()
		if !errors.Is(err, errCut) && !errors.Is(err, errLog) && !errors.Is(err, context.Canceled) {
			w.fail("node %s does not start: %v", n.name, err)
		}
		return nil
	}
	if c.isCutOff() {
		p.crash() // it was killed while it started
	}
	go n.watchEnd(p)
	return p
}

// serve starts the service, which answers clients and other nodes.
func (p *process) serve(log eventlog.Log) error {
	w, name := p.node.w, p.node.name
	wire := w.net.endpoint(p.condition)
	p.service = service.New(service.Config{
		Name: name, Node: wire, Listen: wire.ListenMsg, Scheduler: p.Scheduler, Log: log, Logger: w.logger(name),
		Status: func(context.Context, *api.ClusterStatus) {},
	})
	p.serves.Store(true)
	return p.service.Start()
}

// Stop stops the process.
func (p *process) Stop() {
	p.stopService.Do(func() {
		if p.service != nil {
			p.service.Stop()
		}
	})
	p.Scheduler.Stop()
}

// watchEnd waits until a process ends. It fails the world if no fault ended the process.
func (n *node) watchEnd(p *process) {
	<-p.Done()
	n.forget(p)
	if err := p.Err(); err != nil && !errors.Is(err, errCrash) && !errors.Is(err, scheduler.ErrFenced) && !errors.Is(err, membership.ErrCopy) {
		n.w.fail("the process of node %s ended, although no fault ended it: %v", n.name, err)
	}
	p.condition.kill()
	p.keeper.Stop()
	p.Stop()
}

// forget removes a process that has ended.
func (n *node) forget(p *process) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.procs = slices.DeleteFunc(n.procs, func(q *process) bool { return q == p })
}

// crash ends all processes of a node as kill -9 does.
func (n *node) crash() {
	n.mu.Lock()
	procs, starting := slices.Clone(n.procs), n.starting
	n.mu.Unlock()
	if starting != nil {
		n.cutPower(starting)
		starting.condition.kill()
		starting.cancelStart()
	}
	for _, p := range procs {
		p.crash()
	}
}

func (p *process) crash() {
	p.node.cutPower(p)
	p.condition.kill()
	p.Fail(errCrash)
	<-p.Done()
	p.node.forget(p)
}

// ensureRunning starts a process if none runs. It tries until that succeeds.
func (n *node) ensureRunning() {
	for n.process() == nil && !n.w.isOverdue() {
		if n.startProcess() == nil {
			time.Sleep(n.w.plan.scale)
		}
	}
}

// logger writes to the output of the world.
func (w *World) logger(name string) *slog.Logger {
	if w.output == nil {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(w.output, &slog.HandlerOptions{Level: slog.LevelDebug})).With("node", name)
}

// log returns the log as a process sees it, with faults.
func (w *World) log(n *node, c *condition) eventlog.Log {
	slowness := func() time.Duration { return n.syncDelay.get() + 2*w.net.latency.get() }

	var log eventlog.Log = timedLog{lossyLog{w.store.With(c.faults(slowness)), c}, w.silences, c}
	if w.planted.log != nil {
		log = w.planted.log(n.name, log)
	}
	return log
}

// nextName returns a new name that begins with a prefix.
func (w *World) nextName(prefix string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.names[prefix]++
	return fmt.Sprintf("%s-%d", prefix, w.names[prefix])
}
