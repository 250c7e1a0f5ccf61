package membership

import (
	"context"
	"crypto/rand"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
)

// Cluster is this node's part in the cluster.
type Cluster struct {
	cfg  Config
	life *lifecycle.Life
	stop sync.Once // its steps have an order, and each Stop waits for the last one

	port         *port    // nil if this node does not listen
	network      *network // nil without a port
	store        *store
	fsm          *fsm
	raft         *raftNode
	leading      *leadership
	roster       *roster
	client       *client
	registration *registration
	changes      *changes
	formation    *formation

	lastEntry raft.Log // of the store when this process began
	wantsVote atomic.Bool
	old       atomic.Value // []string: see EventLevel
}

// Start starts this node's part in the cluster. It does not wait for a leader: see WaitLeader.
// With Config.Join or Expect, a node without a cluster first forms or joins one. Start then waits
// for the other nodes until ctx ends.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	c, err := open(cfg.WithDefaults())
	if err != nil {
		return nil, err
	}
	if err := c.begin(ctx); err != nil {
		c.shut(false)
		return nil, err
	}
	return c, nil
}

// open opens the port and the stores, and starts Raft.
func open(cfg Config) (*Cluster, error) {
	if !cfg.standalone() {
		cfg.Self.Start = rand.Text()
	}
	c := &Cluster{life: lifecycle.New(), fsm: new(fsm)}
	var err error
	if cfg.listens() {
		if c.port, err = listen(cfg); err != nil {
			return nil, err
		}
		cfg.Self.Raft = c.port.addr
	}
	c.cfg = cfg
	stored, _ := StoredState(cfg.Dir) // before the store is locked; openStore and Raft report damage
	if c.store, err = openStore(cfg); err != nil {
		c.port.close()
		return nil, err
	}
	last, _ := c.store.log.LastIndex() // Raft reports damage
	c.lastEntry = c.store.entry(last)
	c.roster = &roster{cfg: cfg, fsm: c.fsm, store: c.store, stored: stored}
	if c.port != nil {
		c.network = &network{cfg: cfg, port: c.port, roster: c.roster}
	}
	if c.raft, err = startRaft(cfg, c.life, c.store, c.fsm, c.network); err != nil {
		c.port.close()
		logFailure(cfg.Logger, "close the store", c.store.close())
		return nil, err
	}
	c.leading = newLeadership(c.life, c.raft)
	c.client = &client{cfg: cfg, cluster: c.roster.id}
	c.registration = newRegistration(cfg, c.roster, c.client, c.raft)
	c.changes = &changes{cfg: cfg, fsm: c.fsm, roster: c.roster, client: c.client, raft: c.raft}
	c.formation = &formation{cfg: cfg, roster: c.roster, client: c.client, raft: c.raft, registration: c.registration}
	return c, nil
}

// begin finds this node's cluster, and starts the work of a member.
func (c *Cluster) begin(ctx context.Context) error {
	var found outcome
	if c.port != nil {
		c.port.serve(c.network.admits, c.answer)
		if err := c.checkAdvertised(ctx); err != nil {
			return err
		}
		leaderless, err := c.registration.awaitAdmission(ctx)
		if err != nil {
			return err
		}
		c.network.takesPart.Store(true)
		if leaderless {
			c.life.Go(c.raft.electEarly)
		}
		if found, err = c.formation.form(ctx); err != nil {
			return err
		}
		c.life.Go(c.registration.keep)
		c.life.Go(c.watchReleases)
	}
	c.life.Go(c.leading.watch)
	c.life.Go(func(ctx context.Context) {
		c.Lead(ctx, func(ctx context.Context) {
			if !c.cfg.standalone() && c.registration.registerSelf(ctx, c.changes.admit) == nil {
				c.changes.reconcile(ctx)
			}
		})
	})
	if found == formed || c.raft.isOnlyMember() {
		c.raft.electSelf()
	}
	return nil
}

// Addr returns the address at which the other members reach this node, or the node's name
// with DontListen.
func (c *Cluster) Addr() string { return c.cfg.Self.Raft }

// State returns a copy of what the members agreed on, as far as this node knows. It is current on
// the leader after WaitLeader, and in the work of Lead. Otherwise it may lag.
func (c *Cluster) State() State { return c.fsm.State() }

// AskForVote tells the leader that this node is ready for a vote. So a joining node that fails to start does not weaken
// the cluster's quorum. Founders have a vote from the beginning.
func (c *Cluster) AskForVote() { c.wantsVote.Store(true) }

// HasVote tells whether a member has a vote, as far as this node knows.
func (c *Cluster) HasVote(name string) bool { return c.raft.hasVote(name) }

// Votes returns how many members have a vote, as far as this node knows.
func (c *Cluster) Votes() int { return len(c.raft.voters()) }

// Stop transfers leadership to another member, if there is one, and stops this node's part in the
// cluster. It does not wait for the work of Lead. It may be called again.
func (c *Cluster) Stop() { c.shut(true) }

func (c *Cluster) shut(transfer bool) {
	c.stop.Do(func() {
		c.life.End(lifecycle.ErrStopped)
		if transfer {
			c.raft.resign()
		}
		c.port.close() // not before the transfer: the next leader may need this node's vote
		logFailure(c.cfg.Logger, "stop raft", c.raft.shutdown())
		c.life.Stop()
		logFailure(c.cfg.Logger, "close the store", c.store.close())
	})
}

func logFailure(log *slog.Logger, step string, err error) {
	if err != nil {
		log.Warn("this node's part in the cluster did not stop cleanly: the next start repairs that", "step", step, "error", err)
	}
}
