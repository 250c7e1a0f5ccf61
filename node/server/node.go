package server

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/nats-io/nats.go"
	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/sys/machine"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/isolation"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/ops/health"
	"github.com/belfryhq/belfry/node/ops/metrics"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service"
	"github.com/belfryhq/belfry/node/service/budget"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/node/service/losses"
	"github.com/belfryhq/belfry/node/service/runfiles"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/node/storage/replica"
	"github.com/belfryhq/belfry/node/web"
)

// Node is everything in one process. Its fields are the parts, in the order in which they start.
type Node struct {
	cfg     Config
	process string // identifies this start of the node
	// localSecret is that of api.LocalAccess.
	localSecret string

	phase       *health.Phase
	waits       waits
	metrics     *metrics.Metrics
	variables   *exec.Variables
	secretsKey  *secretkey.Ring
	dir         *datadir.Dir
	key         clusterkey.Key // zero in an open Belfry
	logins      *login.Gate
	losses      *losses.Ledger
	isolation   *isolation.State
	budget      *budget.Budget
	nodeTLS     *tls.Config  // for connections between nodes; nil in an open Belfry
	cert        *certificate // nil if no port for callers speaks TLS
	disk        *disk.Space
	diskProbe   disk.Probe  // it does not run with an external NATS
	web         *web.Server // nil if the node does not listen
	members     *membership.Cluster
	replica     *replica.Replica // nil in a single node, and with an external NATS
	nats        connector        // broker or external
	broker      *broker.Broker   // nil with an external NATS
	external    *broker.External // nil with the embedded server
	conn        *nats.Conn       // the node's own
	storage     *health.Storage
	events      *eventStream
	scheduler   *scheduler.Scheduler
	files       *filestream.Stream
	fileKeeper  *runfiles.Keeper
	candidate   *candidate                    // nil in a single node
	keeper      atomic.Pointer[leader.Keeper] // the candidate's
	erased      atomic.Uint64                 // see reclaim.Config
	fileUsage   fileUsage
	forecast    *health.Forecast
	health      *health.Monitor
	executors   []*exec.Executor // none with Config.NoExec
	backupNotes func() []string  // set before the service starts
	backups     *backup.Schedule // nil without Config.BackupDir
	service     *service.Service

	app          *python.App     // nil without Config.App
	appVariables *exec.Variables // of its own, so that a reload of all executors imports it once
	appLoading   atomic.Bool     // from New until the executor of Config.App has joined
	appFailed    atomic.Bool     // its import or its start has failed, so the node stops

	refused bool // the start was refused before other nodes or callers relied on this one

	closers  []func() // Stop calls them in reverse order
	stopOnce sync.Once
	life     *lifecycle.Life // of the checks in the background: it ends when Stop begins
	failure  *lifecycle.Life // ends only when the node has failed after its start
}

// New returns a node that does nothing before Start.
func New(cfg Config) (*Node, error) {
	given := cfg.WithDefaults()
	cfg = given.withGeneration()
	n := &Node{
		cfg: cfg, process: ulid.Make().String(), localSecret: rand.Text(), phase: health.NewPhase(cfg.name(), cfg.external() != nil), disk: disk.New(cfg.DataDir, cfg.Logger),
		life: lifecycle.New(), failure: lifecycle.New(), losses: losses.NewLedger(), isolation: isolation.NewState(),
		budget: budget.ForHeap(min(machine.Memory(), debug.SetMemoryLimit(-1))), // -1 only reads the limit
	}
	n.waits = waits{single: cfg.Cluster == nil, phase: n.phase, log: cfg.Logger}
	n.metrics = n.newMetrics()
	n.variables = exec.NewVariables(cfg.FunctionEnv, cfg.FunctionSecrets, cfg.ReadVariables, cfg.Logger)
	n.appVariables = exec.NewVariables(cfg.FunctionEnv, cfg.FunctionSecrets, cfg.ReadVariables, cfg.Logger.With("executor", wire.AppExecutorName(cfg.name())))
	n.appLoading.Store(cfg.hasApp())
	n.secretsKey = cfg.newSecretsRing()
	return n, given.Validate()
}

// Start starts the node, and returns when it answers callers and runs Config.App. After an error, call Stop to stop the
// parts that were started.
func (n *Node) Start(ctx context.Context) error {
	err := n.start(ctx)
	if err == nil || errors.Is(err, ErrRenamed) {
		return err
	}
	if expelled := n.expulsion(); expelled != nil {
		noteRemoval(n.dir, expelled, n.cfg.Logger)
		return expelled
	}
	n.refused = ctx.Err() == nil && !n.reliedOn(err)
	return err
}

