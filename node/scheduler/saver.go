package scheduler

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/belfryhq/belfry/projection"
)

const (
	// saveBytes is from how many bytes of events and rows on a checkpoint is cut. See also Config.SaveRows.
	saveBytes = 4 << 20
	// saveAfter is after how many intervals of Config.Housekeeping smaller changes are saved.
	saveAfter = 3
	// unsavedMax is how many checkpoints' worth of changes may wait for the store before the loop takes no more.
	unsavedMax = 4
)

// checkpoints are on their way into the store. The decider's lock guards them.
type checkpoints struct {
	queue []*projection.Checkpoint // the oldest first. One waits until its commit is stored
	cut   uint64                   // the sequence of the last one that was cut
	cutAt time.Time
	// saved is the sequence up to which the store has everything. changed is closed and replaced when it changes.
	saved   uint64
	changed chan struct{}
}

func (c *checkpoints) setSaved(seq uint64) {
	close(c.changed)
	c.saved, c.changed = seq, make(chan struct{})
}

// unsaved says how many checkpoints' worth of changes a state has.
func unsaved(cfg *Config, state *projection.State) int {
	load := state.Unsaved()
	return max(load.Rows/cfg.SaveRows, load.Bytes/saveBytes)
}

// lastDecided is the last commit whose events the state has.
func (d *decider) lastDecided() (seq uint64, id string) {
	if c := d.commits.last(); c != nil {
		return c.seq, c.id
	}
	return d.state.Seq(), d.state.LastCommit
}

// cut takes a checkpoint. The next event begins another commit, so the checkpoint has a prefix of the log.
func (d *decider) cut() {
	begun := time.Now()
	d.commits.filling = nil
	d.digest()
	c := d.state.Checkpoint(d.lastDecided())
	d.checkpoints.queue, d.checkpoints.cut, d.checkpoints.cutAt = append(d.checkpoints.queue, c), c.Seq, begun
	d.stats.stalled(time.Since(begun))
}

// cutForAudit cuts where all nodes compare their states. Call it before the state gets events of the next commit.
func (d *decider) cutForAudit() {
	if seq, _ := d.lastDecided(); d.cfg.audits(seq) && seq > d.checkpoints.cut {
		d.cut()
	}
}

// saver writes checkpoints to the store, one at a time and outside of the loop.
type saver struct {
	cfg     *Config
	loop    *loop
	decider *decider
	hashes  *hashes

	writing bool
	writer  sync.WaitGroup
	wanted  uint64 // a query waits for the store to have this sequence; the decider's lock guards it
}

// step cuts a checkpoint if it is time, and begins to write the next one. Each turn calls it.
func (s *saver) step() {
	d, c := s.decider, &s.decider.checkpoints
	if d.isStale() {
		return
	}
	d.cutForAudit()
	aged := d.state.Unsaved() != (projection.Load{}) && time.Since(c.cutAt) >= saveAfter*s.cfg.Housekeeping
	if len(c.queue) == 0 && (aged || s.wanted > c.cut || s.hasEnough()) {
		d.cut()
	}
	if s.writing || len(c.queue) == 0 || c.queue[0].Seq > d.commits.folded {
		return
	}
	s.writing = true
	next, to := c.queue[0], d.store
	s.writer.Go(func() {
		hash, err := to.Save(next)
		s.loop.ack(func() {
			if s.writing, c.queue = false, c.queue[1:]; err == nil { // else the store has failed
				next.Evict()
				c.setSaved(next.Seq)
				s.hashes.publish(next.Seq, hash)
			}
		})
	})
}

// hasEnough says that the used rows are worth a checkpoint. Rows that were only read must reach a higher bound: a checkpoint
// evicts them and begins a turn, which reads those of the waiting runs again.
func (s *saver) hasEnough() bool {
	d := s.decider
	if seq, _ := d.lastDecided(); seq == d.checkpoints.cut {
		return d.waitsForStore()
	}
	return unsaved(s.cfg, d.state) > 0
}

// end saves what is stored in the log, if the state is good, and closes the store. The loop has ended.
func (s *saver) end(good bool) {
	s.writer.Wait()
	d := s.decider
	if d.store == nil {
		return // Start has failed
	}
	defer d.store.Close() // without the lock: Close waits for queries, which may take it
	d.mu.Lock()
	defer d.mu.Unlock()
	if !good || d.isStale() {
		return
	}
	if d.cut(); s.writing {
		d.checkpoints.queue = d.checkpoints.queue[1:]
	}
	for _, c := range d.checkpoints.queue {
		if c.Seq > d.commits.folded {
			return
		}
		if _, err := d.store.Save(c); err != nil {
			return // the next start folds the rest
		}
	}
}

// Query calls f with a fixed view of all jobs. The view has all that a Read would see, and only what is stored. Query holds
// no lock, so f may take long, and call other methods. If the store fails, f ends, and the error is unavailable.
func (s *Scheduler) Query(ctx context.Context, f func(*projection.Snapshot) error) error {
	if err := s.barrier.catchUp(ctx); err != nil {
		return s.requests.errNoRead()
	}
	d := s.decider
	d.mu.Lock()
	wanted := d.state.Seq()
	s.saver.wanted = max(s.saver.wanted, wanted)
	for d.checkpoints.saved < wanted || d.store.Err() != nil {
		changed := d.checkpoints.changed
		d.mu.Unlock()
		s.loop.hurry()
		if s.loop.wait(ctx, changed) != nil {
			return s.requests.errNoRead()
		}
		d.mu.Lock()
	}
	from := d.store
	d.mu.Unlock()
	err := from.View(f)
	if failure, is := errors.AsType[*projection.StoreError](err); is {
		return storeFailed(from, failure)
	}
	return err
}

// RewriteStore returns when the store's files have nothing that the state had forgotten before the call. It may take minutes.
func (s *Scheduler) RewriteStore(ctx context.Context) error {
	if err := cmp.Or(s.CheckStore(), s.Query(ctx, func(*projection.Snapshot) error { return nil })); err != nil {
		return err
	}
	s.decider.mu.RLock()
	saved := s.decider.store
	s.decider.mu.RUnlock()
	return saved.Rewrite(ctx)
}
