package crud

import (
	"context"
	"encoding/json/jsontext"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
)

// send sends a request whose response is a record, and prints its row.
func (n Entity[R]) send(ctx context.Context, s *cmdkit.Session, verb string, request any) error {
	raw, err := s.Conn.Ask(ctx, n.Name, verb, request)
	if err != nil {
		return err
	}
	return n.printRow(ctx, s, raw)
}

// Change completes a command that sends the request of build to the operation of its name.
func (n Entity[R]) Change(cmd cmdkit.Command, build func(context.Context, *cmdkit.Session) (any, error)) cmdkit.Command {
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		request, err := build(ctx, s)
		if err != nil {
			return err
		}
		return n.send(ctx, s, cmd.Name, request)
	}
	return cmd
}

// Create is the command that stores a new record. check is optional, and may add fields to the form.
func (n Entity[R]) Create(check func(context.Context, *cmdkit.Session) error) cmdkit.Command {
	cmd := cmdkit.Command{Name: "create", Usage: n.Kind.CreateHelp, Example: n.Example("create"), Flags: n.Form.CreateFlags()}
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		if err := n.Form.Complete(s); err != nil {
			return err
		}
		if check != nil {
			if err := check(ctx, s); err != nil {
				return err
			}
		}

		raw, err := s.Conn.Ask(ctx, n.Name, "create", n.Form.Fields)
		if err != nil {
			return err
		}

		if n.Form.HasAny("id") {
			noteChanged(s.Term, n.Name, raw)
		}
		return n.printRow(ctx, s, raw)
	}
	return cmd
}

// noteChanged says that the record of a repeated create has changed since the first one, so it may have other fields.
func noteChanged(term *terminal.Terminal, entity string, raw jsontext.Value) {
	if r, err := render.Decode[api.Meta](raw); err == nil && r.ModifiedDate > r.CreatedDate {
		term.Note("%s was created before, and has changed since: to set these fields, use belfry %s update", r.ID, entity)
	}
}

type updateOptions struct {
	which    Selector
	disown   bool
	revision *uint64
}

// Update is the command that changes the fields whose flags are given.
func (n Entity[R]) Update() cmdkit.Command {
	var opts updateOptions
	flags := n.Form.flags(nil)
	if slices.Contains(api.Ownable(), n.Kind.Entity) {
		flags = append(flags, bind.Bool(&opts.disown, "disown", "take it out of the project that owns it, so that another one can adopt it"))
	}
	flags = append(flags, bind.IfRevision(&opts.revision))

	cmd := n.Command("update", "change fields of one "+n.noun(), flags...)
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error { return n.update(ctx, s, opts) }
	return n.orKey(cmd, &opts.which)
}

func (n Entity[R]) update(ctx context.Context, s *cmdkit.Session, opts updateOptions) error {
	if err := n.Form.Complete(s); err != nil {
		return err
	}

	request := maps.Clone(n.Form.Fields)
	if opts.disown {
		request["applied"] = nil
	}
	if len(request) == 0 {
		return input.Usagef("update needs a flag that says what to change: see %s --help", s.Command)
	}

	id, err := opts.which.ID(ctx, s, n.Name)
	if err != nil {
		return err
	}

	if opts.which.Key != "" {
		request["key"] = opts.which.Key
	} else {
		request["id"] = id
	}
	if opts.revision != nil {
		request["if_revision"] = *opts.revision
	}

	if n.CheckUpdate != nil {
		if err := n.CheckUpdate(ctx, s, request); err != nil {
			return err
		}
	}
	return n.send(ctx, s, "update", request)
}

// Delete is the command that deletes a record.
func (n Entity[R]) Delete() cmdkit.Command {
	var in api.Delete
	cmd := n.Command("delete", "delete one "+n.noun(), bind.IfRevision(&in.IfRevision))
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) (err error) {
		in.ID, err = s.Conn.Target(ctx, n.Name, s.Arg())
		if err != nil {
			return err
		}
		return cmdkit.AskAndPrint(ctx, s, n.Name, "delete", in, func(deleted api.Deleted) error {
			cmdkit.NoteWarnings(s, deleted.Note)
			return s.Term.Print("deleted ", in.ID, "\n")
		})
	}
	return cmd
}

// Cancel is the command that stops a record before its end.
func (n Entity[R]) Cancel(usage string) cmdkit.Command {
	var opts struct {
		which  Selector
		reason string
	}
	cmd := n.Change(n.Command("cancel", usage, bind.Reason(&opts.reason)), func(ctx context.Context, s *cmdkit.Session) (any, error) {
		id, err := opts.which.ID(ctx, s, n.Name)
		return api.Cancel{ID: id, Key: opts.which.Key, Reason: opts.reason}, err
	})
	return n.orKey(cmd, &opts.which)
}
