package leader

import (
	"context"
	"errors"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/clock"
)

// startingMax is how long a node that starts waits for other members that are starting, too. One of them may take long.
const startingMax = 30 * time.Second

// ErrRemoved says that this node is no longer a member, so it must stop deciding.
var ErrRemoved = errors.New("this node was removed from the cluster: to join again it needs an empty data directory, and another --name or --replace-lost")

// Keeper is one node's part in the choice of a leader.
type Keeper struct {
	cfg    Config
	life   *lifecycle.Life
	nodes  *nodes
	sender *sender
	links  *links
	// removed is closed when this node was removed. Stop must not close it: the node would note its removal on disk, and
	// never start again.
	removed chan struct{}
}

// New returns a Keeper that does nothing before Start.
func New(cfg Config) *Keeper {
	nodes := newNodes(cfg)
	return &Keeper{
		cfg: cfg, links: &links{}, life: lifecycle.New(), removed: make(chan struct{}), nodes: nodes,
		sender: &sender{cfg: cfg, nodes: nodes, sending: make(chan struct{}, 1)},
	}
}

// Start begins to send and receive heartbeats. From then on this node may lead, so the Scheduler must be running.
func (k *Keeper) Start() error {
	unsubscribe, err := k.cfg.Bus.Subscribe(k.cfg.heartbeatSubject(), k.nodes.receive)
	if err != nil {
		return err
	}
	k.life.Go(func(ctx context.Context) {
		<-ctx.Done()
		unsubscribe()
	})
	watch := newWatch(k.cfg, k.nodes)
	watch.holdClaims(true) // until the clock was checked: a machine may start with a wrong one
	k.sender.send()
	k.life.Go(func(ctx context.Context) {
		for clock.Sleep(ctx, k.cfg.Beat) {
			if watch.runOnce() != nil {
				k.cfg.Logger.Warn("this node was removed from the cluster, so it stops")
				close(k.removed)
				return
			}
			k.sender.send()
		}
	})
	k.life.Go(k.awaitStarting)
	return nil
}

// awaitStarting lets this node wait for the heartbeats of members that are starting, too. After a power cut of
// all members there is nobody else to compare its clock with. It returns when the clock was compared.
func (k *Keeper) awaitStarting(ctx context.Context) {
	for begun := time.Now(); time.Since(begun) < startingMax; {
		if !k.nodes.expect(k.cfg.Agreement.Peers(ctx)) || !clock.Sleep(ctx, k.cfg.Beat) {
			return
		}
	}
}

// Stop ends heartbeats. It does not hand over: call Leave before. It may be called twice, and without Start.
func (k *Keeper) Stop() { k.life.Stop() }

// Done is closed when this node was removed from the cluster: see ErrRemoved.
func (k *Keeper) Done() <-chan struct{} { return k.removed }

// Err is ErrRemoved once Done is closed, and nil before.
func (k *Keeper) Err() error {
	select {
	case <-k.removed:
		return ErrRemoved
	default:
		return nil
	}
}

// Status returns what this node knows now.
func (k *Keeper) Status() Status { return k.nodes.status() }

// Doubt returns the highest Condition.Doubt of all nodes, and whose it is.
func (k *Keeper) Doubt() (seq uint64, node string) {
	for _, n := range k.Status().Nodes {
		if n.Doubt > seq {
			seq, node = n.Doubt, n.Name
		}
	}
	return seq, node
}
