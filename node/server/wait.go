package server

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/ops/health"
)

const (
	// leaderTimeout bounds the wait for Raft's election in a single node.
	leaderTimeout = 10 * time.Second
	// retryPause is the pause between two attempts of a step that needs the NATS servers.
	retryPause = 250 * time.Millisecond
	// logWaitAfter is how long a step of the start may wait for other nodes before the node logs it.
	// An election takes less time.
	logWaitAfter = 10 * time.Second
)

// waits tells the operator what the start waits for, in the status of the node and in its log.
type waits struct {
	single bool // a single node waits for no other
	phase  *health.Phase
	log    *slog.Logger
}

// leader returns when Raft has a leader. Until then, a member of a cluster asks the others at each interval whether they run.
func (w waits) leader(ctx context.Context, members *membership.Cluster, interval time.Duration) error {
	w.phase.Electing(true)
	defer w.phase.Electing(false)
	if w.single {
		ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
		defer cancel()
		return members.WaitLeader(ctx)
	}
	peers := lifecycle.New()
	peers.Go(func(ctx context.Context) { w.phase.WatchPeers(ctx, members, interval) })
	err := members.WaitLeader(ctx) // no timeout: the other members may take long to start
	peers.Stop()
	if err == nil {
		w.phase.Waiting("")
	}
	return err
}

// retry repeats a step that needs a majority of the cluster's NATS servers, because they do not answer
// while they elect a leader. It returns when the step succeeds, or fails with an error that repeating cannot
// solve: see isFinal. A single node tries only once.
func (w waits) retry(ctx context.Context, step string, try func() error) error {
	if w.single {
		return try()
	}
	var last atomic.Value // the error of the last attempt, as text
	last.Store("no answer yet")
	done := w.logLong(step, func() (string, []any) {
		return "this node waits for more than half of the NATS servers: check that the other nodes run", []any{"error", last.Load()}
	})
	defer done()
	return clock.Until(ctx, retryPause, func() (bool, error) {
		err := try()
		if err == nil || isFinal(err) {
			return true, err
		}
		last.Store(err.Error())
		w.phase.Waiting(step + ": " + err.Error())
		return false, nil
	})
}

// finalError is an error after which waits.retry must not try again.
type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

func isFinal(err error) bool {
	_, final := errors.AsType[finalError](err)
	return final || errors.Is(err, eventlog.ErrDamaged) || errors.Is(err, eventstream.ErrSettings)
}

// during runs a step of the start that needs other nodes.
func (w waits) during(step, waitsFor string, run func() error) error {
	w.phase.Waiting(waitsFor)
	defer w.phase.Waiting("")
	done := w.logLong(step, func() (string, []any) {
		return "this node waits for other nodes: check that they run", []any{"waits_for", waitsFor}
	})
	defer done()
	return run()
}

// logLong logs regularly what a step waits for, until the step calls done. describe returns the text and the
// attributes of the log line.
func (w waits) logLong(step string, describe func() (text string, attrs []any)) (done func()) {
	log, logged := w.log.With("step", step), false
	life := lifecycle.New()
	life.Go(func(ctx context.Context) {
		for clock.Sleep(ctx, logWaitAfter) {
			logged = true
			text, attrs := describe()
			log.WarnContext(logging.Alarm("step "+step), text, attrs...) //nolint:sloglint // each step has its own constant
		}
	})
	return func() {
		life.Stop()
		if logged {
			log.InfoContext(logging.State("step "+step), "the start goes on")
		}
	}
}
