package store

import "github.com/cockroachdb/pebble/v2"

// compactions lets pebble run one compaction at a time, until the store fails. Pebble would repeat a compaction that meets
// a damaged file without a pause, until the store is closed.
type compactions struct {
	pebble.CompactionScheduler
	store *Store
}

func newCompactions(s *Store) compactions {
	// The default wakes ten times a second to see whether the limit has risen. Here it never does.
	return compactions{pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest(), s}
}

func (c compactions) Register(goroutines int, db pebble.DBForCompaction) {
	c.CompactionScheduler.Register(goroutines, compactionLimit{db, c.store})
}

type compactionLimit struct {
	pebble.DBForCompaction
	store *Store
}

func (l compactionLimit) GetAllowedWithoutPermission() int {
	if l.store.Err() != nil {
		return 0
	}
	return 1
}
