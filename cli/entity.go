package cli

import (
	"context"
	"slices"
	"strconv"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

// entity is a kind of record on the command line. R is the record.
type entity[R any] struct {
	name     string // in the API and on the command line
	argument string // NAME_OR_ID, or ID
	kind     api.Kind
	fields   []fieldFlag // that create and update set
	columns  []column[R]
	// keyOf returns the key of an item or a run. It is nil for other records.
	keyOf func(R) string
	// waitOf returns what an item or a run waits for, if it does. It is nil for other records.
	waitOf func(R) *api.Wait
	// heldOf returns why a due item or run does not start, if it is held. It is nil for other records.
	heldOf func(R) *api.Held
	// inWords returns texts that get shows in place of the JSON of some fields. Optional.
	inWords func(R) map[string]string
	// afterChange prints more about a record that a verb changed. Optional.
	afterChange func(context.Context, *session, R)
	// hint says where to find the part of a record that get does not show; "" if get shows
	// everything. Optional.
	hint func(R) string
}

// get is the command that shows one record.
func (n entity[R]) get() verb {
	return verb{
		name: "get", usage: "show one " + n.name, argument: n.argument, example: n.example("get"),
		do: func(ctx context.Context, s *session) error {
			in := api.GetOf(n.name, s.line.arg())
			if s.line.arg() == "" {
				in = api.Get{Key: s.line.key()}
			}
			return askAndPrint(ctx, s, n.name, "get", in, func(raw jsontext.Value) error {
				record, unreadable := decode[R](raw) // a later version may have other types: then it shows their JSON
				var inWords map[string]string
				if n.inWords != nil && unreadable == nil {
					inWords = n.inWords(record)
				}
				if err := s.term.printRecordWith(raw, inWords); err != nil || n.hint == nil {
					return err
				}
				if more := n.hint(record); more != "" {
					s.term.note("%s", more)
				}
				return unreadable
			})
		},
	}
}

// recordVerb completes a verb whose answer is a record.
func (n entity[R]) recordVerb(v verb, build func(context.Context, *session) (any, error)) verb {
	name := v.name
	v.do = func(ctx context.Context, s *session) error {
		req, err := build(ctx, s)
		if err != nil {
			return err
		}
		raw, err := s.conn.ask(ctx, n.name, name, req)
		if err != nil {
			return err
		}
		if name == "create" && s.line.flags.IsSet("id") {
			noteChanged(s.term, n.name, raw)
		}
		if err := n.row(s, raw); err != nil || s.line.json() || n.afterChange == nil {
			return err
		}
		record, err := decode[R](raw)
		if err == nil {
			n.afterChange(ctx, s, record)
		}
		return err
	}
	return v
}

// noteChanged says that the record of a repeated create has changed since the first one, so it may have other fields.
func noteChanged(term *terminal, entity string, raw jsontext.Value) {
	if r, err := decode[api.Meta](raw); err == nil && r.ModifiedDate > r.CreatedDate {
		term.note("%s was created before, and has changed since: if it lacks these fields, use belfry %s update", r.ID, entity)
	}
}

// row prints a record as a table with one row.
func (n entity[R]) row(s *session, raw jsontext.Value) error {
	return printAnswer(s, raw, func(record R) error { return s.term.print(table(n.columnsFor([]R{record}), []R{record}, true)) })
}

// create is the command that stores a new record. check is optional, and may add fields.
func (n entity[R]) create(check func(ctx context.Context, s *session, record map[string]any) error) verb {
	return n.recordVerb(verb{
		name: "create", usage: n.kind.CreateHelp, example: n.example("create"), required: n.required(), flags: append(flagsOf(n.fields), n.idFlag()),
	}, func(ctx context.Context, s *session) (any, error) {
		record, err := readFields(s, n.fields)
		if err == nil && check != nil {
			err = check(ctx, s, record)
		}
		if err == nil && s.line.flags.IsSet("id") {
			record["id"] = s.line.flags.String("id")
		}
		return record, err
	})
}

// idFlag sets the id of a new record.
func (n entity[R]) idFlag() cli.Flag {
	if prefix := api.Prefix(n.name); prefix != "" {
		return textFlag("id", "an `ID` of your own: "+prefix+" and 16 to 36 letters and digits")
	}
	return textFlag("id", "the "+n.name+"'s `ID`: lower-case letters, digits, - and _")
}

// update is the command that changes the fields whose flags are given.
func (n entity[R]) update() verb {
	v := verb{name: "update", usage: "change fields of one " + n.name, argument: n.argument, example: n.example("update")}
	fields := n.fields
	if slices.Contains(api.Ownable(), n.kind.Entity) {
		fields = append(slices.Clip(fields), disownField())
	}
	v.flags = append(flagsOf(fields), ifRevision())
	return n.recordVerb(v, func(ctx context.Context, s *session) (any, error) {
		record, err := readFields(s, fields)
		if err != nil {
			return nil, err
		}
		if len(record) == 0 {
			return nil, usagef("update needs a flag that says what to change: see belfry %s update --help", n.name)
		}
		if revision := s.line.ifRevision(); revision != nil {
			record["if_revision"] = *revision
		}
		id, key, err := s.named(ctx, n.name)
		if key != "" {
			record["key"] = key
		} else {
			record["id"] = id
		}
		return record, err
	})
}

// delete is the command that deletes a record.
func (n entity[R]) delete() verb {
	return verb{
		name: "delete", usage: "delete one " + n.name, argument: n.argument, example: n.example("delete"),
		flags: []cli.Flag{ifRevision()},
		do: func(ctx context.Context, s *session) error {
			id, err := s.conn.id(ctx, n.name, s.line.arg())
			if err != nil {
				return err
			}
			return askAndPrint(ctx, s, n.name, "delete", api.Delete{ID: id, IfRevision: s.line.ifRevision()}, func(api.Deleted) error {
				return s.term.print("deleted ", id, "\n")
			})
		},
	}
}

// cancel is the command that stops a record before its end.
func (n entity[R]) cancel(usage string) verb {
	v := verb{name: "cancel", usage: usage, argument: n.argument, example: n.example("cancel"),
		flags: []cli.Flag{textFlag("reason", "`TEXT` for the history")}}
	return n.recordVerb(v, func(ctx context.Context, s *session) (any, error) {
		id, key, err := s.named(ctx, n.name)
		return api.Cancel{ID: id, Key: key, Reason: s.line.flags.String("reason")}, err
	})
}

// list is the command that shows records, newest first. build makes the request for a page.
func (n entity[R]) list(flags []cli.Flag, build buildList) verb {
	return verb{
		name: "list", usage: "list " + n.name + "s, newest first", example: n.example("list"),
		flags: append(flags,
			intFlag("limit", "at most `N` records on a page, up to 1000", "100"),
			textFlag("cursor", "continue after the page that named this `CURSOR`"),
			boolFlag("all", "all pages")),
		do: func(ctx context.Context, s *session) error {
			page := api.List{Limit: s.line.number("limit"), Cursor: s.line.flags.String("cursor")}
			out := newPages(s, n)
			for {
				raw, err := build.page(ctx, s, n.name, page)
				if err != nil {
					return err
				}
				next, err := out.add(raw)
				if err != nil || next == "" || !s.line.flags.Bool("all") {
					return err
				}
				page.Cursor = next
			}
		},
	}
}

// count is the command that counts what list shows, with the same flags and the same build.
func (n entity[R]) count(flags []cli.Flag, build buildList) verb {
	return verb{
		name: "count", usage: "count " + n.name + "s", example: n.example("count"), flags: flags,
		do: func(ctx context.Context, s *session) error {
			raw, err := build.count(ctx, s, n.name)
			if err != nil {
				return err
			}
			return printAnswer(s, raw, func(found api.Counted) error {
				defer s.term.noteHistory(found.HistorySince)
				return s.term.print(strconv.Itoa(found.Count), "\n")
			})
		},
	}
}

// nameFilter is the flag of lists that are filtered by name.
func nameFilter() cli.Flag { return textFlag("name", "whose name contains `TEXT`") }

// byName makes the request for a list of definitions.
func byName(_ context.Context, s *session, page api.List) (any, error) {
	return api.NamedList{List: page, Name: s.line.flags.String("name")}, nil
}