// expulsion says why the cluster has removed or refused this node, whose start has failed. It is nil if that is not the reason.
func (n *Node) expulsion() error {
	switch {
	case n.candidate != nil:
		return n.candidate.expulsion()
	case n.members != nil:
		return n.members.Expulsion()
	}
	return nil
}

// reliedOn says whether other nodes or callers may rely on this node, although its start has failed with err. They
// do not if it found no cluster. They also do not if it is the only member and has stored nothing on its external NATS.
func (n *Node) reliedOn(err error) bool {
	if n.members == nil {
		return false
	}
	if n.external == nil || n.cfg.origin() != "" || n.scheduler != nil && !errors.Is(err, scheduler.ErrForeign) {
		return true
	}
	members := n.members.State().Members
	_, known := members[n.cfg.name()]
	return !known || len(members) > 1
}

func (n *Node) start(ctx context.Context) error {
	// 1. Lock the data directory, and check that it has everything that was acknowledged. Until then
	// nothing in it changes.
	if err := n.openDirectory(ctx); err != nil {
		return err
	}

	// 2. Check everything that can fail on this machine, before the other members rely on this node: a
	// port that is taken, a full disk, no Python, an external NATS with the wrong settings.
	runtime, err := n.prepareMachine(ctx)
	if err != nil {
		return err
	}

	// 3. Start Raft. It knows the members, and whether there ever was an event stream.
	if ctx, err = n.startMembership(ctx); err != nil {
		return err
	}
	if err := n.waitFormerRemoved(ctx); err != nil {
		return err
	}

	// 4. Start NATS, and open the event stream in it. A restore fills it first.
	if err := n.startNATS(ctx); err != nil {
		return err
	}
	n.events = n.newEventStream()
	if err := n.bringStream(ctx); err != nil {
		return err
	}
	stream, err := n.events.open(ctx)
	if err != nil {
		return err
	}
	n.events.cached = eventlog.NewCached(n.events.log)

	// 5. From here on, earlier releases can no longer use the data directory. Start the scheduler. It reads the
	// events, and decides while this node leads the cluster.
	if err := n.events.prepare(ctx, stream); err != nil {
		return err
	}
	if err := n.adoptPrepared(ctx); err != nil {
		return err
	}
	if err := n.startScheduler(ctx, stream); err != nil {
		return err
	}
	n.watchHealth()

	// 6. Start the node's own executor. It uses the same messages as any other.
	if err := n.startExecutor(ctx, runtime); err != nil {
		return err
	}

	// 7. Answer callers, on NATS and on HTTP.
	if err := n.startService(ctx); err != nil {
		return err
	}
	if err := n.serveAPI(); err != nil {
		return err
	}

	// 8. Tell the other members that this node is ready. From now on they rely on it, and it may lead.
	if err := n.join(ctx); err != nil {
		return err
	}
	if err := n.finishReplacement(ctx); err != nil {
		return err
	}
	n.phase.Serve()
	n.adviseFirstLogin()
	n.members.AskForVote()
	n.startChecks()
	n.life.Go(n.runBackups)
	n.life.Go(n.sweepFiles)

	// 9. Import and start the application. The node accepts its tasks meanwhile, also from its startup code.
	return n.startApp(ctx)
}

// prepareMachine is the second step of start. The runtime is nil with Config.NoExec.
func (n *Node) prepareMachine(ctx context.Context) (exec.Runtime, error) {
	if err := n.prepareLogins(); err != nil {
		return nil, err
	}
	n.checkProvider(ctx)
	if err := n.openPorts(); err != nil {
		return nil, err
	}
	if n.cfg.external() == nil {
		if err := n.disk.CheckStart(); err != nil {
			return nil, err
		}
	}

	runtime, err := n.startPython()
	if err != nil {
		return nil, err
	}

	// A new member that exits for a broken import could cost its cluster the quorum.
	if n.cfg.hasApp() && n.cfg.Cluster != nil && !n.dir.Identity.Member {
		if err := n.loadApp(ctx); err != nil {
			return nil, err
		}
	}

	n.reportClusterWait(true)
	if err := n.connectExternal(ctx); err != nil {
		return nil, err
	}
	if err := n.checkOrigin(ctx); err != nil {
		return nil, err
	}
	return runtime, nil
}

func (n *Node) newEventStream() *eventStream {
	events := &eventStream{
		node: n.cfg, cfg: n.cfg.eventStream(n.external), external: n.external, conn: n.conn, dir: n.dir, members: n.members, waits: n.waits,
	}
	if n.replica != nil {
		events.cfg.Replicas = replica.Copies(n.members.Votes())
	}
	return events
}

