package server

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/storage/disk"
)

// probeDisk measures the disk of the streams until ctx ends. That folder may be a link to another disk.
func (n *Node) probeDisk(ctx context.Context) {
	file, err := disk.OpenProbeFile(n.dir.Store())
	if err != nil {
		n.cfg.Logger.Warn("the speed of the disk cannot be measured, so the status does not name a slow disk", "error", err)
		return
	}
	defer func() { _ = file.Close() }() // it has no content

	n.diskProbe.Run(ctx, file.Fsync, n.cfg.scaled(clock.DiskProbe), n.cfg.Logger)
}

// withDiskSpeed adds the speed of this node's disk to its heartbeat.
func (n *Node) withDiskSpeed(c leader.Condition) leader.Condition {
	speed := n.diskProbe.Speed()
	c.FsyncMicros = speed.Fsync.Microseconds()
	c.FsyncPeakMicros = speed.Peak.Microseconds()
	c.DiskSlow = speed.Slow
	return c
}

// addDiskSpeeds adds the speed of each living member's disk.
func (n *Node) addDiskSpeeds(st *api.ClusterStatus) {
	conditions := map[string]leader.Condition{}
	if keeper := n.keeper.Load(); keeper != nil {
		for _, member := range keeper.Status().Nodes {
			conditions[member.Name] = member.Condition
		}
	}
	conditions[n.cfg.name()] = n.withDiskSpeed(leader.Condition{})

	addDiskSpeeds(st, conditions)
}

// addDiskSpeeds makes a slow disk a note. A problem would fail "cluster status --check", although the node works.
func addDiskSpeeds(st *api.ClusterStatus, conditions map[string]leader.Condition) {
	for i := range st.Nodes {
		node := &st.Nodes[i]
		if !node.Alive {
			continue
		}

		condition := conditions[node.Name]
		node.FsyncMS = float64(condition.FsyncMicros) / 1000
		node.DiskSlow = condition.DiskSlow
		if !node.DiskSlow {
			continue
		}

		fsync := (time.Duration(condition.FsyncMicros) * time.Microsecond).Round(time.Millisecond)
		st.Notes = append(st.Notes, fmt.Sprintf("the disk of node %s is slow: an fsync takes %s, and should take under 10ms: "+
			"stop other heavy writers, or move its data directory to a faster disk; see belfry docs hardware", node.Name, fsync))
	}
}
