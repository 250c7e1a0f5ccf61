package scheduler_test

import (
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// noRows is a projection.Writer for a caller that wants only the hash.
type noRows struct{}

func (noRows) Set(_, _ []byte)         {}
func (noRows) Delete([]byte)           {}
func (noRows) DeleteRange(_, _ []byte) {}

// fold folds the log into a state, up to a sequence.
func (h *harness) fold(state *projection.State, last uint64) *projection.State {
	h.t.Helper()
	for state.Seq() < last {
		info, _ := h.log.Info(h.t.Context()) // it fails only by an injected fault
		m, err := h.log.Get(h.t.Context(), max(state.Seq()+1, info.FirstSeq))
		if err != nil {
			h.t.Fatal(err)
		}
		if _, objection, err := state.Fold(m); objection != nil || err != nil {
			h.t.Fatal(objection, err)
		}
	}
	return state
}

// hashOf returns the hash of a state that lives in memory alone.
func (h *harness) hashOf(state *projection.State) uint64 {
	h.t.Helper()
	hash, err := state.Checkpoint(state.Seq(), state.LastCommit).Write(noRows{})
	if err != nil {
		h.t.Fatal(err)
	}
	return hash
}

// sample has a node save its state, and returns the hash.
func (h *harness) sample(s *scheduler.Scheduler) scheduler.Sample {
	h.t.Helper()
	sample, err := s.Sample(withTimeout(h.t))
	if err != nil {
		h.t.Fatal(err)
	}
	return sample
}

// wantStateOfLog checks that the store of a node has what a fold of the log in memory gives.
func (h *harness) wantStateOfLog(s *scheduler.Scheduler) scheduler.Sample {
	h.t.Helper()
	sample := h.sample(s)
	if sample.Hash != h.hashOf(h.fold(projection.NewState(), sample.Seq)) {
		h.t.Errorf("the state differs from the fold of the log up to %d", sample.Seq)
	}
	return sample
}

// open opens a store that no scheduler uses, until the test ends.
func (h *harness) open(dir store.Dir) *store.Store {
	h.t.Helper()
	s, err := dir.Open(h.logger, func() {})
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(s.Close)
	return s
}

// stateOf returns the state that a store has.
func (h *harness) stateOf(s *store.Store) *projection.State {
	h.t.Helper()
	state, err := projection.Open(s.Rows())
	if err != nil {
		h.t.Fatal(err)
	}
	return state
}

// foldWithRestarts folds the log into a store, and opens the state anew after each commit. It must stay the same as one that
// lives in memory. It calls each with every new state.
func (h *harness) foldWithRestarts(each func(*projection.State)) {
	h.t.Helper()
	rows, inMemory := h.open(store.InMemory()), projection.NewState()
	for _, c := range h.commits() {
		hash, err := rows.SaveAll(h.fold(h.stateOf(rows), c.Seq))
		if err != nil || hash != h.hashOf(h.fold(inMemory, c.Seq)) {
			h.t.Fatalf("the state from the store differs after commit %d; error: %v", c.Seq, err)
		}
		each(h.stateOf(rows))
	}
}
