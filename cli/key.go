package cli

import (
	"context"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// orKey lets a verb that takes an item or a run take --key in place of its argument.
func orKey(v verb) verb {
	do, argument := v.do, v.argument
	v.argument = "[" + argument + "]"
	v.flags = append(v.flags, keyFlag(argument))
	v.do = func(ctx context.Context, s *session) error {
		if (s.line.arg() == "") == (s.line.key() == "") {
			return usagef("%s takes either %s or --key: see %s --help", v.name, argument, s.line.flags.Command.HelpName)
		}
		return do(ctx, s)
	}
	return v
}

func keyFlag(argument string) cli.Flag {
	return textFlag("key", "in place of "+argument+": the open one with this `KEY`, or else the newest")
}

func (l *commandLine) key() string { return l.flags.String("key") }

// named returns the id of the record in the argument. Without an argument it returns --key, which Belfry looks up with
// the change: the key may pass to another item between two requests.
func (s *session) named(ctx context.Context, entity string) (id, key string, err error) {
	if s.line.arg() == "" {
		return "", s.line.key(), nil
	}
	id, err = s.conn.id(ctx, entity, s.line.arg())
	return id, "", err
}

// runID returns the id of the run in the argument or in --key, for commands that send several requests about it.
func (s *session) runID(ctx context.Context) (string, error) {
	id, key, err := s.named(ctx, "run")
	if key == "" {
		return id, err
	}
	raw, err := s.conn.ask(ctx, "run", "get", api.Get{Key: key})
	if api.Is(err, api.NotFound) { // the item may still wait for its run
		if item, itemErr := s.conn.ask(ctx, "item", "get", api.Get{Key: key}); itemErr == nil {
			raw, err = item, nil
		}
	}
	if err != nil {
		return "", err
	}
	record, err := decode[api.Meta](raw)
	return eventlog.PrefixRun + eventlog.Suffix(record.ID), err
}

const againHelp = "`WHAT` to do while an item or a run with the key is open: refuse, keep or replace (default: refuse, unless it has the same content)"

// readKey reads the key of a new item or run. It refuses an empty one, which would let a repetition create a second.
func readKey(s *session, _ string) (any, error) { return s.line.key(), s.line.refuseEmpty() }

func keyFilterFlag() cli.Flag {
	return textFlag("key", "with this `KEY`; 'lead/42/*' selects all keys that begin so")
}

// refuseEmpty refuses an empty --key and the like in a list or a create. Belfry would take the flag as absent.
func (l *commandLine) refuseEmpty() error {
	for _, flag := range []string{"key", "rule", "called-by", "approver"} {
		if l.flags.IsSet(flag) && l.flags.String(flag) == "" {
			return emptyFlag(flag)
		}
	}
	return nil
}

// columnsFor returns the columns of a table of records. It has KEY if one of them has a key, and says what they wait for
// if one of them waits.
func (n entity[R]) columnsFor(records []R) []column[R] {
	columns := slices.Clone(n.columns)
	after := func(head string, more ...column[R]) {
		columns = slices.Insert(columns, 1+slices.IndexFunc(columns, func(c column[R]) bool { return c.head == head }), more...)
	}
	if n.keyOf != nil && slices.ContainsFunc(records, func(r R) bool { return n.keyOf(r) != "" }) {
		after("NAME", column[R]{"KEY", n.keyOf})
	}
	if n.waitOf != nil && slices.ContainsFunc(records, func(r R) bool { return n.waitOf(r) != nil }) {
		after("STATUS", waitColumns(n.waitOf)...)
	}
	if n.heldOf != nil && slices.ContainsFunc(records, func(r R) bool { return n.heldOf(r) != nil }) {
		after("STATUS", column[R]{"HELD", func(r R) string { return heldInShort(n.heldOf(r)) }})
	}
	return columns
}
