package server

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/clock"
)

// resultsPoll is the pause between two counts of the open attempts.
const resultsPoll = 50 * time.Millisecond

// windDown is the first phase of a stop. The node fails /readyz, and still serves requests, stores events and may lead:
//
//  1. It tells the other nodes, and hands over if one of them stays.
//  2. Its own executor finishes its runs.
//  3. If no quorum would be left without this node, it stays until the results of all executors are stored.
//  4. It closes the HTTP port.
//
// Without the third step, idle nodes would leave at once, and a busy one could not store its results.
func (n *Node) windDown(ctx context.Context) {
	if !n.phase.Started() || n.Err() != nil {
		return
	}
	began := time.Now()

	if n.candidate == nil {
		n.scheduler.SetShuttingDown(true)
	} else {
		n.candidate.leave()
	}

	n.stopExecutors()

	if n.candidate != nil {
		// Nodes that got their signal at the same moment must hear of each other. Load balancers see /readyz meanwhile.
		clock.Sleep(ctx, time.Until(began.Add(n.cfg.Idle)))
	}
	if !n.appLoading.Load() { // else the runs of other executors would delay the error of a broken import by the grace
		n.awaitResults(ctx, began.Add(n.cfg.grace()))
	}

	if n.web != nil {
		n.web.ClosePort()
	}
}

// awaitResults returns when no result depends on this node any more, or its grace is over. It stays a little longer for
// executors that are stopping, too: they end their code at about that time, and report it.
func (n *Node) awaitResults(ctx context.Context, graceEnd time.Time) {
	ctx, cancel := context.WithDeadline(ctx, graceEnd.Add(wire.LastReportsWait))
	defer cancel()

	lastQuorum := time.Now()
	for logged := false; n.Err() == nil; logged = true {
		q := n.quorum()
		if q.mayStore() {
			lastQuorum = time.Now()
		}
		// On a busy machine heartbeats pause, so the quorum counts as lost only after some time.
		if q.stays() || time.Since(lastQuorum) > leaderIdles*n.cfg.Idle {
			return
		}

		open, stopping, err := n.scheduler.OpenAttempts(ctx)
		if err != nil || open == 0 {
			return
		}
		if stopping == 0 && time.Now().After(graceEnd) {
			n.cfg.Logger.Info("the grace is over: executors keep the results of their runs until the nodes are back", "runs", open)
			return
		}

		if !logged {
			n.cfg.Logger.Info("this node stops when the results of the runs in progress are stored", "runs", open, "grace", n.cfg.grace())
		}
		if !clock.Sleep(ctx, resultsPoll) {
			return
		}
	}
}
