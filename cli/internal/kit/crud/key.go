package crud

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// AgainHelp is the help of --again, which goes with the key of a new item or run. choices are its values.
func AgainHelp(choices string) string {
	return "`WHAT` to do if an unfinished item or run has the key: " + choices + " (default: refuse, unless it has the same content)"
}

// Selector names one record: by the argument of the command, or by --key.
type Selector struct {
	Key string
}

// OrKey lets a command take --key in place of its argument.
func (sel *Selector) OrKey(cmd cmdkit.Command) cmdkit.Command {
	return orFlag(cmd, KeyFlag(&sel.Key, cmd.Argument), &sel.Key)
}

func orFlag(cmd cmdkit.Command, flag bind.Flag, key *string) cmdkit.Command {
	keyed := cmd
	keyed.Argument = "[" + cmd.Argument + "]"
	keyed.Flags = append(keyed.Flags, flag)
	keyed.Run = func(ctx context.Context, s *cmdkit.Session) error {
		if (s.Arg() == "") == (*key == "") {
			return input.Usagef("%s takes either %s or --key: see %s --help", cmd.Name, cmd.Argument, s.Command)
		}
		return cmd.Run(ctx, s)
	}
	return keyed
}

// ID returns the id of the record in the argument, and "" with --key. Belfry looks the key up with the change, since it
// may pass to another item between two requests.
func (sel *Selector) ID(ctx context.Context, s *cmdkit.Session, entity string) (string, error) {
	if sel.Key != "" {
		return "", nil
	}
	return s.Conn.Target(ctx, entity, s.Arg())
}

// orKey adds --key to a command if its operation takes a key.
func (n Entity[R]) orKey(cmd cmdkit.Command, which *Selector) cmdkit.Command {
	switch {
	case !api.OperationOf(n.Name + "." + cmd.Name).Has(api.TraitByKey):
		return cmd
	case n.Kind.Entity == eventlog.EntityTrigger:
		return orFlag(cmd, ScheduleKeyFlag(&which.Key), &which.Key)
	}
	return which.OrKey(cmd)
}

// ScheduleKeyFlag binds the --key that replaces the name or the id of a schedule.
func ScheduleKeyFlag(key *string) bind.Flag {
	return bind.String(key, "key", "instead of NAME_OR_ID: the schedule with this `KEY`").NotEmpty()
}

// KeyFlag binds the --key that replaces an argument.
func KeyFlag(key *string, argument string) bind.Flag {
	return bind.String(key, "key", "instead of "+argument+": the unfinished one with this `KEY`, or else the newest")
}
