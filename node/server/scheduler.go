package server

import (
	"context"
	"os"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/ops/reclaim"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service"
	"github.com/belfryhq/belfry/node/service/output"
	"github.com/belfryhq/belfry/node/service/verify"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/node/web/feed"
)

// padBytes is more than a file of the event stream holds.
const padBytes = 9_000_000

func (n *Node) startScheduler(ctx context.Context, stream membership.Stream) (err error) {
	live := feed.PublisherConfig{Prefix: n.cfg.Prefix, Publish: n.conn.Publish, Logger: n.cfg.Logger}
	live.Deliver = func(ctx context.Context, seq uint64, events []query.Event) ([]query.Event, error) {
		return query.DeliverAll(n.scheduler)(ctx, seq, events) // the scheduler exists before it offers a commit
	}
	if n.broker != nil {
		live.HasListener = n.broker.HasListener
	}
	publisher := feed.NewPublisher(live)
	publisher.Start()
	n.onStop(publisher.Stop)
	cfg := scheduler.Config{
		Node: n.cfg.name(), Process: n.process, Version: n.cfg.Version,
		Prefix: wire.Prefix(n.cfg.Prefix), Log: n.events.cached, Alone: n.cfg.Cluster == nil, Stream: stream.ID, LowWater: stream.LowWater, Bus: broker.Messenger{Conn: n.conn},
		Feed: publisher.Offer, Stored: n.reportStored, UsersChanged: n.logins.UsersChanged, Store: store.OnDisk(n.dir.Join(datadir.StoreDir)), Housekeeping: n.cfg.Idle, HeartbeatEvery: n.cfg.Idle, Site: n.site(), Logger: n.cfg.Logger,
		Purge: n.events.purge, CutGrace: n.cfg.CutGrace, PadBytes: padBytes, Room: n.disk.Spare, SecretsKey: n.secretsKey, Files: n.answerFile,
		Enqueue: n.enqueue, LoadsApp: n.loadsApp, ExecutorTimeout: n.cfg.ExecutorTimeout, Progress: n.reportProgress,
	}
	cfg.Roster, _ = os.ReadFile(n.dir.Join(datadir.RosterFile)) // without it, the node expects no executor
	cfg.SaveRoster = func(content []byte) error { return n.dir.Replace(datadir.RosterFile, content) }

	if n.cfg.Cluster == nil { // a cluster stores the last sequence in Raft: see checks.raiseLowWater
		acked, err := n.dir.OpenAckedSeq(n.cfg.Logger)
		if err != nil {
			return err
		}
		n.onStop(acked.Close)
		cfg.Acknowledged = acked.Raise
		cfg.LastAcknowledged = acked.Exact
	} else {
		cfg.EventLevel, cfg.Doubt = n.members.EventLevel, n.doubt
		cfg.Isolated = n.isolation.Isolated
		if n.broker != nil {
			cfg.MayHideExecutors = n.mayHideExecutors
		}
	}
	n.scheduler = scheduler.New(cfg)
	n.onStop(n.scheduler.Stop) // also if its start fails
	if err := n.openFiles(); err != nil {
		return err
	}
	if err := n.scheduler.Start(ctx); err != nil {
		return n.events.explainForeign(err)
	}
	n.metrics.Observe(n.scheduler)
	if n.cfg.Cluster != nil {
		return nil // the first leader writes the first event: see join
	}
	if err := n.members.StreamCreated(ctx, stream.ID); err != nil {
		return err
	}
	return n.dir.Update(func(i *datadir.Identity) { i.Served = true })
}

// doubt is scheduler.Config.Doubt. The scheduler starts before the node hears the others.
func (n *Node) doubt() (seq uint64, node string) {
	if keeper := n.keeper.Load(); keeper != nil {
		return keeper.Doubt()
	}
	return 0, ""
}

// startOutput starts the stream that keeps the output of functions.
func (n *Node) startOutput(ctx context.Context) (*output.Stream, error) {
	js, err := jetstream.New(n.conn)
	if err != nil {
		return nil, err
	}
	cfg := output.Config{Prefix: wire.Prefix(n.cfg.Prefix), Replicas: n.events.cfg.Replicas, KeepReplicas: n.replica != nil, Logger: n.cfg.Logger}
	if n.external != nil {
		cfg.Capacity = n.external.MaxStore()
	} else {
		cfg.Capacity, _, _ = disk.Size(n.cfg.DataDir) // the start has measured the same disk before
	}
	kept := output.Start(ctx, js, cfg)
	n.onStop(kept.Stop)
	return kept, nil
}

