package crud

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
)

// OrKey lets a verb that takes an item or a run take --key in place of its argument.
func OrKey(v cmdkit.Command) cmdkit.Command {
	do, argument := v.Run, v.Argument
	v.Argument = "[" + argument + "]"
	v.Unbound = append(v.Unbound, KeyFlag(argument))
	v.Run = func(ctx context.Context, s *cmdkit.Session) error {
		if (s.Arg() == "") == (s.Line.Key() == "") {
			return cmderr.Usagef("%s takes either %s or --key: see %s --help", v.Name, argument, s.Command)
		}
		return do(ctx, s)
	}
	return v
}

func KeyFlag(argument string) cli.Flag {
	return cmdkit.TextFlag("key", "in place of "+argument+": the open one with this `KEY`, or else the newest")
}

// Named returns the id of the record in the argument. Without an argument it returns --key, which Belfry looks up with
// the change: the key may pass to another item between two requests.
func Named(ctx context.Context, s *cmdkit.Session, entity string) (id, key string, err error) {
	if s.Arg() == "" {
		return "", s.Line.Key(), nil
	}
	id, err = s.Conn.ID(ctx, entity, s.Arg())
	return id, "", err
}

const AgainHelp = "`WHAT` to do while an item or a run with the key is open: refuse, keep or replace (default: refuse, unless it has the same content)"

// ReadKey reads the key of a new item or run. It refuses an empty one, which would let a repetition create a second.
func ReadKey(s *cmdkit.Session, _ string) (any, error) { return s.Line.Key(), s.Line.RefuseEmpty() }

func KeyFilterFlag() cli.Flag {
	return cmdkit.TextFlag("key", "with this `KEY`; 'lead/42/*' selects all keys that begin so")
}

func ExpiredFlag() cli.Flag {
	return cmdkit.TextFlag("expired-since", "that missed their start_within since `TIME`, or a duration ago such as 12h, and were not rerun")
}