// watchHealth creates what tells callers and the other members how this node is.
func (n *Node) watchHealth() {
	var growing []string
	if n.broker != nil {
		growing = []string{broker.StreamDir(n.dir.Store(), n.cfg.streams()[0]), n.dir.Join(datadir.StoreDir)}
	}
	forecast := health.NewForecastWithBackups(n.dir.Path, n.disk, n.backupsOnDataDisk, growing...)
	n.forecast = forecast
	n.watchFiles()
	n.metrics.ObserveDisk(forecast.Bytes, forecast.Left)
	n.life.Go(func(ctx context.Context) { forecast.Run(ctx, n.scheduler, measureIdles*n.cfg.Idle) })
	local := health.NewLocal(n.storage, n.disk, n.scheduler, forecast, n.erased.Load)
	cfg := health.Config{Phase: n.phase, Local: local, Members: n.members, Isolation: n.isolation}
	if n.broker != nil {
		cfg.Servers = n.broker.Peers
	}
	if n.cfg.Cluster != nil {
		n.candidate = n.newCandidate(local)
		cfg.Keeper = n.candidate.keeper
		n.keeper.Store(cfg.Keeper)
	}
	n.health = health.New(cfg)
}

// startChecks starts the checks that run in the background until the node stops.
func (n *Node) startChecks() {
	c := &checks{
		cfg: n.cfg, dir: n.dir, disk: n.disk, storage: n.storage, health: n.health, members: n.members, replica: n.replica, broker: n.broker,
		scheduler: n.scheduler, fail: n.failure.End,
	}
	n.life.Go(c.raiseLowWater)
	n.life.Go(c.watchParts)
	if n.cfg.Cluster != nil {
		n.life.Go(func(ctx context.Context) { n.health.WatchJoiners(ctx, n.cfg.Idle) })
	}
	if n.external == nil {
		n.disk.Start(n.cfg.Idle, c.measured)
		n.onStop(n.disk.Stop)
		n.life.Go(n.probeDisk)
		return
	}
	n.life.Go(func(ctx context.Context) {
		if err := n.events.scrub(ctx); err != nil {
			n.scheduler.Fail(err)
		}
	})
}

// onStop adds a function that Stop calls. Stop calls the one that was added last first.
func (n *Node) onStop(closer func()) { n.closers = append(n.closers, closer) }

// Stop lets the runs in progress finish, then stops the parts of the node in reverse order. If ctx ends first,
// it returns the error of ctx. It may be called twice.
func (n *Node) Stop(ctx context.Context) (err error) {
	n.stopOnce.Do(func() {
		n.phase.Stop()
		n.life.End(lifecycle.ErrStopped)
		down := make(chan struct{})
		go func() {
			defer close(down)
			n.life.Stop()
			n.windDown(ctx)
			for _, closer := range slices.Backward(n.closers) {
				closer()
			}
		}()
		select {
		case <-down:
		case <-ctx.Done():
			err = fmt.Errorf("the node did not stop in time: %w", ctx.Err())
		}
	})
	return err
}

// Done is closed when the node has failed after its start: see Err. The caller must still call Stop, which
// has another node lead.
func (n *Node) Done() <-chan struct{} { return n.failure.Done() }

// Err returns why the node has failed, or nil if it has not.
func (n *Node) Err() error { return n.failure.Err() }

// Status returns the status of this node and its cluster, as far as it knows. It works even while the node
// starts or cannot reach the others.
func (n *Node) Status(ctx context.Context) api.ClusterStatus {
	if n.phase.Started() {
		return n.service.Status(ctx)
	}
	return n.phase.Status()
}

// Reload rereads the variables and retires the warm workers, without interrupting a run. It logs its outcome. After an
// error nothing has changed. Any goroutine may call it, also during Start.
//
// It first imports Config.App again. The traceback of a failed import follows the first line of the error.
func (n *Node) Reload() error {
	if n.cfg.hasApp() {
		if err := n.appVariables.Reload(); err != nil {
			return err
		}
	}
	return n.variables.Reload()
}

// Ready returns the text of the line "ready …": the addresses at which callers reach the node.
func (n *Node) Ready() string {
	if n.cfg.DontListen {
		return fmt.Sprintf("data=%s", n.cfg.DataDir)
	}
	return fmt.Sprintf("nats=%s http=%s raft=%s data=%s", n.nats.ClientURL(), n.web.URL(), n.members.Addr(), n.cfg.DataDir)
}

// CallerConn connects a program that embeds the node to its API, within the process. client.New makes a
// client from the connection. Stop closes it. CallerConn works only after Start and before Stop.
func (n *Node) CallerConn(name string) (*nats.Conn, error) { return n.nats.CallerConn(name) }

// ExecutorConn connects an executor that has the node's name, within the process. It is for a program that
// sets Config.NoExec and has its own executor. Otherwise it is like CallerConn.
func (n *Node) ExecutorConn() (*nats.Conn, error) { return n.nats.ExecutorConn(n.cfg.name()) }
