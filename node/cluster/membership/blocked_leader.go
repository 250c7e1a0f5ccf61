package membership

import (
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/node/clock"
)

// hashicorp/raft 1.8.0 has this fault: if a leader loses its majority during a transfer of leadership that times out,
// the transfer may never end. If that node is elected again, it refuses every command, and its heartbeats keep the
// others from an election. Only a new start of Raft helps.

const (
	// blockedTimeouts is for how many heartbeat timeouts a leader may refuse commands because of a
	// transfer. A transfer that works takes three at most.
	blockedTimeouts = 10
	// replacePause is the pause between two attempts to start Raft again.
	replacePause = time.Second
)

// blockedLeader notices that this node leads and refuses every command.
type blockedLeader struct {
	found chan struct{} // has a value when Raft must start again

	mu    sync.Mutex
	since time.Time // zero if the last command was not refused because of a transfer
}

// note takes the outcome of a command on the leader.
func (b *blockedLeader) note(err error, most time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case !errors.Is(err, raft.ErrLeadershipTransferInProgress):
		b.since = time.Time{}
	case b.since.IsZero():
		b.since = time.Now()
	case time.Since(b.since) > most:
		b.since = time.Time{}
		select {
		case b.found <- struct{}{}:
		default:
		}
	}
}

// replace starts Raft again: see blockedLeader. State stays as it is meanwhile.
func (n *raftNode) replace() {
	n.cfg.Logger.Warn("this node leads the cluster and refuses all commands after a failed transfer of leadership: starting raft again")
	n.config.NoSnapshotRestoreOnStart = true // State has more than the snapshot
	_ = clock.Until(n.life.Context(), replacePause, func() (bool, error) {
		err := n.restart(func() error { return nil })
		logFailure(n.cfg.Logger, "start raft again", err)
		return err == nil, nil
	})
	if n.life.Context().Err() != nil { // Stop may have stopped only the old one
		logFailure(n.cfg.Logger, "stop raft", n.shutdown())
	}
}
