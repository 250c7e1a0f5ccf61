package server

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/ops/health"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/node/storage/replica"
)

// reopenAfter is for how long appends must fail before the node reopens the streams. It does that only if the
// disk was full and has room again.
const reopenAfter = 3 * time.Second

// measureIdles is after how many intervals of Config.Idle the node measures its data directory.
const measureIdles = 10

// checks look at the parts of a node that has started. They call fail if it cannot go on.
type checks struct {
	cfg       Config
	dir       *datadir.Dir
	disk      *disk.Space
	storage   *health.Storage
	health    *health.Monitor
	members   *membership.Cluster
	replica   *replica.Replica // nil in a single node, and with an external NATS
	broker    *broker.Broker   // nil with an external NATS
	scheduler *scheduler.Scheduler
	fail      func(error)

	// Only measured uses these.
	refusing string // why the scheduler refuses new work
	wasFull  bool   // the disk was full since the streams were opened
}

// watchParts ends the node when a part that it needs has failed.
func (c *checks) watchParts(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.scheduler.Done():
			c.fail(c.scheduler.Err())
			return
		case <-time.After(c.cfg.Idle):
		}
		if err := c.checkParts(); err != nil {
			c.fail(err)
			return
		}
	}
}

func (c *checks) checkParts() error {
	if err := c.dir.Present(); err != nil {
		return err
	}
	if err := c.storage.Err(); err != nil || c.replica == nil {
		return err
	}
	return c.replica.Check()
}

// raiseLowWater stores in Raft how long the event stream is, so that the members notice if it loses events.
func (c *checks) raiseLowWater(ctx context.Context) {
	raised := uint64(0)
	for clock.Sleep(ctx, lowWaterIdles*c.cfg.Idle) {
		seq := c.scheduler.LastSeq()
		if seq == raised || !c.members.IsLeader() || c.disk.Full() { // only the leader does it
			continue
		}
		if err := c.members.RaiseLowWater(ctx, c.members.State().Stream.ID, seq); err == nil {
			raised = seq
		} else if ctx.Err() == nil {
			c.cfg.Logger.Warn("the length of the event log could not be stored in Raft: trying again", "error", err)
		}
	}
}

// measured tells the scheduler to refuse new work while the disk is full. It is called after each measurement of the disk.
func (c *checks) measured(ctx context.Context) {
	if why := c.health.NoRoom(); why != c.refusing {
		c.scheduler.SetDiskFull(why)
		c.refusing = why
	}
	c.wasFull = c.wasFull || c.disk.Full()
	since := c.scheduler.Stats().UnknownSince()
	if c.cfg.Cluster != nil || !c.wasFull || c.disk.Full() || since.IsZero() || time.Since(since) < reopenAfter {
		return
	}
	// This must not happen on a full disk, because the server could not open the streams there. In a
	// cluster it is not necessary: the server stops storing streams, and that ends the node.
	c.cfg.Logger.Info("reopening the streams, because their disk was full")
	c.wasFull = false
	err := c.broker.Streams.Reopen(func() error { return c.dir.CheckStreams(ctx, c.members.State().Stream, c.cfg.Logger) })
	if err != nil {
		c.fail(err)
	}
}
