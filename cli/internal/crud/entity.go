package crud

import (
	"context"
	"slices"
	"strconv"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/cli/internal/terminal"
	"github.com/belfryhq/belfry/node/api"
)

// Entity is a kind of record on the command line. R is the record.
type Entity[R any] struct {
	Name     string // in the API and on the command line
	Argument string // NAME_OR_ID, or ID
	Kind     api.Kind
	Fields   []FieldFlag // that create and update set
	Columns  []render.Column[R]
	// KeyOf returns the key of an item or a run. It is nil for other records.
	KeyOf func(R) string
	// WaitOf returns what an item or a run waits for, if it does. It is nil for other records.
	WaitOf func(R) *api.Wait
	// HeldOf returns why a due item or run does not start, if it is held. It is nil for other records.
	HeldOf func(R) *api.Held
	// InWords returns texts that get shows in place of the JSON of some fields. Optional.
	InWords func(R) map[string]string
	// AfterChange prints more about a record that a verb changed. Optional.
	AfterChange func(context.Context, *cmdkit.Session, R)
	// Hint says where to find the part of a record that get does not show; "" if get shows
	// everything. Optional.
	Hint func(R) string
}

// Get is the command that shows one record.
func (n Entity[R]) Get() cmdkit.Command {
	return cmdkit.Command{
		Name: "get", Usage: "show one " + n.Name, Argument: n.Argument, Example: n.Example("get"),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in := api.GetOf(n.Name, s.Arg())
			if s.Arg() == "" {
				in = api.Get{Key: s.Line.Key()}
			}
			return cmdkit.AskAndPrint(ctx, s, n.Name, "get", in, func(raw jsontext.Value) error {
				record, unreadable := lenient.Decode[R](raw) // a later version may have other types: then it shows their JSON
				var inWords map[string]string
				if n.InWords != nil && unreadable == nil {
					inWords = n.InWords(record)
				}
				if err := s.Term.PrintRecordWith(raw, inWords); err != nil || n.Hint == nil {
					return err
				}
				if more := n.Hint(record); more != "" {
					s.Term.Note("%s", more)
				}
				return unreadable
			})
		},
	}
}

// Change completes a verb whose answer is a record.
func (n Entity[R]) Change(v cmdkit.Command, build func(context.Context, *cmdkit.Session) (any, error)) cmdkit.Command {
	name := v.Name
	v.Run = func(ctx context.Context, s *cmdkit.Session) error {
		req, err := build(ctx, s)
		if err != nil {
			return err
		}
		raw, err := s.Conn.Ask(ctx, n.Name, name, req)
		if err != nil {
			return err
		}
		if name == "create" && s.Line.Flags.IsSet("id") {
			noteChanged(s.Term, n.Name, raw)
		}
		if err := n.row(s, raw); err != nil || s.JSON || n.AfterChange == nil {
			return err
		}
		record, err := lenient.Decode[R](raw)
		if err == nil {
			n.AfterChange(ctx, s, record)
		}
		return err
	}
	return v
}

// noteChanged says that the record of a repeated create has changed since the first one, so it may have other fields.
func noteChanged(term *terminal.Terminal, entity string, raw jsontext.Value) {
	if r, err := lenient.Decode[api.Meta](raw); err == nil && r.ModifiedDate > r.CreatedDate {
		term.Note("%s was created before, and has changed since: if it lacks these fields, use belfry %s update", r.ID, entity)
	}
}

// row prints a record as a table with one row.
func (n Entity[R]) row(s *cmdkit.Session, raw jsontext.Value) error {
	return cmdkit.PrintResponse(s, raw, func(record R) error { return s.Term.Print(render.Table(n.ColumnsFor([]R{record}), []R{record}, true)) })
}

// Create is the command that stores a new record. check is optional, and may add fields.
func (n Entity[R]) Create(check func(ctx context.Context, s *cmdkit.Session, record map[string]any) error) cmdkit.Command {
	return n.Change(cmdkit.Command{
		Name: "create", Usage: n.Kind.CreateHelp, Example: n.Example("create"), Required: n.Required(), Unbound: append(FlagsOf(n.Fields), n.IDFlag()),
	}, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		record, err := ReadFields(s, n.Fields)
		if err == nil && check != nil {
			err = check(ctx, s, record)
		}
		if err == nil && s.Line.Flags.IsSet("id") {
			record["id"] = s.Line.Flags.String("id")
		}
		return record, err
	})
}

// IDFlag sets the id of a new record.
func (n Entity[R]) IDFlag() cli.Flag {
	if prefix := api.Prefix(n.Name); prefix != "" {
		return cmdkit.TextFlag("id", "an `ID` of your own: "+prefix+" and 16 to 36 letters and digits")
	}
	return cmdkit.TextFlag("id", "the "+n.Name+"'s `ID`: lower-case letters, digits, - and _")
}

