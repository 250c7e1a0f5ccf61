package jetstream

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

// electedPrefix and the stream's name are the subject on which a new leader of the stream announces itself.
const electedPrefix = "$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED."

// listensAfter is how long after the announcement the leader accepts requests.
const listensAfter = 5 * time.Millisecond

// errElected ends requests to the last leader.
var errElected = errors.New("another server leads the stream now")

// elections ends requests to the last leader of the stream when there is a new one: they are lost, and would
// else wait for their timeout. It is safe for concurrent use.
type elections struct {
	mu      sync.Mutex
	waiting map[*context.CancelCauseFunc]struct{}
}

// watchElections listens until nc is closed. It calls announced for each new leader.
func watchElections(nc *nats.Conn, stream string, announced func()) (*elections, error) {
	e := &elections{waiting: map[*context.CancelCauseFunc]struct{}{}}
	_, err := nc.Subscribe(electedPrefix+stream, func(*nats.Msg) {
		announced()
		time.AfterFunc(listensAfter, e.elected)
	})
	if err != nil {
		return nil, fmt.Errorf("listen for the stream's leaders: %w", err)
	}
	return e, nil
}

func (e *elections) elected() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for end := range e.waiting {
		(*end)(errElected)
	}
	clear(e.waiting)
}

// term is ctx until the next election; then its cause is errElected. Without a cluster e is nil.
func (e *elections) term(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, end := context.WithCancelCause(ctx)
	if e == nil {
		return ctx, func() { end(nil) }
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.waiting[&end] = struct{}{}
	return ctx, func() {
		e.mu.Lock()
		delete(e.waiting, &end)
		e.mu.Unlock()
		end(nil)
	}
}
