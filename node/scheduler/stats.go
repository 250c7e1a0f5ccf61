package scheduler

import (
	"sync/atomic"
	"time"
)

// Stats counts what a scheduler did since its start. It is safe for concurrent use.
type Stats struct {
	Events, Commits, CommitBytes atomic.Uint64
	Refusals, Sent, VoidReports  atomic.Uint64
	LastSeq, Messages, Bytes     atomic.Uint64
	Examined                     atomic.Uint64 // due runs that were compared with the executors
	SlowTurns                    atomic.Uint64
	Doubt                        atomic.Uint64 // see projection.State.Doubt
	Replicas                     atomic.Int64
	StallMaxNanos, Stalls        atomic.Int64 // of the loop, by checkpoints
	TurnMaxNanos                 atomic.Int64
	rebuilding                   atomic.Bool            // the store has failed, and is built anew
	inMemory                     atomic.Bool            // see Scheduler.CheckStore
	unknownSince                 atomic.Int64           // Unix milliseconds; 0: every outcome is known
	logAnswered                  atomic.Int64           // Unix milliseconds: when the stream was last asked and answered
	unserved                     atomic.Pointer[string] // pools in which runs wait and no executor is alive

	missingTasks atomic.Pointer[string] // see checkTasks
	history      atomic.Pointer[error]  // see Scheduler.CheckHistory
	clock        atomic.Pointer[clockBehind]
}

// UnknownSince is since when the outcome of an append has been unknown. It is zero if all outcomes
// are known.
func (t *Stats) UnknownSince() time.Time {
	if since := t.unknownSince.Load(); since != 0 {
		return time.UnixMilli(since)
	}
	return time.Time{}
}

// ClockBehind is how far the node's clock is behind the event log: see Scheduler.CheckClock. It is 0 if
// all is well.
func (t *Stats) ClockBehind() time.Duration {
	if c := t.clock.Load(); c != nil {
		return c.by
	}
	return 0
}

// Stats are the live counters.
func (s *Scheduler) Stats() *Stats { return s.stats }

// LastSeq is the sequence of the last message that is known to be stored.
func (s *Scheduler) LastSeq() uint64 { return s.stats.LastSeq.Load() }

// stalled notes for how long a checkpoint stopped the loop, which alone calls it.
func (t *Stats) stalled(d time.Duration) {
	t.Stalls.Add(1)
	t.StallMaxNanos.Store(max(int64(d), t.StallMaxNanos.Load()))
}
