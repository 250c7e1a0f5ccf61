package service

import (
	"context"
	"encoding/json/v2"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

const (
	// verbTokenless asks one node for the clients that have connected to it without a token.
	verbTokenless = "node.tokenless"
	// tokenlessTimeout is short, so that a node that has just died hardly delays cluster.status.
	tokenlessTimeout = 300 * time.Millisecond
)

// tokenless returns the clients without a token of all nodes that answer.
func (p *peers) tokenless(ctx context.Context, own []api.Tokenless, nodes []api.NodeStatus) []api.Tokenless {
	ctx, cancel := context.WithTimeout(ctx, tokenlessTimeout)
	defer cancel()
	others := make([][]api.Tokenless, len(nodes))
	var asked sync.WaitGroup
	for n, node := range nodes {
		if p.name == "" || node.Name == p.name || !node.Alive {
			continue
		}
		asked.Go(func() {
			if raw, err := p.forward(ctx, ctx, &request{verb: verbTokenless}, node.Name, 0); err == nil {
				_ = json.Unmarshal(raw, &others[n]) // a node wrote it
			}
		})
	}
	asked.Wait()
	return append(own, slices.Concat(others...)...)
}
