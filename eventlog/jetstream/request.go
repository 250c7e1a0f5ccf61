package jetstream

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go"
)

// askAgain is the least time that a request to several replicas waits before it is sent again. The server that got it may
// have died, and no server responds during an election.
const askAgain = 250 * time.Millisecond

// resendFactor is how many times the slowest recent response a request waits before it is sent again. Further copies of that
// response may still be on their way.
const resendFactor = 4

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
		sent := time.Now()
		reply, err := l.nc.RequestWithContext(ctx, subject, body)
		if err == nil {
			l.patience.raise(resendFactor * time.Since(sent))
		}

		select {
		case first <- outcome{reply, err}:
		default:
		}
	}

	for wait := l.patience.atLeast(askAgain); ; wait *= 2 {
		go send()

		select {
		case got := <-first:
			return got.reply, got.err
		case <-time.After(wait):
		}
	}
}
