package server

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/storage/replica"
)

// staleStreamLeaderMax is how long a NATS server may accept appends after the stream has lost most of its copies.
const staleStreamLeaderMax = 30 * time.Second

// quorum counts the members that have a vote, by their last heartbeats.
type quorum struct {
	votes    int
	staying  int // alive, and not told to stop
	stopping int // alive, and told to stop
	stopped  int // gone after a planned stop

	leaderAlive bool
	external    bool // the log is on an external NATS
}

func (q quorum) isMajority(nodes int) bool { return nodes > q.votes/2 }

// stays says that results can be stored after the nodes that are stopping have gone.
func (q quorum) stays() bool { return q.isMajority(q.staying) }

// logMayOutlive says that the log may keep its own majority when the members lose theirs. The leader then continues to decide.
func (q quorum) logMayOutlive() bool { return q.external || q.votes > replica.Copies(q.votes) }

// mayStore says whether results can be stored now.
func (q quorum) mayStore() bool {
	return q.isMajority(q.staying+q.stopping) || q.logMayOutlive() && q.leaderAlive
}

// blocksRuns says that planned stops take the quorum away, or have done so. sinceStop is the time since a node was last stopping.
//
// The block must outlast those nodes. The leader would write claims into its own copy of the log, and the next start would
// commit them. Runs that never began would then count as lost, or fail.
func (q quorum) blocksRuns(sinceStop time.Duration) bool {
	switch {
	case q.stays():
		return false
	case q.stopping > 0:
		return true
	case q.stopped == 0, q.external:
		return false
	}
	return !q.logMayOutlive() || sinceStop < staleStreamLeaderMax
}

// quorum is that of a node that is stopping.
func (n *Node) quorum() quorum {
	if n.candidate == nil {
		return quorum{votes: 1, stopping: 1}
	}
	return n.candidate.quorum()
}

func (c *candidate) quorum() quorum {
	heard := map[string]leader.NodeStatus{}
	for _, node := range c.keeper.Status().Nodes {
		heard[node.Name] = node
	}

	q := quorum{leaderAlive: heard[c.scheduler.Leader()].Alive, external: c.streams == nil}
	for name := range c.members.State().Members {
		if !c.members.HasVote(name) {
			continue
		}

		q.votes++
		switch node := heard[name]; {
		case node.Alive && node.Leaving:
			q.stopping++
		case node.Alive:
			q.staying++
		case node.Leaving:
			q.stopped++
		}
	}
	return q
}

// watchShutdown keeps this node from starting runs while quorum.blocksRuns. The leader may be a node that stays.
func (c *candidate) watchShutdown(ctx context.Context) {
	var lastStop time.Time
	was := false
	for clock.Sleep(ctx, c.cfg.scaled(clock.NodeHeartbeat)) {
		q := c.quorum()
		if q.stopping > 0 {
			lastStop = time.Now()
		}

		is := q.blocksRuns(time.Since(lastStop))
		if is == was {
			continue
		}
		was = is

		c.scheduler.SetShuttingDown(is)
		if is {
			c.cfg.Logger.Info("no run starts, because too few nodes stay for a quorum", "staying", q.staying, "nodes", q.votes)
		} else {
			c.cfg.Logger.Info("the stop of other nodes no longer blocks runs")
		}
	}
}
