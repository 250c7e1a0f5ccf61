package jetstream

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go"
)

// askAgain is how long a request to several replicas waits before it is first sent again. The server that got it may
// have died, and no server responds during an election.
const askAgain = 250 * time.Millisecond

// request sends a request and waits for its response. With several replicas, it begins again after each election.
func (l *Log) request(ctx context.Context, subject string, body []byte) (*nats.Msg, error) {
	if l.replicas <= 1 {
		return l.nc.RequestWithContext(ctx, subject, body)
	}

	for {
		reply, err := l.requestInTerm(ctx, subject, body)
		if ctx.Err() != nil || !errors.Is(err, context.Canceled) {
			return reply, err
		}
	}
}

// requestInTerm sends a request at doubling intervals, and returns the first response to any of the copies. On a slow
// link, the response to the latest copy waits behind all earlier ones. An election ends it with context.Canceled.
func (l *Log) requestInTerm(ctx context.Context, subject string, body []byte) (*nats.Msg, error) {
	ctx, end := l.elections.term(ctx)
	defer end()

	type outcome struct {
		reply *nats.Msg
		err   error
	}
	first := make(chan outcome, 1)
	send := func() {
		reply, err := l.nc.RequestWithContext(ctx, subject, body)
		select {
		case first <- outcome{reply, err}:
		default:
		}
	}

	for wait := askAgain; ; wait *= 2 {
		go send()

		select {
		case got := <-first:
			return got.reply, got.err
		case <-time.After(wait):
		}
	}
}
