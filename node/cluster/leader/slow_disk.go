package leader

import (
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/clock"
)

const (
	// slowerBy is how many times as long as another node's the leader's fsync must take for a handover.
	slowerBy = 4
	// slowerThanPeakBy is the same for that node's worst figure of the last minutes.
	slowerThanPeakBy = 2
	// slowBeats is clock.DiskHandover in beats.
	slowBeats = clock.DiskHandover / clock.NodeHeartbeat
)

// withFasterDisk returns those of the candidates whose disks are much faster than this node's slow disk is now, and were
// faster throughout the last minutes. So a node that has handed over does not get the leadership back when its disk has a
// good moment.
func (n *nodes) withFasterDisk(candidates []string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()

	own := n.detector.last[n.cfg.Node]
	return slices.DeleteFunc(candidates, func(candidate string) bool {
		other := n.detector.last[candidate]
		if !own.DiskSlow || other.FsyncPeakMicros == 0 {
			return true
		}
		return own.FsyncMicros < slowerBy*other.FsyncMicros || own.FsyncMicros < slowerThanPeakBy*other.FsyncPeakMicros
	})
}

// slowDisksLast moves the nodes whose disks were slow in the last minutes behind the others.
func (n *nodes) slowDisksLast(names []string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()

	var fast, slow []string
	for _, name := range names {
		if n.detector.last[name].FsyncPeakMicros >= clock.DiskSlow.Microseconds() {
			slow = append(slow, name)
		} else {
			fast = append(fast, name)
		}
	}
	return append(fast, slow...)
}

// diskCheck hands over when this leader's disk is much slower than that of another node. The streams follow the leader.
// A slow disk is no fault in the sense of Config.Ready: if all disks are slow, the nodes must still take over from each other.
type diskCheck struct {
	slowSince time.Time // zero while no node is much faster
	notBefore time.Time
}

func (c *diskCheck) runOnce(ctx context.Context, k *Keeper) {
	own, needed := k.cfg.secretKeys()
	if !containsAll(own, needed) {
		needed = nil // a node without the keys is no worse than this one
	}

	// withKeys leaves out the nodes that would hand back for a key or a link.
	faster := k.nodes.withFasterDisk(k.nodes.withKeys(k.Fit(), needed))
	if len(faster) == 0 {
		c.slowSince = time.Time{}
		return
	}

	now := time.Now()
	if c.slowSince.IsZero() {
		c.slowSince = now
	}
	if now.Sub(c.slowSince) < slowBeats*k.cfg.Beat || now.Before(c.notBefore) {
		return
	}

	// The open commits need some fsyncs, so the limit is long.
	handing, cancel := context.WithTimeout(ctx, pauseBeatsMax*k.cfg.Beat)
	defer cancel()

	k.cfg.Logger.Warn("this node's disk is much slower than that of another node, so it hands over the leadership")
	err := k.HandOver(handing, faster)
	c.notBefore = time.Now().Add(pauseBeatsMax * k.cfg.Beat) // each attempt stops all decisions for a moment

	if err != nil && ctx.Err() == nil {
		k.cfg.Logger.Warn("this node leads the cluster with a slow disk, as no other node takes over: trying again", "error", err)
	}
}
