package exec

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// outboxTimeout bounds the wait for a response. Meanwhile the relay has a transaction open, and other relays wait.
	outboxTimeout = 6 * time.Second
	// leaderCheckEvery is how often a relay looks for a leader during an outage.
	leaderCheckEvery = 100 * time.Millisecond
)

// OutboxSender stores the rows of an application's outboxes as items. It is safe for concurrent use.
type OutboxSender interface {
	// AwaitLeader returns when a leader is alive, or ctx has ended.
	AwaitLeader(ctx context.Context)
	// Send returns the reasons of the refused rows, by id. All other rows are stored. After an error, any of the rows may be
	// stored. Sending a row again is harmless. The leader encrypts the secrets, which occur in the rows.
	Send(ctx context.Context, rows []wire.OutboxRow, secrets []wire.Secret) (refused map[string]string, err error)
}

type outboxSender struct {
	work      *workload
	questions *questions
}

// AwaitLeader implements OutboxSender.
func (s outboxSender) AwaitLeader(ctx context.Context) {
	for !s.leader().lives(time.Now()) {
		select {
		case <-time.After(leaderCheckEvery):
		case <-ctx.Done():
			return
		}
	}
}

// Send implements OutboxSender.
func (s outboxSender) Send(ctx context.Context, rows []wire.OutboxRow, secrets []wire.Secret) (map[string]string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, outboxTimeout, fmt.Errorf("the leader has not responded for %v", outboxTimeout))
	defer cancel()

	number, answer := s.questions.begin(map[string]bool{}, "")
	result, err := s.questions.send(ctx, &wire.Run{Stream: s.leader().stream}, wire.CallbackRequest{Number: number, Outbox: rows, Secrets: secrets}, answer)

	switch {
	case err != nil:
		return nil, err
	case result.Error != nil:
		return nil, errors.New(result.Error.Message)
	case result.NeedsKey:
		return nil, errors.New("the leader cannot encrypt a secret in a row: give each node the same secrets.key")
	case result.Response == nil:
		return nil, errors.New("the leader has sent an empty response")
	}
	return result.Response.Refused, nil
}

// leader returns a copy.
func (s outboxSender) leader() *leader {
	s.work.mu.Lock()
	defer s.work.mu.Unlock()
	return new(s.work.leader)
}
