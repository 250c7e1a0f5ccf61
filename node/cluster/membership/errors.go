package membership

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/raft"
)

// The errors of commands. All commands may be repeated.
var (
	// ErrNotLeader: the command was not applied; ask the leader.
	ErrNotLeader = errors.New("this node does not lead the cluster")
	// ErrUnknownOutcome: the command may have been applied, or may still be applied later.
	ErrUnknownOutcome = errors.New("the outcome of the command is unknown")
	// ErrRefused: the command changes nothing, for the reason that the error gives. Do not
	// repeat it.
	ErrRefused = errors.New("refused by the cluster's state")
	// ErrStopped: the command was not applied, because Stop was called.
	ErrStopped = errors.New("the cluster is stopped on this node")
)

// ErrMixed says that this node and another run releases that cannot work together.
var ErrMixed = errors.New("incompatible releases")

// ErrCopy says that another process runs as this node. It is an ErrRefused.
var ErrCopy = fmt.Errorf("%w: this data directory is a copy", ErrRefused)

// ErrAhead says that this node has a snapshot of a history that its cluster has lost. It is an ErrRefused.
var ErrAhead = fmt.Errorf("%w: this data directory is newer than the cluster", ErrRefused)

// reason returns the text of an error without that of its kind.
func reason(err, kind error) string { return strings.TrimPrefix(err.Error(), kind.Error()+": ") }

// await runs wait, which waits for Raft and cannot be interrupted. It turns Raft's errors into
// ErrNotLeader or ErrUnknownOutcome. If ctx ends first, the error is ErrUnknownOutcome.
func await(ctx context.Context, wait func() error) error {
	done := make(chan error, 1)
	go func() { done <- wait() }()
	var err error
	select {
	case err = <-done:
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		return ErrNotLeader
	}
	return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
}
