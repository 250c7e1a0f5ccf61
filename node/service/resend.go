package service

import (
	"context"
	"encoding/json/jsontext"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// forwardToLeader asks the leader to carry out a request, and sends it again while there is no answer. The earlier copies
// stay open, since slow disks or a long distance delay every answer. The first success counts. An error counts only when
// all copies have failed, since the leader may still carry out another one.
func (p *peers) forwardToLeader(ctx, kept context.Context, r *request, leader string, election uint64) (jsontext.Value, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	copies := openCopies{results: make(chan copyResult), abandoned: make(chan struct{})}
	defer close(copies.abandoned)

	verb := r.verb // the copies may outlive this call, so they do not read r
	timeout := forwardTimeout(r)
	for patience := timeout; ; patience = 2 * timeout {
		m := p.forwardMessage(ctx, r, leader, election)
		copies.add(func() (jsontext.Value, error) { return p.send(ctx, kept, verb, leader, m) })

		if first, ok := copies.next(patience); ok {
			return copies.settle(first, patience)
		}
	}
}

// copyResult is what one copy of a request has brought.
type copyResult struct {
	answer jsontext.Value
	err    error
}

// openCopies are the copies of a request whose results have not been taken yet.
type openCopies struct {
	count     int
	results   chan copyResult
	abandoned chan struct{} // forwardToLeader closes it when it returns
}

// add sends a copy in the background.
func (c *openCopies) add(send func() (jsontext.Value, error)) {
	c.count++

	go func() {
		answer, err := send()
		select {
		case c.results <- copyResult{answer, err}:
		case <-c.abandoned:
		}
	}()
}

// next takes the next result, unless the patience is over first.
func (c *openCopies) next(patience time.Duration) (copyResult, bool) {
	select {
	case result := <-c.results:
		c.count--
		return result, true
	case <-time.After(patience):
		return copyResult{}, false
	}
}

// settle follows the first result. After an error it waits for the other copies. If the outcome of any stays unknown, so
// does that of the request.
func (c *openCopies) settle(result copyResult, patience time.Duration) (jsontext.Value, error) {
	for result.err != nil && c.count > 0 {
		later, ok := c.next(patience)
		if !ok {
			return nil, errNoAnswer()
		}

		if later.err == nil || api.OutcomeOf(result.err) != api.Unknown {
			result = later
		}
	}
	return result.answer, result.err
}
