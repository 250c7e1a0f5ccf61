package leader

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

const (
	// cutBeats is how many beats a link must look cut before it counts. Routes come back one after the other.
	cutBeats = 3
	// After a handover because of the network, the next one waits: pauseBeats at first, then twice as long each time, up to
	// pauseBeatsMax. An attempt stops all decisions for a moment, and the next leader may be cut off as well.
	pauseBeats    = 20
	pauseBeatsMax = 240
)

// hears returns the nodes whose heartbeats have just arrived, sorted. The limit is shorter than the timeout. So when one
// node takes a killed one for dead, no other node still claims to hear it.
func (n *nodes) hears() []string {
	n.mu.Lock()
	defer n.mu.Unlock()

	now := time.Now()
	return slices.DeleteFunc(n.detector.living(now), func(name string) bool {
		return now.Sub(n.detector.last[name].at) > n.detector.gapMax
	})
}

// noteLinks notes since when this node misses the heartbeats of nodes that others hear.
func (n *nodes) noteLinks() {
	n.mu.Lock()
	defer n.mu.Unlock()

	now := time.Now()
	before := n.cutSince
	n.cutSince = map[string]time.Time{}
	if !n.detector.reliable(now) {
		return
	}

	for _, witness := range n.detector.living(now) {
		for _, name := range n.detector.last[witness].Hears {
			if n.detector.alive(name, now) {
				continue
			}

			since, known := before[name]
			if !known {
				since = now
			}
			n.cutSince[name] = since
		}
	}
}

// unreachable is Status.Unreachable. The caller holds the lock.
func (n *nodes) unreachable(now time.Time) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(n.cutSince)), func(name string) bool {
		return now.Sub(n.cutSince[name]) < cutBeats*n.cfg.Beat
	})
}

// betterConnected returns those of the candidates that hear all nodes that this one hears, and more.
func (n *nodes) betterConnected(candidates []string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()

	now := time.Now()
	living := n.detector.living(now)
	unreachable := n.unreachable(now)
	return slices.DeleteFunc(candidates, func(candidate string) bool {
		hears := func(name string) bool { return slices.Contains(n.detector.last[candidate].Hears, name) }
		misses := func(name string) bool { return !hears(name) }
		return slices.ContainsFunc(living, misses) || !slices.ContainsFunc(unreachable, hears)
	})
}

// links hands over when the network keeps this leader from its work. Only Keeper.Lead uses it, one term after the other.
type links struct {
	pause     time.Duration // after the last attempt; 0 if the network has been whole since
	notBefore time.Time
}

// runOnce hands over if another node is better connected.
func (l *links) runOnce(ctx context.Context, k *Keeper) {
	isolated := k.cfg.Isolated != nil && k.cfg.Isolated()
	better := k.nodes.betterConnected(k.Fit())
	if !isolated && len(better) == 0 {
		l.pause = 0
		return
	}
	if l.pause > 0 && time.Now().Before(l.notBefore) {
		return
	}

	var err error
	if len(better) > 0 {
		// NATS passes a message over one route only. So the executors of an unreachable node would get no runs.
		handing, cancel := context.WithTimeout(ctx, pauseBeats*k.cfg.Beat)
		err = k.HandOver(handing, better)
		cancel()
	} else {
		err = k.resign(ctx)
	}

	l.pause = min(max(2*l.pause, pauseBeats*k.cfg.Beat), pauseBeatsMax*k.cfg.Beat)
	l.notBefore = time.Now().Add(l.pause)

	switch {
	case err == nil:
		k.cfg.Logger.Warn("this node cannot reach all other nodes, so another one leads the cluster: check the network")
	case ctx.Err() == nil:
		k.cfg.Logger.Warn("this node cannot reach all other nodes, and no other node takes over: check the network", "error", err)
	}
}

// resign makes a member the leader that this node reaches through Raft alone. Raft itself sees no reason for an election.
// Unlike Keeper.HandOver, it does not wait for open commits: this node cannot store them.
func (k *Keeper) resign(ctx context.Context) error {
	leaving := k.cfg.Agreement.State().Leaving

	err := fmt.Errorf("%w: no other node answers", membership.ErrRefused)
	for _, peer := range k.cfg.Agreement.Peers(ctx) {
		_, sameSide, _ := k.nodes.lookUp(peer.Name)
		if sameSide || peer.Name == k.cfg.Node || !peer.Answers || leaving[peer.Name] {
			continue
		}

		err = k.cfg.Agreement.Transfer(ctx, peer.Name)
		if !errors.Is(err, membership.ErrRefused) {
			break
		}
	}
	return err
}