// startReclaimer starts what removes history that was cut from the node's files.
func (n *Node) startReclaimer(outputs *output.Stream) {
	cfg := reclaim.Config{
		Node: n.cfg.name(), Dir: n.dir, Scheduler: n.scheduler, Log: n.events.log, Output: outputs,
		EventStream: n.cfg.streams()[0], OutputStream: n.cfg.streams()[1], Erased: &n.erased, Every: n.cfg.Idle, Logger: n.cfg.Logger,
		Files: n.files, FileStream: filestream.Name(n.cfg.Prefix), FileSweeper: sweeperFunc(n.sweepErasedFiles),
	}
	if n.broker != nil {
		cfg.Streams = n.broker.Streams
	}
	n.life.Go(reclaim.New(cfg).Run)
}

// sweepErasedFiles waits for a backup, whose events may still name the files.
func (n *Node) sweepErasedFiles(ctx context.Context) error {
	if err := backup.CheckIdle(ctx, n.conn, n.cfg.Prefix); err != nil {
		return err
	}
	return n.fileKeeper.Sweep(ctx)
}

func (n *Node) startService(ctx context.Context) error {
	outputs, err := n.startOutput(ctx)
	if err != nil {
		return err
	}
	n.startReclaimer(outputs)
	n.keepLosses()
	n.watchSecretsKey()
	callers, err := n.nats.ServiceConn("api")
	if err != nil {
		return err
	}
	cfg := service.Config{
		Callers: callers, Node: n.conn, Listen: broker.Messenger{Conn: n.conn}.Listen, Prefix: wire.Prefix(n.cfg.Prefix), Name: n.cfg.serviceName(),
		Scheduler: n.scheduler, Log: n.events.cached, Version: n.cfg.Version, Logger: n.cfg.Logger, Status: n.fillStatus, Output: outputs, Site: n.site(),
		Logins: n.logins, PrivateInboxes: n.closed() && n.broker != nil, Judge: verify.Config{Command: n.cfg.Judge, Memory: n.cfg.VerifyMemory},
		SecretSource: nodeSecrets{n}, Losses: n.losses, MemberStatus: n.memberStatus, Settings: n.settings, Failed: n.isolation.NoteFailure, Budget: n.budget,
		BackupAttention: n.backupAttention, Files: n.fileKeeper, AuthOff: !n.closed(),
	}
	if n.cfg.OIDC != nil {
		cfg.Issuer = n.cfg.OIDC.Issuer
	}

	backups := backup.SenderConfig{
		Node: n.conn, Callers: callers, Prefix: n.cfg.Prefix, Stream: n.members.State().Stream.ID, Log: n.events.log, Store: n.dir.Store(), Logger: n.cfg.Logger,
		Closed: n.closed(),
	}
	if n.candidate != nil {
		cfg.Members = n.candidate.admin
	}
	if n.broker != nil {
		cfg.HasListener, backups.Streams = n.broker.HasListener, n.broker.Streams
	}
	sender := backup.NewSender(backups)
	n.onStop(sender.Stop)
	n.backups = n.newBackups(sender.Save, outputs)
	n.backupNotes = sender.Notes
	cfg.Backup = sender.Send
	if n.broker == nil {
		cfg.OfferBackup = sender.Offer
	}
	n.service = service.New(cfg)
	if err := n.service.Start(); err != nil {
		return err
	}
	n.onStop(n.service.Stop)
	n.metrics.ObserveAttention(n.service.Attention)
	n.metrics.ObservePools(n.service.PoolBacklogs)
	defer n.logins.Open(n.scheduler) // last, so that a caller who gets in finds a service
	if n.broker == nil {
		return nil // an external NATS sends a request to any node
	}
	n.onStop(n.broker.StopServing)
	return n.broker.ServeLocally()
}

// sweeperFunc adapts a function to reclaim.Config, which must stay comparable.
type sweeperFunc func(context.Context) error

// Sweep calls f.
func (f sweeperFunc) Sweep(ctx context.Context) error { return f(ctx) }

// enqueue implements scheduler.Config.Enqueue. Runs may begin before the service exists.
func (n *Node) enqueue(ctx context.Context, from command.RunningAttempt, item wire.Item) ([]byte, error) {
	if !n.phase.Started() {
		return nil, api.Errorf(api.Unavailable, "", "the node is starting: try again; nothing was stored")
	}
	return n.service.Enqueue(ctx, from, item)
}
