package exec

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// enqueueBytesMax leaves room for the other fields in a message of 1 MiB.
	enqueueBytesMax = 1<<20 - 4<<10
	// enqueueTimeout ends the retries before the leader forgets the request id, after ten minutes.
	enqueueTimeout = 9 * time.Minute
)

// enqueue forwards a request of the Python client to the leader. It keeps nothing, so a run may send any number.
func (q *questions) enqueue(ctx context.Context, r *wire.Run, item wire.Item) (wire.CallbackResult, error) {
	timeout := enqueueTimeout
	if item.TimeoutMS > 0 {
		timeout = min(timeout, time.Duration(item.TimeoutMS)*time.Millisecond)
	}

	item = wire.Item{Operation: item.Operation, RequestID: item.RequestID, Data: item.Data, HasNetwork: item.HasNetwork, Trace: item.Trace, Secrets: item.Secrets}

	bytes := len(item.Operation) + len(item.RequestID) + len(item.Data)
	if bytes > enqueueBytesMax {
		return refuse("too_large", "the request has %d bytes, more than %d: send less at a time", bytes, enqueueBytesMax), nil
	}

	sending, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	if item.Operation == "item.upload" { // see chunksInFlightMax
		select {
		case q.chunks <- struct{}{}:
			defer func() { <-q.chunks }()
		case <-sending.Done(): // send reports it
		}
	}

	number, answer := q.begin(map[string]bool{}, item.RequestID)
	result, err := q.send(sending, r, wire.CallbackRequest{Number: number, Item: item, Secrets: item.Secrets}, answer)

	if err != nil && ctx.Err() == nil {
		return refuse("timeout", "the leader has not responded for %v: look whether the item exists before you create it again", timeout), nil
	}
	return result, err
}
