package store

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// After an optional compaction, the next one waits restMin plus restFactor times as long as it took. Each change of a status
// deletes index rows. Without a rest, pebble clears those away after each flush, and a burst takes a tenth longer.
const (
	restMin    = 250 * time.Millisecond
	restFactor = 10
)

// bulkSaves is after how many checkpoints of a bulk load pebble compacts. If keys arrive in no order, as random ids do,
// each round writes most of the store again. Until a round, each checkpoint adds a filter to the search for a row.
const bulkSaves = 16

// compactions decides when pebble compacts: one compaction at a time, and none after the store has failed. Pebble would
// repeat one that meets a damaged file without a pause. It is a pebble.CompactionScheduler, and the grant of each compaction.
type compactions struct {
	store         *pebbleStore
	wanted, ended chan struct{} // each has room for one
	stop          chan struct{}
	stopped       sync.Once
	running       sync.WaitGroup

	bulk  atomic.Bool
	saves atomic.Int64 // of a bulk load, since its last round
}

func newCompactions(s *pebbleStore) *compactions {
	return &compactions{store: s, wanted: make(chan struct{}, 1), ended: make(chan struct{}, 1), stop: make(chan struct{})}
}

func (c *compactions) run(db pebble.DBForCompaction) {
	var rest <-chan time.Time // nil while optional compactions may begin
	for {
		select {
		case <-c.wanted:
		case <-rest:
			rest = nil
		case <-c.stop:
			return
		}
		if c.bulk.Load() && c.saves.Load() < bulkSaves {
			continue
		}
		c.saves.Store(0)

		for c.store.Err() == nil {
			waits, next := db.GetWaitingCompaction()
			begun := time.Now()
			if !waits || next.Optional && rest != nil || !db.Schedule(c) {
				break
			}
			select {
			case <-c.ended:
			case <-c.stop:
				return
			}
			if next.Optional {
				rest = time.After(restMin + restFactor*time.Since(begun))
			}
		}
	}
}

func (c *compactions) setBulk(on bool) {
	c.bulk.Store(on)
	c.UpdateGetAllowedWithoutPermission()
}

// saved counts a checkpoint.
func (c *compactions) saved() {
	if c.bulk.Load() && c.saves.Add(1) >= bulkSaves {
		c.UpdateGetAllowedWithoutPermission()
	}
}

func (c *compactions) Register(_ int, db pebble.DBForCompaction) { c.running.Go(func() { c.run(db) }) }

func (c *compactions) Unregister() {
	c.stopped.Do(func() { close(c.stop) })
	c.running.Wait()
}

func (c *compactions) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	c.UpdateGetAllowedWithoutPermission()
	return false, nil
}

func (c *compactions) UpdateGetAllowedWithoutPermission() {
	select {
	case c.wanted <- struct{}{}:
	default:
	}
}

func (c *compactions) Done()                                           { c.ended <- struct{}{} }
func (*compactions) Started()                                          {}
func (*compactions) MeasureCPU(pebble.CompactionGoroutineKind)         {}
func (*compactions) CumulativeStats(pebble.CompactionGrantHandleStats) {}
