package property

import (
	"log/slog"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// stored is a state with a store. As in a node, a checkpoint is first cut, then written, and then evicted. The test says when.
type stored struct {
	state        *projection.State
	store        *store.Store
	cut, written []*projection.Checkpoint
	rows         projection.Reader
}

// newStored opens an empty store, which lasts until the sequence ends.
func newStored(t *rapid.T, r rules) *stored {
	opened, err := store.InMemory().Open(slog.New(slog.DiscardHandler), func() {})
	must(t, err)
	t.Cleanup(opened.Close)
	s := &stored{store: opened, rows: r.rows(opened.Rows())}
	must(t, s.reopen())
	return s
}

// reopen discards the state, and takes that of the last checkpoint that was written. The caller folds the rest of the log.
func (s *stored) reopen() (err error) {
	s.cut, s.written = nil, nil
	s.state, err = projection.Open(s.rows)
	return err
}

// checkpoint cuts behind a commit, which the log may still lack.
func (s *stored) checkpoint(seq uint64, commit string) {
	s.cut = append(s.cut, s.state.Checkpoint(seq, commit))
}

// write writes the oldest checkpoint, if the log has its commit.
func (s *stored) write() error {
	if len(s.cut) == 0 || s.cut[0].Seq > s.state.Seq() {
		return nil
	}
	next := s.cut[0]
	s.cut, s.written = s.cut[1:], append(s.written, next)
	_, err := s.store.Save(next)
	return err
}

// evict lets the rows of all written checkpoints leave memory.
func (s *stored) evict() {
	for _, c := range s.written {
		c.Evict()
	}
	s.written = nil
}

// saveAll brings a state without open commits into the store.
func (s *stored) saveAll() error {
	for s.checkpoint(s.state.Seq(), s.state.LastCommit); len(s.cut) > 0; {
		if err := s.write(); err != nil {
			return err
		}
	}
	s.evict()
	return nil
}

// step draws what happens next to the store. cut takes a checkpoint.
func (s *stored) step(t *rapid.T, now eventlog.Time, cut func()) {
	switch rapid.SampledFrom([]string{"all", "cut", "write", "evict", "load", "lock"}).Draw(t, "the store") {
	case "all":
		cut()
		for range s.cut {
			must(t, s.write())
		}
		s.evict()
	case "cut":
		cut()
	case "write":
		must(t, s.write())
	case "evict":
		s.evict()
	case "load":
		s.state.LoadDue(now, rapid.IntRange(1, 4).Draw(t, "jobs"))
	case "lock":
		s.state.SetExclusive(rapid.Bool().Draw(t, "exclusive"))
	}
}

// loadDue loads all jobs that are due, in small portions.
func loadDue(s *projection.State, now eventlog.Time) {
	for s.LoadDue(now, 2) {
	}
}

// noRows is a projection.Writer that keeps nothing.
type noRows struct{}

func (noRows) Set(_, _ []byte)         {}
func (noRows) Delete([]byte)           {}
func (noRows) DeleteRange(_, _ []byte) {}

// hashInMemory returns the hash of a state without a store. All its rows stay in memory.
func hashInMemory(s *projection.State) (uint64, error) {
	return s.Checkpoint(s.Seq(), s.LastCommit).Write(noRows{})
}
