package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
)

// onMachine makes the verb for a caller who has shown the secret in a node's data directory. That proves access to the
// machine, and says nothing about the user, so the events name the machine.
func onMachine[In any](reader *query.Reader, do func(context.Context, *request, In) (any, error)) verb {
	return decoded(reader, func(ctx context.Context, r *request, local protocol.LocalRequest) (any, error) {
		in, err := command.Decode[In](local.Body)
		if err != nil {
			return nil, err
		}

		marked := *r
		marked.machine = eventlog.MachinePrefix + local.Node
		return do(ctx, &marked, in)
	})
}
