package triggercmd

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
)

// orKey lets a command take --key in place of its argument. The command then gets the id, which follows from the key.
func orKey(cmd cmdkit.Command) cmdkit.Command {
	var key string
	needsArgument := !strings.HasPrefix(cmd.Argument, "[")

	keyed := cmd
	keyed.Flags = append(keyed.Flags, crud.ScheduleKeyFlag(&key))
	if needsArgument {
		keyed.Argument = "[" + cmd.Argument + "]"
	}

	keyed.Run = func(ctx context.Context, s *cmdkit.Session) error {
		switch {
		case key != "" && s.Arg() != "", key == "" && s.Arg() == "" && needsArgument:
			return input.Usagef("%s takes either NAME_OR_ID or --key: see %s --help", cmd.Name, s.Command)
		case key == "":
			return cmd.Run(ctx, s)
		}

		// This error names the key. A token may be allowed only the change, and a deleted schedule still has a ledger.
		_, err := s.Conn.Ask(ctx, "trigger", "get", api.Get{Key: key})
		continues := api.Is(err, api.Forbidden) || api.Is(err, api.NotFound) && cmd.Name == "ledger"
		if err != nil && !continues {
			return err
		}

		s.Args = []string{api.TriggerID(key)}
		return cmd.Run(ctx, s)
	}
	return keyed
}
