package service

import (
	"context"
	"encoding/json/v2"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/budget"
)

// messageSize includes the headers, which share their memory with the body.
func messageSize(header nats.Header, body []byte) int {
	size := len(body)
	for name, values := range header {
		for _, value := range values {
			size += len(name) + len(value)
		}
	}
	return size
}

// charged returns a call whose message counts against a pool until the call is done or refused. If the pool is full, a caller
// with more bytes in queue makes room. It does not wait, since NATS would meanwhile buffer the next messages.
func charged(c call, pool *budget.Pool, queue *workers) (call, error) {
	if c.size < budget.LargeBody {
		return c, nil
	}

	lease := pool.TryTake(c.size)
	for lease == nil {
		evicted := queue.evictFor(c)
		if !evicted {
			return c, budget.Exhausted()
		}
		lease = pool.TryTake(c.size)
	}

	plain := c
	c.do = func() {
		defer lease.Release()
		plain.do()
	}
	c.refuse = func(stopping bool) {
		defer lease.Release()
		plain.refuse(stopping)
	}
	c.memory = lease
	return c, nil
}

// decodingMemory takes the memory for a forwarded request.
func (p *peers) decodingMemory(ctx context.Context, name string, body []byte) (*budget.Lease, error) {
	if !operationOf(name).Has(api.TraitDelivery) {
		return p.budget.Decoding(ctx, body)
	}

	var post struct {
		Size int `json:"size"` // see forwardedPost
	}
	_ = json.Unmarshal(body, &post) // the handler reports it
	return p.budget.Delivery(ctx, max(post.Size, len(body)))
}
