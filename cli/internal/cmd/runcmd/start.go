package runcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/node/api"
)

// Start runs a function, a trigger or an automation now. It prints the new run, or waits for its end.
func Start(ctx context.Context, s *cmdkit.Session, entity string, request any, wait runwait.Options) error {
	raw, err := s.Conn.Ask(ctx, entity, "run", request)
	if err != nil {
		return err
	}
	return runEntity().PrintOrAwait(ctx, s, raw, wait)
}

// CallFlags are the flags that function run and automation run share.
func CallFlags(call *api.Call) bind.Flags {
	return bind.Flags{
		bind.RunData(&call.Data),
		bind.String(&call.Key, "key", "an idempotency `KEY` for the run: only one unfinished item or run can have it").NotEmpty(),
		bind.String(&call.Again, "again", crud.AgainHelp("refuse, keep or replace")),
	}
}
