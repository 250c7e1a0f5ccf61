package membership

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// snapshotVersion is the format of a stored State. Version 1 had no cluster id, instances,
// removals and secrets.
const snapshotVersion = 2

// fsm is Raft's state machine.
type fsm struct {
	mu    sync.RWMutex
	state State
	// applied is the last entry that was applied since the last Restore. After Raft has started
	// again in this process, it applies old entries a second time.
	applied uint64
	// hasApplied says that this process has applied an entry. Until then, state is that of the last snapshot, or empty.
	hasApplied atomic.Bool
}

// result is the outcome of a command. Only the leader uses it.
type result struct {
	stream Stream // after the command
	secret Secret // the agreed one, after putSecret
	err    error
}

// Apply changes the state by one command of Raft's log, and returns a result.
func (f *fsm) Apply(entry *raft.Log) any {
	c, err := decode(entry.Data)
	if err != nil {
		return result{err: err}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if entry.Index <= f.applied {
		return result{stream: f.state.Stream}
	}
	f.applied = entry.Index
	f.hasApplied.Store(true)
	r := result{err: c.apply(&f.state), stream: f.state.Stream}
	if offer, ok := c.(putSecret); ok && r.err == nil {
		r.secret = f.state.Secrets[offer.Name]
	}
	return r
}

// State returns a copy.
func (f *fsm) State() State {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.clone()
}

// id returns the id of the cluster.
func (f *fsm) id() string {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.ID
}

func (f *fsm) eventLevel() int {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.EventLevel
}

// Snapshot implements raft.FSM.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	return snapshot{Version: snapshotVersion, State: f.State()}, nil
}

// Restore replaces the state with that of a snapshot.
func (f *fsm) Restore(from io.ReadCloser) error {
	var s snapshot
	if err := errors.Join(json.NewDecoder(from).Decode(&s), from.Close()); err != nil {
		return fmt.Errorf("read a snapshot of the cluster's state: %w", err)
	}
	if s.Version < 1 || s.Version > snapshotVersion {
		return fmt.Errorf("snapshot of the cluster's state has version %d, this node knows %d: update it", s.Version, snapshotVersion)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state, f.applied = s.State, 0
	return nil
}

type snapshot struct {
	Version int   `json:"version"`
	State   State `json:"state"`
}

// Persist implements raft.FSMSnapshot. The same state gives the same bytes.
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return errors.Join(fmt.Errorf("write a snapshot of the cluster's state: %w", err), sink.Cancel())
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot.
func (snapshot) Release() {}
