package exec

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// questions asks the leader to store the items that running code schedules, and its steps. It is safe for concurrent use.
type questions struct {
	conn        *connection
	incarnation string
	repeatEvery time.Duration
	chunks      chan struct{} // a semaphore: it has the requests about files that are in flight

	mu   sync.Mutex
	open map[uint64]chan wire.CallbackResult // by number; runs wait here until their item is stored
	last uint64                              // number of the last question
}

// ofRun returns what the code of an attempt calls to schedule an item.
func (q *questions) ofRun(r *wire.Run) func(context.Context, wire.Item) (wire.CallbackResult, error) {
	names := map[string]bool{} // of the items that the attempt has scheduled; q.mu guards it
	return func(ctx context.Context, item wire.Item) (wire.CallbackResult, error) {
		if item.Operation != "" {
			return q.enqueue(ctx, r, item)
		}
		return q.ask(ctx, r, names, item)
	}
}

// ask asks the leader to store an item. It repeats the question until the leader answers or ctx ends. If ctx ends first,
// the item may be stored or not. The code can safely ask again, in this attempt or the next: an item with the same name
// is stored only once.
func (q *questions) ask(ctx context.Context, r *wire.Run, names map[string]bool, item wire.Item) (wire.CallbackResult, error) {
	bytes := len(item.Name) + len(item.Function) + len(item.At) + len(item.After) + len(item.Key) + len(item.Again) + len(item.Step) + len(item.TimeZone)
	if bytes > wire.ScheduleBytesMax {
		return refuse("too_large", "the item has %d bytes without its data, %d are allowed: shorten its name", bytes, wire.ScheduleBytesMax), nil
	}
	if len(item.Data) > wire.DataBytesMax {
		return refuse("too_large", "data has %d bytes, more than %d: store it elsewhere and pass a reference", len(item.Data), wire.DataBytesMax), nil
	}
	number, answer := q.begin(names, item.Identity())
	if answer == nil {
		return refuse("too_large", "a run may schedule %d items: schedule one that schedules the rest", wire.ScheduledItemsMax), nil
	}
	return q.send(ctx, r, wire.CallbackRequest{Number: number, Item: item, Secrets: item.Secrets}, answer)
}

// stepsOf returns what the code of an attempt calls to store a step.
func (q *questions) stepsOf(r *wire.Run) func(context.Context, wire.Step) (wire.CallbackResult, error) {
	return func(ctx context.Context, step wire.Step) (wire.CallbackResult, error) {
		number, answer := q.begin(map[string]bool{}, step.Name) // the leader bounds the steps
		return q.send(ctx, r, wire.CallbackRequest{Number: number, Step: &step}, answer)
	}
}

// callsOf returns what the code of an attempt calls to move a portion of a call_each.
func (q *questions) callsOf(r *wire.Run) func(context.Context, wire.CallsRequest) (wire.CallbackResult, error) {
	return func(ctx context.Context, calls wire.CallsRequest) (wire.CallbackResult, error) {
		number, answer := q.begin(map[string]bool{}, "") // the leader bounds the calls
		return q.send(ctx, r, wire.CallbackRequest{Number: number, Calls: &calls, Secrets: calls.Secrets}, answer)
	}
}

// send repeats a question that has begun, and ends it.
func (q *questions) send(ctx context.Context, r *wire.Run, ask wire.CallbackRequest, answer <-chan wire.CallbackResult) (wire.CallbackResult, error) {
	defer q.end(ask.Number)
	ask.Stream, ask.Incarnation, ask.Partition, ask.Run, ask.Attempt = r.Stream, q.incarnation, r.Partition, r.Run, r.Attempt
	body, err := json.Marshal(ask, jsontext.AllowInvalidUTF8(true))
	if err != nil {
		return refuse("invalid", "it cannot be written as JSON: %v", err), nil
	}
	if len(ask.Secrets) > 0 && len(body) > wire.RunBytesMax {
		return refuse("too_large", "the request has more than %d bytes with its secrets: send less at a time", wire.RunBytesMax), nil
	}

	every := q.repeatEvery
	if ask.File != nil || ask.Calls != nil {
		every *= chunkPatience
	}

	retry := time.NewTicker(every)
	defer retry.Stop()
	for {
		q.conn.publish(q.conn.prefix.ScheduleSubject(q.conn.name, r.Partition), body)
		select {
		case a := <-answer:
			return a, nil
		case <-retry.C:
		case <-ctx.Done():
			return wire.CallbackResult{}, context.Cause(ctx)
		}
	}
}

// begin numbers a question about the item with this name. It returns no channel if the attempt has scheduled too many
// items.
func (q *questions) begin(names map[string]bool, name string) (number uint64, answer <-chan wire.CallbackResult) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !names[name] && len(names) >= wire.ScheduledItemsMax {
		return 0, nil
	}
	names[name] = true
	q.last++
	c := make(chan wire.CallbackResult, 1)
	q.open[q.last] = c
	return q.last, c
}

func (q *questions) end(number uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.open, number)
}

// answer passes the answer of the leader to the run that waits for it.
func (q *questions) answer(number uint64, a wire.CallbackResult) {
	q.mu.Lock()
	defer q.mu.Unlock()
	select {
	case q.open[number] <- a:
	default: // the run has ended, or already has an answer
	}
}

func refuse(code, format string, args ...any) wire.CallbackResult {
	return wire.CallbackResult{Error: &wire.CallbackError{Code: code, Message: fmt.Sprintf(format, args...)}}
}