// Update is the command that changes the fields whose flags are given.
func (n Entity[R]) Update() cmdkit.Command {
	v := cmdkit.Command{Name: "update", Usage: "change fields of one " + n.Name, Argument: n.Argument, Example: n.Example("update")}
	fields := n.Fields
	if slices.Contains(api.Ownable(), n.Kind.Entity) {
		fields = append(slices.Clip(fields), disownField())
	}
	v.Unbound = append(FlagsOf(fields), cmdkit.IfRevision())
	return n.Change(v, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		record, err := ReadFields(s, fields)
		if err != nil {
			return nil, err
		}
		if len(record) == 0 {
			return nil, cmderr.Usagef("update needs a flag that says what to change: see belfry %s update --help", n.Name)
		}
		if revision := s.Line.IfRevision(); revision != nil {
			record["if_revision"] = *revision
		}
		id, key, err := Named(ctx, s, n.Name)
		if key != "" {
			record["key"] = key
		} else {
			record["id"] = id
		}
		return record, err
	})
}

// Delete is the command that deletes a record.
func (n Entity[R]) Delete() cmdkit.Command {
	return cmdkit.Command{
		Name: "delete", Usage: "delete one " + n.Name, Argument: n.Argument, Example: n.Example("delete"),
		Unbound: []cli.Flag{cmdkit.IfRevision()},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			id, err := s.Conn.ID(ctx, n.Name, s.Arg())
			if err != nil {
				return err
			}
			return cmdkit.AskAndPrint(ctx, s, n.Name, "delete", api.Delete{ID: id, IfRevision: s.Line.IfRevision()}, func(api.Deleted) error {
				return s.Term.Print("deleted ", id, "\n")
			})
		},
	}
}

// Cancel is the command that stops a record before its end.
func (n Entity[R]) Cancel(usage string) cmdkit.Command {
	v := cmdkit.Command{Name: "cancel", Usage: usage, Argument: n.Argument, Example: n.Example("cancel"),
		Unbound: []cli.Flag{cmdkit.TextFlag("reason", "`TEXT` for the history")}}
	return n.Change(v, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		id, key, err := Named(ctx, s, n.Name)
		return api.Cancel{ID: id, Key: key, Reason: s.Line.Flags.String("reason")}, err
	})
}

// List is the command that shows records, newest first. build makes the request for a page.
func (n Entity[R]) List(flags []cli.Flag, build buildList) cmdkit.Command {
	return cmdkit.Command{
		Name: "list", Usage: "list " + n.Name + "s, newest first", Example: n.Example("list"),
		Unbound: append(flags,
			cmdkit.IntFlag("limit", "at most `N` records on a page, up to 1000", "100"),
			cmdkit.TextFlag("cursor", "continue after the page that named this `CURSOR`"),
			cmdkit.BoolFlag("all", "all pages")),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			page := api.List{Limit: s.Line.Number("limit"), Cursor: s.Line.Flags.String("cursor")}
			out := NewPages(s, n)
			for {
				raw, err := build.page(ctx, s, n.Name, page)
				if err != nil {
					return err
				}
				next, err := out.Add(raw)
				if err != nil || next == "" || !s.Line.Flags.Bool("all") {
					return err
				}
				page.Cursor = next
			}
		},
	}
}

// Count is the command that counts what list shows, with the same flags and the same build.
func (n Entity[R]) Count(flags []cli.Flag, build buildList) cmdkit.Command {
	return cmdkit.Command{
		Name: "count", Usage: "count " + n.Name + "s", Example: n.Example("count"), Unbound: flags,
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			raw, err := build.count(ctx, s, n.Name)
			if err != nil {
				return err
			}
			return cmdkit.PrintResponse(s, raw, func(found api.Counted) error {
				defer s.Term.NoteHistory(found.HistorySince)
				return s.Term.Print(strconv.Itoa(found.Count), "\n")
			})
		},
	}
}

// NameFilter is the flag of lists that are filtered by name.
func NameFilter() cli.Flag { return cmdkit.TextFlag("name", "whose name contains `TEXT`") }

// ByName makes the request for a list of definitions.
func ByName(_ context.Context, s *cmdkit.Session, page api.List) (any, error) {
	return api.NamedList{List: page, Name: s.Line.Flags.String("name")}, nil
}

// NeedsTarget returns an error for a record without a function or an automation.
func NeedsTarget(entity string) func(context.Context, *cmdkit.Session, map[string]any) error {
	return func(_ context.Context, _ *cmdkit.Session, record map[string]any) error {
		if record["function"] == nil && record["automation"] == nil {
			return cmderr.Usagef("create needs --function or --automation: see belfry %s create --help", entity)
		}
		return nil
	}
}
