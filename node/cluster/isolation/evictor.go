package isolation

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
)

const (
	// stayMax is how long a connection or a request may stay at an isolated node. A request takes up to 4 s there, so
	// cluster.status gets its answer on a new connection.
	stayMax = 6 * time.Second
	// replyPause lets a caller read its error before the connection closes. The Go client retries after 50 ms at the earliest.
	replyPause = 20 * time.Millisecond
	// evictionsMax is how often an executor is sent away before it may stay. Its next address may lead to the same node:
	// it knows the node by name and by IP address, or a load balancer chooses.
	evictionsMax = 4
)

// evictor closes connections during one isolation.
//
//   - An executor leaves at once, so that the leader hears it again before it gives up its runs.
//   - A caller leaves right after a request has failed. Before that, the outcome of the request would become unknown.
//   - Any other client leaves after stayMax, also an executor that keeps coming back.
type evictor struct {
	cfg   Config
	begun time.Time
	// evicted has the executors that were sent away within stayMax, by name.
	evicted map[string]evictions
}

// evictions says how often an executor was sent away in a row, and when last.
type evictions struct {
	count int
	last  time.Time
}

func newEvictor(cfg Config) *evictor {
	return &evictor{cfg: cfg, begun: time.Now(), evicted: map[string]evictions{}}
}

func (e *evictor) run(ctx context.Context) {
	e.takeFailures() // of an earlier isolation

	for failed := map[string]bool{}; ctx.Err() == nil; failed = e.awaitFailures(ctx) {
		e.runOnce(failed)
	}
}

// awaitFailures waits for up to a beat, and returns the inboxes of the callers whose requests have failed meanwhile.
func (e *evictor) awaitFailures(ctx context.Context) map[string]bool {
	select {
	case inbox := <-e.cfg.State.failures:
		failed := e.takeFailures()
		failed[inbox] = true
		clock.Sleep(ctx, replyPause)
		return failed
	case <-time.After(e.cfg.Beat):
	case <-ctx.Done():
	}
	return nil
}

func (e *evictor) takeFailures() map[string]bool {
	failed := map[string]bool{}
	for range len(e.cfg.State.failures) {
		failed[<-e.cfg.State.failures] = true
	}
	return failed
}

func (e *evictor) runOnce(failed map[string]bool) {
	now := time.Now()
	var overdue time.Time // what began before has stayed too long
	if now.Sub(e.begun) >= stayMax {
		overdue = now.Add(-stayMax)
	}

	e.cfg.State.endRequests(overdue)
	if e.cfg.Server == nil {
		return
	}

	clients, err := e.cfg.Server.RemoteClients()
	if err != nil {
		e.cfg.Logger.Warn("this node could not send its clients to other nodes: trying again", "error", err)
		return
	}

	maps.DeleteFunc(e.evicted, func(_ string, past evictions) bool { return now.Sub(past.last) >= stayMax })
	for _, client := range clients {
		if !e.mustLeave(client, failed, overdue) {
			continue
		}

		if client.Executor != "" {
			e.evicted[client.Executor] = evictions{count: e.evicted[client.Executor].count + 1, last: now}
		}
		e.cfg.Server.Disconnect(client.ID)
	}
}

func (e *evictor) mustLeave(client broker.RemoteClient, failed map[string]bool, overdue time.Time) bool {
	if client.Executor != "" {
		return e.evicted[client.Executor].count < evictionsMax
	}

	hasFailed := slices.ContainsFunc(client.Subjects, func(subject string) bool { return failed[inboxOf(subject)] })
	return hasFailed || client.Since.Before(overdue)
}
