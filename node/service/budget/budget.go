// Package budget bounds the memory of the requests that a node has in flight.
//
// The budget has a pool for each stage of a request:
//
//	HTTP ─ Headers ─ HugeHeaders ─ Bodies ─┐
//	                                 NATS ─┴─ Messages ─ Decoding
//
// A request takes from the pools in this order, so it never waits for a request that waits for it. Small requests need no
// pool before they are decoded, so uploads and streams cannot keep them out.
package budget

import (
	"bytes"
	"context"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// The smallest sizes of the pools. Go's collector lets the heap grow to twice their sum, which must fit a node with 512 MiB.
const (
	headersBytes       = 16 << 20
	hugeHeadersBytes   = 20 << 20
	bodiesBytes        = 24 << 20
	messagesBytes      = 40 << 20 // more than bodiesBytes, since each body becomes a message
	largeDecodingBytes = 56 << 20
	smallDecodingBytes = 24 << 20
)

const (
	// heapPerScale is the heap for each multiple of these sizes, in bytes.
	heapPerScale = 512 << 20
	// scaleMax already admits more requests than a node stores before their clients give up.
	scaleMax = 4
)

const (
	// Wait is how long a request waits for a pool. Most clients give up after 5 s.
	Wait = 2 * time.Second
	// LargeBody is the size in bytes from which a request needs Bodies and Messages.
	LargeBody = 64 << 10
)

// Estimates of the memory of a decoded request, in bytes.
const (
	costPerByte         = 8   // its copies in fields, commands, events and the response
	costPerValue        = 256 // an element of a list, or a field
	costPerDeliveryByte = 24  // a delivery may be a form, so its values are not counted
	freeCostMax         = 32 << 10
	smallCostMax        = 2 << 20
)

// Budget is shared by all listeners of a node.
type Budget struct {
	Headers     *Pool // large HTTP headers
	HugeHeaders *Pool // the rest of the largest headers, while it arrives
	Bodies      *Pool // large HTTP bodies
	Messages    *Pool // large requests that have arrived over NATS

	small, large *Pool // see Decoding
}

// New returns the smallest budget.
func New() *Budget { return ForHeap(0) }

// ForHeap returns the budget of a node whose heap may grow to limit bytes. The pools for headers do not grow, because they
// need no login.
func ForHeap(limit int64) *Budget {
	scale := min(max(limit/heapPerScale, 1), scaleMax)

	return &Budget{
		Headers: newPool(headersBytes), HugeHeaders: newPool(hugeHeadersBytes),
		Bodies: newPool(scale * bodiesBytes), Messages: newPool(scale * messagesBytes),
		small: newPool(scale * smallDecodingBytes), large: newPool(scale * largeDecodingBytes),
	}
}

// Decoding takes the memory for decoding and handling a JSON request. It counts the values without parsing them.
// Punctuation within strings counts too, which only lets fewer such requests run at once.
func (b *Budget) Decoding(ctx context.Context, body []byte) (*Lease, error) {
	values := bytes.Count(body, []byte(",")) + bytes.Count(body, []byte("[")) + bytes.Count(body, []byte("{"))
	return b.decoding(ctx, len(body)*costPerByte+values*costPerValue, Wait)
}

// Delivery is Decoding for a webhook's body of this size. It waits longer, because some vendors never retry.
func (b *Budget) Delivery(ctx context.Context, size int) (*Lease, error) {
	return b.decoding(ctx, size*costPerDeliveryByte, api.HookWait)
}

func (b *Budget) decoding(ctx context.Context, cost int, wait time.Duration) (*Lease, error) {
	switch {
	case cost <= freeCostMax: // about as much as the goroutine that handles it
		return nil, nil
	case cost <= smallCostMax:
		return b.small.Take(ctx, cost, wait)
	}
	return b.large.Take(ctx, cost, wait)
}

// Exhausted returns the error of a request for which the budget has no room.
func Exhausted() *api.Error {
	return api.Errorf(api.Unavailable, "", "other requests use up this node's memory for requests: try again; nothing was stored")
}
